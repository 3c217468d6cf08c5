/** The central promise on real processes: a purge that is due deletes nothing while two of three members are down. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { SextonClient } from '../../../src/client/index.js';
import { S3Endpoint } from '../../support/s3-endpoint/endpoint.js';
import { testCluster } from './processes.js';

const OBJECTS = 20;
/** A member that purged alone would need a fraction of this. */
const OUTAGE_MS = 5_000;

it('an ingest node has a session, a purge is due, two members are down: nothing is deleted until the majority is back', async () => {
  const s3 = await S3Endpoint.start();
  onTestFinished(() => s3.stop());
  const bucket = s3.createBucket('logs');
  const running = await testCluster({
    objectStore: s3.storeUrl('logs'),
    env: { ...process.env, ...s3.environment, AWS_REGION: 'us-east-1' },
  });
  onTestFinished(() => running.close());
  const { cluster, client } = running;
  cluster.start();
  const web = await client.createStream({ name: 'web' });
  const api = await client.createStream({ name: 'api' });
  const session = await client.openIngestSession({ nodeId: 'ingest-1' });
  const upload = async (prefix: string): Promise<void> => {
    for (let number = 0; number < OBJECTS; number++)
      bucket.put(`${prefix}${number}.log`, Buffer.from('event'));
  };
  await session.guard(api, () => upload(api.prefix));

  // The upload holds the purge back until the followers are dead. When it ends, only the majority is missing.
  const { survivor, followers } = await session.guard(web, async () => {
    await upload(web.prefix);
    await client.deleteStream({ name: 'web', gracePeriodMs: 0 });
    await expect
      .poll(async () => (await client.getStream({ name: 'web' })).stream.purge?.phase)
      .toBe('DRAINING');
    const { leader } = await client.leaderStatus();
    const others = cluster.members.filter(({ id }) => id !== leader.memberId);
    await Promise.all(others.map((member) => member.kill()));
    return { survivor: leader.address, followers: others };
  });
  const alone = new SextonClient({ endpoints: [survivor], maxTries: 1 });
  onTestFinished(() => alone.close());
  await expect
    .poll(() => alone.getStream({ name: 'web' }).catch((error: unknown) => error))
    .toMatchObject({ reason: 'NO_LEADER' });
  await sleep(OUTAGE_MS);
  expect(bucket.keys(web.prefix)).toHaveLength(OBJECTS);

  followers[0]?.start();
  await expect.poll(async () => (await client.getStream({ name: 'web' })).stream.state).toBe('PURGED');
  expect(bucket.keys(web.prefix)).toEqual([]);
  expect(bucket.keys(api.prefix)).toHaveLength(OBJECTS);
  await session.close();
});
