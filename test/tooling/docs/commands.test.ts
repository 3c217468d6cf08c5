/** The commands in docs/deploy.md: the program accepts each of them. */
import { expect, it } from 'vitest';
import { readText } from '../deploy/deploy-files.js';
import { refusedCommands } from '../deploy/documented-commands.js';

it('docs/deploy.md gives only commands that the program accepts', async () => {
  // `serve` would start a node, and `member` alone names a group of commands.
  const text = readText('docs/deploy.md').replace(/`sexton (serve|member)`/g, '');
  expect(text).toContain('-- sexton member add');
  expect(await refusedCommands(text)).toEqual([]);
});
