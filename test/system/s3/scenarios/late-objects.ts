/**
 * P8: after PURGED a straggler that no barrier covers writes straight into the bucket, twice. The sweeps find it,
 * delete it, count it, and continue until one finds nothing; a stream whose name begins the same loses nothing.
 *
 * A proxy holds each sweep back until the scenario is ready for it. On a slow machine the last sweep would otherwise come before the
 * straggler, or in the middle of its writes.
 */
import type { SextonClient, Stream } from '../../../../src/client/index.js';
import { countText } from '../bucket.js';
import type { Scenario, Stage } from '../stage.js';
import { StoreProxy } from '../store-proxy.js';

const OBJECTS = 60;

/** Objects, on a versioned bucket an older version and a delete marker too, and an upload. Returns what is there. */
async function straggle(stage: Stage, prefix: string, wave: number): Promise<number> {
  const keys = [1, 2, 3].map(
    (nth) => `${prefix}date=2026-01-02/hour=00/minute=00/late-${wave}-${nth}.data.parquet`,
  );
  for (const key of keys) await stage.bucket.put(key, 'late');
  if (stage.isVersioned) {
    await stage.bucket.put(keys[0] as string, 'later');
    await stage.bucket.delete(keys[1] as string);
  }
  await stage.bucket.leaveUpload(`${prefix}date=2026-01-02/late-${wave}.part`);
  const found = await stage.bucket.count(prefix);
  stage.say(`wave ${wave} of the straggler: ${countText(found)}`);
  return found.versions + found.markers + found.uploads;
}

async function untilSwept(
  stage: Stage,
  client: SextonClient,
  name: string,
  objects: number,
): Promise<Stream> {
  return stage.until(`sweeps have deleted the ${objects} late objects and uploads of ${name}`, async () => {
    const { stream } = await client.getStream({ name });
    const { versions, markers, uploads } = await stage.bucket.count(stream.prefix);
    const isGone = versions + markers + uploads === 0;
    return isGone && (stream.purge?.lateObjectsDeleted ?? 0) >= objects && stream;
  });
}

async function run(stage: Stage): Promise<void> {
  const proxy = await StoreProxy.start(stage.settings.endpoint);
  stage.defer(() => proxy.close());
  const { client } = await stage.cluster({ endpoint: proxy.url, serveArguments: ['--sweep-after=1s'] });
  const doomed = await client.createStream({ name: 'web' });
  const neighbour = await client.createStream({ name: 'web2' });
  await stage.fill(doomed.prefix, OBJECTS);
  const before = await stage.fill(neighbour.prefix, OBJECTS);
  let planted = 0;
  proxy.beforeRequest = () =>
    stage.until('the straggler has written again', async () => {
      const { stream } = await client.getStream({ name: 'web' });
      return stream.state !== 'PURGED' || (stream.purge?.lateObjectsDeleted ?? 0) < planted;
    });

  await client.deleteStream({ name: 'web', gracePeriodMs: 0 });
  await stage.untilPurged(client, 'web');
  await stage.mustBeEmpty(doomed.prefix, 'after PURGED');
  planted += await straggle(stage, doomed.prefix, 1);
  await untilSwept(stage, client, 'web', planted);
  // Only one sweep was asked for. Another one follows, because it has found something.
  planted += await straggle(stage, doomed.prefix, 2);
  const { purge } = await untilSwept(stage, client, 'web', planted);
  const { summary } = await client.listPurgesPage();
  stage.say(
    `late objects and uploads removed: ${purge?.lateObjectsDeleted} of ${planted} planted; ` +
      `over the whole cluster ${summary.lateObjectsTotal}`,
  );
  stage.must(
    purge?.lateObjectsDeleted === planted && summary.lateObjectsTotal === planted,
    'every late object and upload is counted once',
  );
  await stage.mustHold(neighbour.prefix, before, 'after the sweeps of its neighbour');
}

export const lateObjects: Scenario = {
  name: 'late-objects',
  about: 'what a straggler writes after PURGED is swept and counted (P8)',
  run,
};
