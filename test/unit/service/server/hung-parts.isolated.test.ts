/** What each user of the file system does while its share of the threads hangs, and after that. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { Authenticator } from '../../../../src/service/access/authenticator.js';
import { openBackupPlace } from '../../../../src/service/backup/backup-place.js';
import { LocalStore } from '../../../../src/service/objectstore/local/store.js';
import { StoreCheck } from '../../../../src/addons/parseable/store-check.js';
import { LineOutput } from '../../../../src/service/server/security/line-output.js';
import { silentLogger as logger } from '../../../../src/shared/logger.js';
import { THREADS } from '../../../../src/shared/thread-pool.js';
import { HUNG_AFTER_MS, threadShares } from '../../../../src/shared/thread-share.js';
import { VirtualClock } from '../../../support/clocks.js';

const directory = fs.mkdtempSync(join(tmpdir(), 'sexton-hung-'));
afterAll(() => fs.rmSync(directory, { recursive: true }));
const { signal } = new AbortController();

/** Returns the function that ends the hang. */
function hang(part: keyof typeof THREADS): () => void {
  const mount = Promise.withResolvers<undefined>();
  for (let nth = 0; nth < THREADS[part]; nth++) void threadShares[part].run(() => mount.promise);
  const end = (): void => mount.resolve(undefined);
  onTestFinished(end);
  return end;
}

function fileWith(name: string, text: string): string {
  fs.writeFileSync(join(directory, name), text);
  return join(directory, name);
}

it('a stop waits neither for the bucket nor for a backup, and both work again', async () => {
  const store = new LocalStore({
    directory: join(directory, 'bucket'),
    clock: new VirtualClock(),
    durable: false,
  });
  const place = await openBackupPlace(join(directory, 'backups'), {}, '--backup-to');
  const [ends, stop] = [[hang('bucket'), hang('backups')], new AbortController()];
  const requests = Promise.allSettled([
    store.putObject('late', Buffer.of(1), {}, { signal: stop.signal }),
    place.save('backup', Readable.from([]), stop.signal),
  ]);
  stop.abort('stop');
  expect(await requests).toMatchObject([{ reason: 'stop' }, { reason: 'stop' }]);
  for (const end of ends) end();
  await store.putObject('new', Buffer.of(1), {}, { signal });
  expect((await store.listObjects({ prefix: '' }, { signal })).items).toMatchObject([{ key: 'new' }]);
  await expect.poll(() => place.list()).toEqual(['backup']);
});

it('the access log reports a stall, and loses no line', async () => {
  const [clock, end, path] = [new VirtualClock(), hang('accessLog'), join(directory, 'access.log')];
  const output = new LineOutput({ path, clock, logger });
  output.write('line\n');
  await expect.poll(() => clock.pendingTimers).toBe(1);
  await clock.advance(HUNG_AFTER_MS);
  expect(output.problem).toContain('has no answer');
  end();
  await output.close();
  expect([output.problem, fs.readFileSync(path, 'utf8')]).toEqual([undefined, 'line\n']);
});

it('a stop gives up a stalled access log, and counts its lines', async () => {
  const [clock, error] = [new VirtualClock(), vi.fn()];
  hang('accessLog');
  const output = new LineOutput({ path: '/dev/null', clock, logger: { ...logger, error } });
  output.write('line\n');
  await clock.run(output.close(), 3_000);
  expect(error.mock.calls).toMatchObject([[{ lines: 1 }, 'lines of the access log are lost']]);
});

it('a watched file reports a stall, and a key file that it names is read on a thread too', async () => {
  const principals = [{ name: 'ann', role: 'admin', certificates: ['ann'] }];
  const [clock, accessFile] = [new VirtualClock(), fileWith('access.json', JSON.stringify({ principals }))];
  const authenticator = new Authenticator({ accessFile, clock, logger });
  const end = hang('watchedFiles');
  const reads = vi.spyOn(threadShares.watchedFiles, 'run');
  await clock.advance(6 * HUNG_AFTER_MS);
  expect(authenticator.refusals).toEqual([expect.stringContaining('does not answer')]);
  expect(reads).toHaveBeenCalledOnce();
  const issuers = [
    { issuer: 'https://id.example', audience: 'sexton', jwksFile: fileWith('keys', '{"keys":[]}') },
  ];
  fileWith('access.json', JSON.stringify({ principals, issuers }));
  end();
  await expect.poll(() => authenticator.refusals).toEqual([]);
  // The access file, the key file, and the check of the mount.
  expect(reads).toHaveBeenCalledTimes(3);
  authenticator.close();
});

it('the helper does not take a directory that hangs for another store', async () => {
  const [clock, end] = [new VirtualClock(), hang('bucket')];
  const status = { objectStore: { description: `local directory ${directory}` } };
  const check = new StoreCheck([], {
    clock,
    client: { leaderStatus: () => Promise.resolve(status as never) },
  });
  await expect(clock.run(check.difference(`${directory}/.`, signal))).rejects.toThrow('does not answer');
  end();
  expect(await check.difference(`${directory}/.`, signal)).toBeUndefined();
});
