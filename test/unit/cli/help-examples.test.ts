import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { createProgram } from '../../../src/cli/run-cli.js';
import { testIo } from './run.js';

function helpTexts(command: Command): readonly string[] {
  let text = '';
  command.configureOutput({ writeOut: (part) => (text += part) }).outputHelp();
  return [text, ...command.commands.flatMap(helpTexts)];
}

it('no example in --help ends in a comment, which zsh takes for arguments', () => {
  const examples = helpTexts(createProgram(testIo(), () => undefined)).flatMap(
    (text) => text.match(/^ +sexton .*/gm) ?? [],
  );
  expect(examples.length).toBeGreaterThan(20);
  expect(examples.filter((line) => /\s#/.test(line))).toEqual([]);
});
