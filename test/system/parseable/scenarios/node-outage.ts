/**
 * Deletes while a Parseable node is down. No object is deleted before an ingest node is back and has forgotten the stream. A query
 * node delays only PURGED.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { EARLY_SWEEPS } from '../settings.js';
import { seconds, type Scenario, type Stage } from '../stage.js';
import type { TestStream } from '../test-stream.js';
import { untilTrue } from '../waiting.js';

const ON_EACH = 50;
const DOWN_MS = 60_000;
const MINUTE_MS = 60_000;
/** Parseable turns staged events into parquet at each full minute, and uploads half a minute later. */
const BEFORE_MINUTE_MS = 10_000;
const AFTER_MINUTE_MS = 8_000;

/** Events that are parquet on the node's disk, and not in the bucket, when this returns. */
async function stageEvents(stage: Stage, stream: TestStream): Promise<void> {
  const intoMinuteMs = Date.now() % MINUTE_MS;
  await sleep((2 * MINUTE_MS - BEFORE_MINUTE_MS - intoMinuteMs) % MINUTE_MS);
  await stream.send(stage.switched('ingest'), ON_EACH);
  await sleep(MINUTE_MS - (Date.now() % MINUTE_MS) + AFTER_MINUTE_MS);
}

async function deletedWhileDown(stage: Stage, stream: TestStream): Promise<void> {
  const { url } = stage.switched('ingest');
  const before = await stream.dataKeys();
  await stage.whileDown('ingest', async () => {
    await stream.delete();
    await stream.mustWaitUntil(Date.now() + DOWN_MS, before, `while ${url} is down`);
    await stage.mustAlarm('INGEST_NODE_DOWN', url);
  });
  const backMs = Date.now();
  const purged = await stream.untilPurged();
  await stream.mustBePurged();
  stage.note(
    `waited ${seconds(DOWN_MS)} s, PURGED ${seconds(Date.now() - backMs)} s after the node was back`,
  );
  await stream.mustStayGoneUntil(stream.sweptByMs(purged, 1), 'after PURGED');
}

export const ingestKilled: Scenario = {
  name: 'ingest-killed',
  about: 'an ingest node is killed with staged events, and comes back after the delete',
  kind: 'distributed',
  turn: 'alone',
  settings: EARLY_SWEEPS,
  run: async (stage) => {
    const stream = await stage.filledStream(ON_EACH);
    await stageEvents(stage, stream);
    await deletedWhileDown(stage, stream);
  },
};

/** The node loads the stream from the bucket again, while the purge waits for another session. */
async function restartAfterDrain(stage: Stage, stream: TestStream): Promise<void> {
  const nodeId = 'slow-node';
  const slow = await stage.world.client.sessions.hold({ nodeId, drainedRevision: () => undefined });
  try {
    await stream.delete();
    await untilTrue(
      'the ingest nodes have drained the stream',
      stream.purgedWithinMs,
      async () => (await stream.purge())?.waitingNodeIds.join() === nodeId,
    );
    await stage.restart('ingest');
    stage.must(await stage.switched('ingest').holds(stream.name), 'the restart must load the stream again');
  } finally {
    await slow.close({ settled: true });
  }
}

export const queryKilled: Scenario = {
  name: 'query-killed',
  about: 'the query node is down until the folder is empty, and an ingest node restarts after its drain',
  kind: 'distributed',
  turn: 'alone',
  settings: EARLY_SWEEPS,
  run: async (stage: Stage) => {
    const stream = await stage.filledStream(ON_EACH);
    await stage.whileDown('query', async () => {
      await restartAfterDrain(stage, stream);
      await untilTrue(
        'the folder is empty',
        stream.purgedWithinMs,
        async () => (await stream.keys()).length === 0,
      );
      await stream.mustWaitUntil(Date.now() + DOWN_MS, [], 'while the query node is down');
    });
    const purged = await stream.untilPurged();
    await stream.mustBePurged();
    await stream.mustStayGoneUntil(stream.sweptByMs(purged, 1), 'after PURGED');
    stage.note('0 objects without the query node, and PURGED when it is back');
  },
};
