/** What the leader's requests show about its backup location. */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { backupName, RECENT_SUFFIX } from '../../../../src/service/backup/backup-names.js';
import type { BackupPlace } from '../../../../src/service/backup/backup-place.js';
import { watchedPlace } from '../../../../src/service/backup/watched-place.js';
import { ObjectStoreError } from '../../../../src/service/objectstore/object-store.js';
import { HOUR_MS } from '../../../../src/shared/time-units.js';
import { clearanceFor } from './support.js';

const CLOCK = { wallMs: () => 10 * HOUR_MS };
const at = (hours: number, clusterId = 'logs', suffix?: string) =>
  backupName(clusterId, hours * HOUR_MS, suffix);
const watched = (place: Partial<BackupPlace>) => watchedPlace(place as BackupPlace);

it("dates the cluster's newest backup that is still there, and none from the future", async () => {
  const names = [at(3, 'logs', RECENT_SUFFIX), at(2), at(4, 'logs-2'), `${at(5)}.keep`, at(11)];
  const place = watched({ list: () => Promise.resolve(names) });
  expect(place.status(CLOCK).lastBackupMs).toBeUndefined();
  await place.list('logs');
  expect(place.status(CLOCK).lastBackupMs).toBe(3 * HOUR_MS);
  names.shift();
  await place.list('logs');
  expect(place.status(CLOCK).lastBackupMs).toBe(2 * HOUR_MS);
});

it('takes the location for locked if the last backup that it has saved has a retention', async () => {
  const place = watched({
    save: () => Promise.resolve(),
    read(name, onOpen) {
      onOpen?.(0, name === at(1));
      return Readable.from([]);
    },
  });
  const isLockedAfter = async (saved: string, read: string): Promise<boolean> => {
    await place.save(saved, Readable.from([]));
    await buffer(place.read(read));
    return place.status(CLOCK).isLocked;
  };
  expect(await isLockedAfter(at(1), at(1))).toBe(true);
  expect(await isLockedAfter(at(2), at(2))).toBe(false);
  expect(await isLockedAfter(at(3), at(1))).toBe(false);
});

it.each([
  ['OBJECT_LOCKED', true],
  ['TRANSIENT', false],
] as const)(
  'after a removal that fails with %s, the location counts as locked: %s',
  async (kind, isLocked) => {
    const place = watched({ remove: () => Promise.reject(new ObjectStoreError(kind, undefined, 'refused')) });
    await expect(place.remove(clearanceFor(at(1)))).rejects.toThrow('refused');
    expect(place.status(CLOCK).isLocked).toBe(isLocked);
  },
);
