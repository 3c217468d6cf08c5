/**
 * Whether a member's memory grows with its age while its catalog stays the same.
 *
 * Changes in a burst share the slabs of Node's buffer pool, which hides bytes that keep a whole slab alive. Here changes come alone.
 * Reads replace the pause after each, and use up a slab as a few idle seconds do. To save time, a burst in the middle fills the log.
 */
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import type { SextonClient } from '../../../src/client/index.js';
import { NODE_DEFAULTS } from '../../../src/service/node/api/options.js';
import type { Bench, Context, Figures } from '../suite/bench.js';
import { peakMiBDuring } from '../suite/processes.js';
import { type Build, comparedBuilds } from '../systems/builds.js';
import { SextonSystem } from '../systems/sexton-system.js';
import { killAll, pidsOf } from '../systems/system.js';

const NAMES = Array.from({ length: 100 }, (_, at) => `changed-${at}`);
/** What a member keeps for its watches reaches its limit within two steps, and then once in each step. */
const CHANGES_PER_STEP = 4_200;
const CHANGES_UNTIL_COMPACTION = NODE_DEFAULTS.snapshotEntries + NODE_DEFAULTS.keepEntries;
/** Each answer has 8 KiB, and is copied at least three times. */
const READS_PER_CHANGE = 3;
const LARGE_LABELS = Object.fromEntries(Array.from({ length: 30 }, (_, at) => [`k${at}`, 'x'.repeat(255)]));

const SINGLY = { what: 'single changes', changes: CHANGES_PER_STEP, changeAll: changeSingly };
const BURST = { what: 'a burst', changes: CHANGES_UNTIL_COMPACTION, changeAll: changeAtOnce };
const STEPS = [SINGLY, SINGLY, BURST, SINGLY, SINGLY, SINGLY].map((step, at) => ({
  ...step,
  key: `step ${at + 1}, ${step.what}`,
}));

export const ageingBench: Bench = {
  name: 'ageing',
  summary: `memory of one member with an ingest node, over steps of ${CHANGES_PER_STEP.toLocaleString('en-US')} single changes (x --scale), before and after its log is compacted`,
  measures: [
    ...STEPS.map(({ key }) => ({ key, label: `${key}: highest memory, MiB`, better: 'lower' as const })),
    { key: 'compacted', label: 'entries removed from the log', better: 'higher' },
  ],
  rounds: 1,
  usesEtcd: false,
  open: async (context) =>
    (await comparedBuilds(context.against)).map((build) => ({
      name: build.name,
      round: () => round(context, build),
    })),
};

async function round(shared: Context, build: Build): Promise<Figures> {
  const context = { ...shared, directory: await mkdtemp(join(shared.directory, 'round-')) };
  const system = await SextonSystem.start(context, { members: 1, build });
  const { client } = system;
  for (const name of NAMES) await client.createStream({ name });
  await client.createStream({ name: 'large', labels: LARGE_LABELS });
  const session = await client.openIngestSession({ nodeId: 'ingest-1' });

  const figures: Record<string, number | undefined> = {};
  for (const { key, changes, changeAll } of STEPS) {
    figures[key] = await peakMiBDuring(pidsOf(system), async () => {
      for (let done = 0; done < context.scaled(changes); done += 2 * NAMES.length) {
        await changeAll(client, 'deleteStream');
        await changeAll(client, 'undeleteStream');
        await client.listStreamsPage();
      }
    });
    context.say(`${key}: ${figures[key]?.toFixed(0) ?? '?'} MiB`);
  }
  const { snapshotIndex } = await client.nodeStatus((await system.leader()).endpoint);
  await session.close();
  await killAll(system);
  return { ...figures, compacted: snapshotIndex };
}

type Change = 'deleteStream' | 'undeleteStream';

async function changeSingly(client: SextonClient, change: Change): Promise<void> {
  for (const name of NAMES) {
    await client[change]({ name });
    await Promise.all(Array.from({ length: READS_PER_CHANGE }, () => client.getStream({ name: 'large' })));
  }
}

async function changeAtOnce(client: SextonClient, change: Change): Promise<void> {
  await Promise.all(NAMES.map((name) => client[change]({ name })));
}
