/** Output that names a command ends with the flags that make that command ask the same cluster. */
import { expect, it } from 'vitest';
import { flagsLine, forAdmin, namesBareCommand } from '../../../src/cli/error-advice.js';
import { createProgram } from '../../../src/cli/run-cli.js';
import { testIo } from './run.js';

function caller(...flags: string[]) {
  const command = createProgram(testIo(), () => undefined).commands.find((each) => each.name() === 'status')!;
  command.parseOptions(flags);
  return { command };
}

it("names the cluster, but never the caller's credentials", () => {
  const credentials = [
    '--token-file',
    'bob.token',
    '--tls-cert-file',
    'bob.crt',
    '--tls-key-file',
    'bob.key',
  ];
  const bob = caller('--endpoints', 'a:1', '--tls-ca-file', 'my ca', ...credentials);
  expect(forAdmin(bob, 'sexton purge now web')).toBe(
    "sexton purge now web --endpoints a:1 --tls-ca-file 'my ca'",
  );
  expect(flagsLine(bob)).toBe(
    "Add to each command that calls the cluster, besides its user's credentials: --endpoints a:1 --tls-ca-file 'my ca'",
  );
  expect(flagsLine(caller(...credentials))).toBeUndefined();
});

it.each([
  ["see 'sexton member list', and the node's log\n", true],
  ['Make it a voter:\n  sexton member promote 4\n', true],
  ['Next: sexton token create --name NAME --role reader\n', false],
  ['to undelete  sexton stream undelete web --endpoints a:1\n', false],
  ['acme  sexton  DELETED  audit\n', false],
])('%j needs the line: %s', (text, expected) => {
  expect(namesBareCommand(text)).toBe(expected);
});
