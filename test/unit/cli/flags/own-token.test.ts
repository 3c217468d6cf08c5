/** The tokens of `sexton parseable run`: how they are made, and when a command uses one. */
import { mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Command } from 'commander';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createToken } from '../../../../src/service/access/tokens.js';
import { CLIENT_FLAGS } from '../../../../src/cli/client-command.js';
import { optionOf } from '../../../../src/cli/flags/flag.js';
import { applyOwnToken } from '../../../../src/cli/flags/own-token.js';
import {
  createOwnAccess,
  publishAddress,
  whilePublished,
} from '../../../../src/addons/parseable/run/own-access.js';

const ADDRESS = '127.0.0.1:7401';
let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'sexton-tokens-'));
  await createOwnAccess(directory, createToken);
  await publishAddress(directory, ADDRESS);
});
afterEach(() => rm(directory, { recursive: true }));

function connectionOf(line: string) {
  const [group = '', name = '', ...flags] = line.split(' ');
  const command = new Command('sexton').command(group).command(name);
  for (const row of CLIENT_FLAGS) command.addOption(optionOf(row));
  command.parseOptions(flags);
  applyOwnToken(command, { SEXTON_DATA_DIR: directory });
  const { tokenFile, endpoints } = command.opts<{ tokenFile?: string; endpoints: string }>();
  return { token: tokenFile && basename(tokenFile), endpoints };
}

it('only the owner can read the files, and a later start keeps them', async () => {
  const before = await readFile(join(directory, 'admin.token'), 'utf8');
  await createOwnAccess(directory, createToken);
  expect(await readFile(join(directory, 'admin.token'), 'utf8')).toBe(before);
  for (const name of await readdir(directory))
    expect((await stat(join(directory, name))).mode & 0o077).toBe(0);
});

it.each([
  ['stream list', 'admin.token', ADDRESS],
  ['purge now', 'approver.token', ADDRESS],
  ['purge approve', 'approver.token', ADDRESS],
  ['stream list --endpoints localhost:7401', 'admin.token', 'localhost:7401'],
  ['stream list --endpoints 127.0.0.1:7402', undefined, '127.0.0.1:7402'],
  [`stream list --endpoints ${ADDRESS},other:7401`, undefined, `${ADDRESS},other:7401`],
  [`stream list --endpoints ${ADDRESS} --token-file mine`, 'mine', ADDRESS],
  [`stream list --endpoints ${ADDRESS} --tls-cert-file mine`, undefined, ADDRESS],
])('`%s` sends %s to %s', (line, token, endpoints) => {
  expect(connectionOf(line)).toEqual({ token, endpoints });
});

it.each([undefined, '127.0.0.1:9000'])(
  'a command without flags is unchanged if the address is %s',
  async (address) => {
    await publishAddress(directory, address);
    expect(connectionOf('stream list')).toEqual({
      token: undefined,
      endpoints: expect.stringContaining(','),
    });
  },
);

it.each(['stops', 'fails'])('no command sends a token after the member %s', async (end) => {
  const kept = whilePublished(directory, ADDRESS, expect.unreachable, () => {
    expect(connectionOf('stream list').token).toBe('admin.token');
    return end === 'stops' ? Promise.resolve() : Promise.reject(new Error(end));
  });
  await (end === 'stops' ? kept : expect(kept).rejects.toThrow(end));
  expect(connectionOf('stream list').token).toBeUndefined();
});
