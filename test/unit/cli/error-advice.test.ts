/** Every error ends with what to do next, and a command that it names is valid. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { reportError } from '../../../src/cli/client-command.js';
import { createProgram } from '../../../src/cli/run-cli.js';
import { changeEach } from '../../../src/cli/streams/many-streams.js';
import type { Stream } from '../../../src/client/index.js';
import { REASONS, SextonError, type SextonErrorDetails } from '../../../src/shared/errors.js';
import { FatalError } from '../../../src/shared/fatal.js';
import { S3Endpoint } from '../../support/s3-endpoint/endpoint.js';
import { run, testIo } from './run.js';

function lastLine(error: Error): string {
  let stderr = '';
  reportError(testIo({ stderr: (text) => (stderr += text) }), error);
  return stderr.trimEnd().split('\n').at(-1) ?? '';
}

const failed = (reason: (typeof REASONS)[number], message = 'it failed', details: SextonErrorDetails = {}) =>
  lastLine(new SextonError(reason, message, details));

/** No other command helps against these. */
const WITHOUT_COMMAND = [
  'CANCELLED',
  'INVALID_ARGUMENT',
  'UNAUTHENTICATED',
  'CREDENTIALS_EXPIRED',
  'PERMISSION_DENIED',
  'STORAGE_NOT_READY',
];

it.each(REASONS.filter((reason) => !WITHOUT_COMMAND.includes(reason)))(
  '%s ends with a command that can be run',
  async (reason) => {
    const [, command = ''] = /^Next: sexton (.+)$/.exec(failed(reason)) ?? [];
    // An interrupted command checks its arguments, but calls no node.
    const { status, stderr } = await run(command.split(' '), { interrupt: AbortSignal.abort() });
    expect([command === '', status === 3, stderr]).toEqual([false, false, '']);
  },
);

it('an invalid argument points to --help, and an interrupt to nothing', () => {
  expect(failed('INVALID_ARGUMENT')).toBe('Next: sexton --help');
  expect(failed('CANCELLED')).toBe('error: [CANCELLED] it failed');
});

/** The last line and the JSON field, if the command in `line` fails with `error`. */
async function adviceAfter(line: string, error: SextonError, env = {}): Promise<readonly unknown[]> {
  let stderr = '';
  const io = testIo({ stderr: (text) => (stderr += text), env });
  const program = createProgram(io, () => undefined).hook('preAction', () => Promise.reject(error));
  await expect(program.parseAsync(line.split(' '), { from: 'user' })).rejects.toBe(error);
  reportError(io, error);
  reportError(io, error, 'json');
  const [advice, json = ''] = stderr.trimEnd().split('\n').slice(-2);
  return [advice, (JSON.parse(json) as { error: { nextCommand?: string } }).error.nextCommand];
}

const unknown = new SextonError('OUTCOME_UNKNOWN', 'unclear', { metadata: { request_id: 'r1' } });

it.each([
  [
    'stream delete acme/web',
    new SextonError('STREAM_HELD', '', { metadata: { state: 'ACTIVE' } }),
    'stream get acme/web',
  ],
  ['policy remove', new SextonError('ETAG_MISMATCH', 'the policy has changed'), 'policy get'],
  ['policy remove', unknown, 'policy get'],
  [
    'stream undelete web',
    new SextonError('PURGE_STARTED', "stream 'web' is being purged", { metadata: { state: 'PURGING' } }),
    'stream hold web --reason recovery',
  ],
  [
    'stream undelete web',
    new SextonError('PURGE_STARTED', "stream 'web' is PURGED", { metadata: { state: 'PURGED' } }),
    'purge list',
  ],
  ['adopt web --as deleted', unknown, 'stream list --all'],
  [
    'adopt web --as deleted',
    new SextonError('PREFIX_TOO_YOUNG', '', { metadata: { prefix: 'a b/' } }),
    "audit --prefix 'a b/'",
  ],
  [
    'stream get web --endpoints=a:1,b:1 --tls --token-file=$x --timeout=1s',
    new SextonError('NO_LEADER', 'no leader'),
    "doctor --endpoints a:1,b:1 --tls --token-file '$x'",
  ],
])('the advice after `%s` fits the case and the caller: %s', async (line, error, next) => {
  const advice = await adviceAfter(line, error, { SEXTON_TLS_CA_FILE: 'ca.crt' });
  expect(advice).toEqual([`Next: sexton ${next}`, `sexton ${next}`]);
});

it.each([
  [unknown, /repeat the command with --request-id r1$/],
  [new SextonError('UNAUTHENTICATED', 'send a token'), /^Repeat .* --token-file FILE/],
  [
    new SextonError('PERMISSION_DENIED', 'bob may not', { metadata: { needed_role: 'admin' } }),
    /with the role admin: --token-file/,
  ],
  [
    new SextonError('PERMISSION_DENIED', 'another admin must approve'),
    /^Repeat the command as a principal that may/,
  ],
  [new SextonError('STORAGE_NOT_READY', 'the store is down'), /^Correct the cause/],
  [new SextonError('TOO_MANY_REQUESTS', 'slow down', { retryAfterMs: 1_200 }), /^Repeat the command in 2 s/],
])('says how to repeat the command after %s', async (error, advice) => {
  expect((await adviceAfter('stream delete web', error))[0]).toMatch(advice);
});

it('suggests sudo only to a caller without credentials', async () => {
  const refusal = new SextonError('UNAUTHENTICATED', 'send a token');
  expect((await adviceAfter('stream delete web', refusal))[0]).toContain('sudo env "PATH=$PATH"');
  expect((await adviceAfter('stream delete web --token-file=old', refusal))[0]).not.toContain('sudo');
});

it.each([
  ['is missing', undefined, "ls -la 'DIRECTORY'"],
  ['is damaged', 'SEXTON-BACKUP 1\nabc', 'sexton backup verify ANOTHER_BACKUP'],
  ['has a newer format', 'SEXTON-BACKUP 2\n', 'sexton --version'],
])('the error for a backup that %s ends with a command', async (_what, content, command) => {
  const directory = mkdtempSync(join(tmpdir(), 'sexton-advice-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'backup');
  if (content !== undefined) writeFileSync(file, content);
  const nextCommand = command.replace('DIRECTORY', directory);
  const member = ['--cluster-id=new', '--member-id=1', '--members=1=a:1', `--data-dir=${directory}/data`];
  for (const args of [
    ['backup', 'verify', file],
    ['restore', file, ...member],
  ])
    expect((await run(args)).stderr.split('\n').at(-2)).toBe(`Next: ${nextCommand}`);
  const { stderr } = await run(['backup', 'verify', file, '--output=json']);
  expect(JSON.parse(stderr)).toMatchObject({ error: { nextCommand } });
});

it('other local errors point to --help, unless they are bugs', async () => {
  expect(lastLine(new FatalError('WRONG_DATA_DIRECTORY', 'it is empty'))).toContain('--help');
  expect((await run(['purge', 'pause'])).stderr).toMatch(/--help.*\n$/);
  expect(lastLine(new FatalError('BUG', 'it failed'))).toContain('sexton --version');
});

it.each([
  ['stream create', 'sexton stream create --help'],
  ['stream delete', 'sexton stream delete --help'],
  ['restore file', 'sexton restore --help'],
  ['status --token-file=/missing/token', "ls -la '/missing'"],
  ['backup verify src', "ls -la 'src'"],
  ['backup save file --from-data-dir=src', "ls -la 'src'"],
])('`%s` ends with `%s`', async (args, command) => {
  expect((await run(args.split(' '))).stderr.split('\n').at(-2)).toBe(`Next: ${command}`);
});

it('a backup that is missing in a bucket points to the others, and a missing bucket to doctor', async () => {
  const s3 = await S3Endpoint.start();
  onTestFinished(() => s3.stop());
  s3.createBucket('vault');
  const verify = async (bucket: string): Promise<string> => {
    const location = s3.storeUrl(bucket).replace('?', '/daily/today?');
    return (
      await run(['backup', 'verify', location], { env: { AWS_REGION: 'us-east-1', ...s3.environment } })
    ).stderr;
  };
  expect(await verify('vault')).toContain("Next: aws s3 ls 's3://vault/daily/' --endpoint-url 'http");
  expect(await verify('other')).toContain(`Next: sexton doctor --object-store '${s3.storeUrl('other')}'`);
});

it('a command for many streams ends with one next command for each kind of refusal', async () => {
  let stderr = '';
  const io = testIo({ stderr: (text) => (stderr += text) });
  const streams = ['a', 'b', 'c'].map((name, incarnation) => ({ tenant: '', name, incarnation }) as Stream);
  await changeEach(io, { output: 'table', validateOnly: false }, streams, 'deleted', ({ name }) =>
    Promise.reject(
      new SextonError(name === 'c' ? 'PURGE_STARTED' : 'STREAM_HELD', 'not free', {
        metadata: { state: 'ACTIVE' },
      }),
    ),
  );
  expect(stderr).toMatch(/0 of 3 streams deleted\nNext: sexton stream get a\nNext: sexton purge list\n$/);
});
