/**
 * Makes a release store something of the feature levels from 35 to 41. Levels 38 and 40 have their own recording (`incidents.ts`).
 * Level 39 is part of every decision to discard new writes.
 */
import type { SextonClient } from '../../src/client/index.js';
import { until } from './program.js';
import type { Release } from './releases.js';

export const hasLevels35To41 = ({ featureLevel = 0 }: Release): boolean => featureLevel >= 41;

/** Leaves the stream `emptied` PURGING, under two holds. */
export async function fillLevels35To41(client: SextonClient): Promise<void> {
  const name = 'emptied';
  const session = { ttlMs: 3_600_000, uploadDeadlineMs: 1_000, reportEveryMs: 200 };
  const { incarnation } = await client.createStream({ name, prefix: `${name}/` });
  // Level 35: a query node that never confirms.
  let revision = 0;
  const queryNode = await client.sessions.hold({
    ...session,
    nodeId: 'http://query:8000',
    nodeKind: 'QUERY',
    coversEarlier: true,
    drainedRevision: (last) => Math.max(last, revision),
  });
  await client.deleteStream({ name, gracePeriodMs: 0 });
  await until('the prefix is emptied', async () => {
    const { stream } = await client.getStream({ name });
    ({ revision } = stream);
    return stream.purge?.emptiedRevision !== undefined;
  });
  // Level 41.
  await client.guards.amendReceipt({
    name,
    incarnation,
    deletedByNode: { objects: 1, bytes: 4 },
    nodeFinished: true,
  });
  // Level 37.
  for (const reason of ['case-1', 'case-2']) await client.guards.hold({ name, reason });
  await queryNode.close({ settled: true });
  // Level 36: the catalog expects a gateway from now on.
  await client.sessions.hold({
    ...session,
    nodeId: 'gateway',
    nodeKind: 'GATEWAY',
    drainedRevision: (last) => last,
  });
}
