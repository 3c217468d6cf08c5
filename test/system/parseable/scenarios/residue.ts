/**
 * What appears below a purged prefix is swept if it is plainly a late upload: old data without metadata. Data beside metadata, and
 * new events of a node that still holds the stream, are kept until an operator has adopted and deleted them.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { EVENT_MARGIN_MS } from '../../../../src/service/purge/evidence/rules.js';
import { dataKeys } from '../bucket.js';
import type { Scenario, Stage } from '../stage.js';
import type { TestStream } from '../test-stream.js';
import { rarely, untilTrue } from '../waiting.js';

const ON_EACH = 20;
const PLANTED = 3;
const DEAD_FOR_MS = 24 * 3_600_000;
const SWEEP_SLACK_MS = 60_000;
const STALE_UPLOAD_WITHIN_MS = 150_000;

async function plant(stage: Stage, { prefix }: TestStream, withMetadata: boolean): Promise<void> {
  for (let at = 0; at < PLANTED; at++)
    await stage.world.bucket.put(
      `${prefix}date=2026-01-01/hour=00/minute=00/gone.data.${at}.parquet`,
      'late',
    );
  if (!withMetadata) return;
  const createdAt = new Date(Date.now() - DEAD_FOR_MS).toISOString();
  const metadata = JSON.stringify({
    version: 'v7',
    'created-at': createdAt,
    snapshot: { manifest_list: [] },
  });
  await stage.world.bucket.put(`${prefix}.stream/.ingestor.gone.stream.json`, metadata);
}

/** Follows the advice of the sweep's alarm. */
async function mustKeepUntilAdopted(stage: Stage, stream: TestStream): Promise<void> {
  const { world } = stage;
  const command = `sexton adopt '${stream.catalogName}' --prefix '${stream.prefix}' --wait --yes`;
  await untilTrue('status advises to adopt the objects', rarely(SWEEP_SLACK_MS), async () =>
    (await world.program('status')).stdout.includes(command),
  );
  stage.must((await stream.dataKeys()).length > 0, `the sweep must keep the objects of ${stream.name}`);
  const adopted = await world.program(
    'adopt',
    stream.catalogName,
    '--prefix',
    stream.prefix,
    '--wait',
    '--yes',
  );
  stage.must(adopted.code === 0, `${command} ended with ${adopted.code}: ${adopted.stderr.trim()}`);
  await stage.deleteAndPurge(stream);
}

async function planted(stage: Stage): Promise<void> {
  await Promise.all(
    [false, true].map(async (withMetadata) => {
      const stream = await stage.filledStream(ON_EACH);
      const purged = await stage.deleteAndPurge(stream);
      await plant(stage, stream, withMetadata);
      await sleep(Math.max(0, stream.sweptByMs(purged, 1) - Date.now()));
      if (withMetadata) {
        await mustKeepUntilAdopted(stage, stream);
        return;
      }
      await stream.mustBeGone('after the first sweep');
      // The catalog forgets the incarnation, and with it the number, after the last sweep.
      const late = (await stream.inCatalog())?.purge?.lateObjectsDeleted ?? 0;
      stage.must(
        late >= PLANTED,
        `the sweeps of ${stream.name} must count ${PLANTED} objects; they count ${late}`,
      );
      stage.note(`${late} planted objects swept`);
    }),
  );
}

export const residue: Scenario = {
  name: 'residue',
  about: 'late data below a purged prefix is swept, but kept if it has metadata',
  kind: 'distributed',
  turn: 'beside others',
  run: planted,
};

async function stale(stage: Stage): Promise<void> {
  const [node] = stage.world.ingest;
  if (node === undefined) throw new Error('the deployment has no ingest node');
  const stream = await stage.filledStream(ON_EACH);
  const purged = await stage.deleteAndPurge(stream);
  // After a quick purge, the next events could still count as late uploads. Their folder gives their time only to the minute.
  await sleep(Math.max(0, (purged.deleteTimeMs ?? 0) + EVENT_MARGIN_MS + 60_000 - Date.now()));
  // The node makes the stream again; its metadata then go, as a delete that skips the node takes them.
  await stream.send(node, ON_EACH);
  // Parseable 3 uploads new columns only if the query node knows their stream.
  stage.must(await stage.world.query.holds(stream.name), `the query node must load ${stream.name}`);
  await stage.world.bucket.empty(stream.prefix);
  await stream.send(node, ON_EACH);
  await untilTrue('the node uploads without metadata', STALE_UPLOAD_WITHIN_MS, async () => {
    const keys = await stream.keys();
    return dataKeys(keys).length > 0 && !keys.some((key) => key.endsWith('stream.json'));
  });
  const uploaded = (await stream.keys()).length;
  stage.say(`${node.url} wrote ${uploaded} objects that no node lists`);
  await sleep(Math.max(0, stream.sweptByMs(purged, 1) - Date.now()));
  await mustKeepUntilAdopted(stage, stream);
  stage.note(`${uploaded} objects of a node with a stale entry were kept, then adopted and purged`);
}

export const staleNode: Scenario = {
  name: 'stale-node',
  about: 'new events of a node with a stale entry are kept, and the node forgets them when they are deleted',
  kind: 'distributed',
  turn: 'beside others',
  run: stale,
};
