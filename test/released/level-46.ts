/** Makes a release store what feature level 46 adds to streams and receipts. The record of protections is in `level-43.ts`. */
import type { SextonClient } from '../../src/client/index.js';
import { type Run, until } from './program.js';
import type { Release } from './releases.js';

export const hasLevel46 = ({ featureLevel = 0 }: Release): boolean => featureLevel >= 46;
export const DELETE_NOTE = 'größer at 192.0.2.1';
export const SENDER = 'shipper at 192.0.2.2';

/** Leaves a receipt of `noted`, and the stream `late`, which was held, and has received events after its delete. */
export async function fillLevel46(client: SextonClient, run: Run, gracePeriodMs: number): Promise<void> {
  await client.createStream({ name: 'noted' });
  await client.deleteStream({ name: 'noted', gracePeriodMs: 0, note: DELETE_NOTE });
  await until(
    'the purge ends',
    async () => (await client.getStream({ name: 'noted' })).stream.state === 'PURGED',
  );

  const name = 'late';
  // Only the command lets the member look whether the prefix is empty.
  await run(`stream create ${name}`);
  await client.guards.hold({ name, reason: 'case-46' });
  await client.guards.release({ name, reason: 'case-46' });
  await client.deleteStream({ name, gracePeriodMs, note: DELETE_NOTE });
  const { incarnation, tombstoneRevision = 0 } = (await client.getStream({ name })).stream;
  await client.guards.recordLateEvents({ name, incarnation, tombstoneRevision, ageMs: 0, sender: SENDER });
}
