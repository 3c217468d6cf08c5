/** The leader dies while it deletes objects. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Scenario, Stage } from '../stage.js';
import { untilTrue } from '../waiting.js';

const ON_EACH = 50;
const OBJECTS = 10_000;
const WRITES_AT_ONCE = 32;

async function killLeader(stage: Stage): Promise<void> {
  const { bucket, client, cluster } = stage.world;
  const stream = await stage.filledStream(ON_EACH);
  const rest = Array.from({ length: OBJECTS }, (_, at) => at).values();
  await Promise.all(
    Array.from({ length: WRITES_AT_ONCE }, async () => {
      for (const at of rest)
        await bucket.put(`${stream.prefix}date=2026-01-01/hour=00/minute=00/filler.data.${at}.parquet`, 'x');
    }),
  );
  const before = (await stream.keys()).length;
  await stream.delete();
  await untilTrue('a part of the objects is deleted', stream.purgedWithinMs, async () => {
    // Faster than the usual poll: the purge takes seconds.
    for (let look = 0; look < 10; look++) {
      const purge = await stream.purge();
      if ((purge?.stream.purge?.objectsDeleted ?? 0) > 0) return true;
      await sleep(50);
    }
    return false;
  });
  const { leader } = await client.leaderStatus();
  const member = cluster.member(leader.memberId);
  await member.kill();
  const left = (await stream.keys()).length;
  try {
    stage.must(left > 0, 'nothing was left when the leader was dead; raise OBJECTS');
    await stream.untilPurged();
  } finally {
    member.start();
  }
  await stream.mustBePurged();
  stage.note(`leader killed at ${before - left} of ${before} objects, its successor left 0`);
}

export const leaderKilled: Scenario = {
  name: 'leader-killed',
  about: 'the leader is killed in the middle of a purge: its successor finishes it',
  kind: 'distributed',
  turn: 'alone',
  run: killLeader,
};
