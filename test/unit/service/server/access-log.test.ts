import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ANYONE } from '../../../../src/service/access/roles.js';
import { AccessLog, accessSubject } from '../../../../src/service/server/security/access-log.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';

const alice = { name: 'alice', role: 'operator' } as const;
let directory: string;
let path: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'sexton-access-log-'));
  path = join(directory, 'access.log');
});
afterEach(() => rmSync(directory, { recursive: true }));

const open = (fileBytesMax?: number) =>
  new AccessLog({
    path,
    clock: new VirtualClock(),
    logger: silentLogger,
    ...(fileBytesMax === undefined ? {} : { fileBytesMax }),
  });
const lines = (file = path) =>
  readFileSync(file, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as object);

it('has changes and refusals with their caller and subject, and no reads', async () => {
  const log = open();
  const denied = new SextonError('PERMISSION_DENIED', '', { metadata: { principal: 'bob', role: 'reader' } });
  log.record('StreamService/DeleteStream', '10.0.0.7:1', alice, { name: 'web', gracePeriodMs: 0 });
  log.record('StreamService/GetStream', '10.0.0.7:1', alice, { name: 'web' });
  log.record(
    'StreamService/GetStream',
    '10.0.0.8:1',
    alice,
    undefined,
    new SextonError('UNAUTHENTICATED', ''),
  );
  log.record('StreamService/CreateStream', '10.0.0.9:1', alice, { name: 'db' }, denied);
  await log.close();
  expect(lines()).toEqual([
    expect.objectContaining({
      principal: 'alice',
      role: 'operator',
      name: 'web',
      gracePeriodMs: 0,
      result: 'OK',
      peer: '10.0.0.7:1',
    }),
    expect.not.objectContaining({ principal: expect.anything() as string }),
    expect.objectContaining({ principal: 'bob', role: 'reader', name: 'db', result: 'PERMISSION_DENIED' }),
  ]);
});

it('distinguishes a delete that was only validated from a real one', async () => {
  const log = open();
  for (const validateOnly of [true, false])
    log.record(
      'StreamService/DeleteStream',
      '10.0.0.7:1',
      alice,
      accessSubject({ name: 'web', validateOnly, labels: ['x'] }, undefined),
    );
  await log.close();
  expect(lines().map((line) => 'validateOnly' in line)).toEqual([true, false]);
  expect(readFileSync(path, 'utf8')).not.toContain('labels');
});

it('keeps the five newest files', async () => {
  const log = open(1);
  for (let at = 0; at < 8; at++) {
    log.record('StreamService/CreateStream', '', alice, { name: `s${at}` });
    await log.close();
  }
  expect(readdirSync(directory).sort()).toEqual([1, 2, 3, 4, 5].map((at) => `access.log.${at}`));
  expect(lines(`${path}.1`)).toMatchObject([{ name: 's7' }]);
  expect(lines(`${path}.5`)).toMatchObject([{ name: 's3' }]);
});

it('never renames a link, such as /dev/stdout', async () => {
  symlinkSync('output', path);
  const log = open(50);
  log.record('StreamService/CreateStream', '', alice, { name: 'web' });
  await log.close();
  expect(readdirSync(directory).sort()).toEqual(['access.log', 'output']);
  expect(lines()).toMatchObject([{ name: 'web' }]);
});

it('shortens and escapes what a caller has sent', async () => {
  const log = open();
  log.record('StreamService/DeleteStream', '', alice, { tenant: 'x'.repeat(3_000_000), name: 'a\u202e' });
  await log.close();
  expect(lines()).toMatchObject([{ tenant: `${'x'.repeat(1_024)}… (3000000 characters)`, name: 'a\u202e' }]);
  expect(readFileSync(path, 'utf8')).toContain('a\\u202e');
});

it.each(['UNAUTHENTICATED', 'UNREACHABLE'] as const)(
  'gives callers without credentials less than 1 MiB a day, and counts all their calls (%s)',
  async (reason) => {
    const clock = new VirtualClock();
    const log = new AccessLog({ path, clock, logger: silentLogger, hasAccessControl: true });
    const [method, request, error] = [
      `GET /${'x'.repeat(9_000)}`,
      { name: 'secret' },
      new SextonError(reason, ''),
    ];
    for (let minute = 0; minute < 24 * 60; minute++) {
      for (let call = 0; call < 10; call++) log.record(method, '10.0.0.8:1', ANYONE, request, error);
      clock.advanceSync(60_000);
    }
    log.record('StreamService/DeleteStream', '', alice, { name: 'web' });
    await log.close();
    const written = lines() as { omitted?: number }[];
    expect(readFileSync(path).length).toBeLessThan(2 ** 20);
    expect(readFileSync(path, 'utf8')).not.toContain('secret');
    expect(written.reduce((sum, { omitted = 1 }) => sum + omitted, 0)).toBe(14_401);
    expect(written.at(-1)).toMatchObject({ principal: 'alice', name: 'web' });
  },
);

it('is an alarm from the start if it cannot be written, and keeps its lines until it can', async () => {
  const clock = new VirtualClock();
  const file = join(directory, 'missing', 'access.log');
  const log = new AccessLog({ path: file, clock, logger: silentLogger });
  await expect.poll(() => log.alarms()[0]?.message).toMatch(/cannot be written: ENOENT/);
  for (const name of ['a', 'b']) log.record('StreamService/DeleteStream', '', alice, { name });
  mkdirSync(join(directory, 'missing'));
  clock.advanceSync(10_000);
  await expect.poll(() => log.alarms()).toEqual([]);
  await log.close();
  expect(lines(file)).toMatchObject([{ name: 'a' }, { name: 'b' }]);
});

it('is an alarm for an hour after it has lost lines', async () => {
  const clock = new VirtualClock();
  const log = new AccessLog({ path, clock, logger: silentLogger });
  const long = 'x'.repeat(1_000);
  for (let at = 0; at < 6_000; at++)
    log.record('StreamService/DeleteStream', '', alice, { tenant: long, name: long, prefix: long });
  await log.close();
  expect(log.alarms()).toMatchObject([{ kind: 'ACCESS_LOG_FAILED' }]);
  clock.advanceSync(3_600_000);
  expect(log.alarms()).toEqual([]);
});
