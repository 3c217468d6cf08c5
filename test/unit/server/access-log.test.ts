import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { AccessLog } from '../../../src/server/admission/access-log.js';
import { SextonError } from '../../../src/shared/errors.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { ManualClock } from '../../support/manual-clock.js';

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
    clock: new ManualClock(),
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
  log.record('StreamService/DeleteStream', '10.0.0.7:1', alice, { tenant: '', name: 'web', labels: ['x'] });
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
      result: 'OK',
      peer: '10.0.0.7:1',
    }),
    expect.not.objectContaining({ principal: expect.anything() as string }),
    expect.objectContaining({ principal: 'bob', role: 'reader', name: 'db', result: 'PERMISSION_DENIED' }),
  ]);
  expect(readFileSync(path, 'utf8')).not.toContain('labels');
});

it('distinguishes a delete that was only validated from a real one', async () => {
  const log = open();
  for (const validateOnly of [true, false])
    log.record('StreamService/DeleteStream', '10.0.0.7:1', alice, { name: 'web', validateOnly });
  await log.close();
  expect(lines().map((line) => 'validateOnly' in line)).toEqual([true, false]);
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
