/** The procedures that give the members another bucket, or another key for it. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { assertDefined } from '../../../../src/shared/assert.js';
import { byHand, inlineScript, section, settingScript, steps } from '../page.js';
import type { Stage } from './stage.js';

const MOVE = steps(
  section('docs/reference/object-stores.md', 'Move to another bucket'),
  'pause',
  'copy',
  'restart',
  'close',
  'resume',
);
// These steps use `sexton cluster`, so only their number is checked.
steps(section('docs/operating/security.md', "The store's credentials"), 'create', 'restart', 'revoke');
const RESTART = inlineScript(byHand('Change a setting'));
/** Longer than the grace period of a run. */
const DUE_AFTER_MS = 20_000;

async function restartWith({ cluster, cast, operator }: Stage, script: string): Promise<void> {
  await operator.onEach('restart', cast, async ({ machine }) => {
    await machine.run(script);
    await cluster.ready(machine);
  });
}

export async function moveBucket(stage: Stage): Promise<void> {
  const { cluster, workload, operator, cast } = stage;
  const { desk, bucket: old } = cluster;
  const { store } = cluster.site;
  const copied = await workload.create('idle');
  // The last look would ask about the copies of deleted streams.
  await workload.awaitPurges([...workload.deleted]);
  await workload.stop();
  await desk.run(MOVE.pause);

  const next = store.createBucket(`logs-${store.buckets.size}`);
  const copy = (keys: readonly string[]): void => {
    for (const key of keys) next.put(key, assertDefined(old.current(key), key).body);
  };
  copy(old.keys().filter((key) => !key.startsWith('.sexton/')));
  await operator.step('marker', () => copy(old.keys('.sexton/')));
  cluster.bucketName = next.name;
  const url = cluster.setting('SEXTON_OBJECT_STORE').replace(old.name, next.name);
  await restartWith(stage, `${settingScript(`SEXTON_OBJECT_STORE=${url}`)}; systemctl restart sexton`);
  await operator.step('close', () => {
    store.onRequest = ({ bucket }) =>
      bucket === old.name ? { kind: 'error', status: 403, code: 'AccessDenied' } : undefined;
  });
  await workload.connect();
  await operator.step('resume', () => desk.run(MOVE.resume));

  // A leader that purged this stream in the old bucket would leave its copy behind.
  await desk.run(`sexton leader transfer --to ${cast[2].id}`);
  await workload.deleteForGood(copied);
  await sleep(DUE_AFTER_MS);
  await operator.review();
  await workload.awaitPurges([copied]);
}

export async function changeCredentials(stage: Stage): Promise<void> {
  const { store } = stage.cluster.site;
  store.previousCredentials = store.credentials;
  store.credentials = { accessKeyId: randomUUID(), secretAccessKey: randomUUID() };
  const settings = Object.entries(store.environment).map((setting) => settingScript(setting.join('=')));
  await restartWith(stage, [...settings, RESTART].join('\n'));
  await stage.workload.connect();
  store.previousCredentials = undefined;
}
