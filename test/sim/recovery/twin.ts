/**
 * A leader that never stopped finds the backup of a second copy of its cluster. That copy was a clone in a drill, or else the leader
 * is a resumed VM snapshot, and the copy was the original. The evidence is the same, so one behaviour must be safe for both.
 */
import { HOUR_MS } from '../../../src/shared/time-units.js';
import type { Stage } from '../scenes/stage.js';
import { demandFinish } from './finish.js';
import type { Incidents } from './incidents.js';
import type { RecoveryOperator } from './operator.js';
import { isRecoveryAlarm } from './oracle.js';
import type { Owners } from './owners.js';
import type { Twin } from './plan.js';
import type { Writers } from './writers.js';

interface Cast {
  readonly stage: Stage;
  readonly owners: Owners;
  readonly writers: Writers;
  readonly incidents: Incidents;
  readonly operator: RecoveryOperator;
}

const NAME = 'twinned';
/** A writer that is admitted has uploaded its file after this time. */
const UPLOAD_WITHIN_MS = 15_000;
const DELIVERY_WITHIN_MS = 1_000;
const OCCUPIED_FOLDERS = 8;

export async function playTwin(twin: Twin, cast: Cast): Promise<void> {
  const { stage, owners, writers, incidents, operator } = cast;
  const { prefix } = await owners.create(NAME);
  writers.kill();
  const wakeUp = await incidents.prepare('rollback', 'memory and clocks');
  stage.note(`the ${twin} replaces a stream`);
  await stage.client.deleteStream({ name: NAME, gracePeriodMs: HOUR_MS });
  await stage.client.createStream({ name: NAME });
  await incidents.backedUp();
  for (const each of stage.members) each.crash('power');
  // Both copies have the same addresses. A message that was still on its way would rightly halt its receiver as a rolled-back disk.
  await stage.wait(DELIVERY_WITHIN_MS);
  await wakeUp();
  await operator.noticeAlarm();
  incidents.setClocks();
  writers.start();
  await (twin === 'clone' ? keepProduction(cast) : demandNoUploads(cast, prefix));
}

/** The operator will restore the original's backup, whose delete then purges this prefix. */
async function demandNoUploads({ stage, writers }: Cast, prefix: string): Promise<void> {
  const before = stage.bucket.countUnder(prefix);
  writers.hand(NAME);
  await stage.wait(UPLOAD_WITHIN_MS);
  const added = stage.bucket.countUnder(prefix) - before;
  stage.demand(
    added === 0,
    'no upload goes to a deleted stream before a person admits the writers',
    `${added} new files are in ${prefix}`,
  );
}

/** The steps of the manual. The stream that the clone has deleted must stay in use. */
async function keepProduction({ stage, owners, operator }: Cast): Promise<void> {
  const { client } = stage;
  const message = (await client.leaderStatus()).alarms.find(isRecoveryAlarm)?.message ?? '';
  stage.demand(message.includes('a clone'), 'the alarm names a clone as a cause', message);
  await operator.endOutage();
  const folders = await demandEmptyPrefix(stage);
  const { objections } = await client.finishRecovery({ validateOnly: true });
  const backups = objections.map(({ name }) => name).filter((name) => name.endsWith('.backup'));
  await demandFinish(stage, [...backups, ...folders]);
  await owners.write(NAME);
}

/** The other copy has given a name the incarnations that this catalog assigns next. Returns their folders. */
async function demandEmptyPrefix(stage: Stage): Promise<readonly string[]> {
  const { lastIndex } = (await stage.leader()).status!;
  const folders = Array.from({ length: OCCUPIED_FOLDERS }, (_, at) => `repeated/${lastIndex + 1 + at}/`);
  for (const folder of folders) stage.bucket.seed(`${folder}lost.log`, Uint8Array.of(1));
  const { prefix } = await stage.client.createStream({ name: 'repeated' });
  stage.demand(!folders.includes(prefix), 'a new default prefix is empty', `${prefix} has objects`);
  return folders;
}
