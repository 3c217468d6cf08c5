/** After a slip, either nothing is wrong, or `sexton status` says what is. */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from './eventually.js';
import { type Fault, findFaults } from './faults.js';
import type { Stage } from './procedures/stage.js';
import type { Slip } from './slips.js';

/** A follower with a revoked key takes longest: a minute until its next request, and 90 s of failures. */
const PATIENCE_MS = 180_000;
const PAUSE_MS = 6_000;
/** A restart causes short alarms, which must not pass for the report of a fault. */
const LOOKS_IN_A_ROW = 2;

export interface Outcome {
  readonly faults: readonly Fault[];
  readonly firstLine: string;
  readonly isUnnoticed: boolean;
}

export async function judge(stage: Stage, slip: Slip, failedStep: string | undefined): Promise<Outcome> {
  // A member that has just started may not listen yet.
  const faults = await eventually(() => findFaults(stage.cluster));
  if (slip.leaves !== undefined) faults.push(slip.leaves);
  if (faults.length === 0) await expectWorking(stage);
  const endMs = performance.now() + PATIENCE_MS;
  for (let looks = 0; ;) {
    const status = await stage.cluster.desk.run('sexton status || test $? = 2');
    const [firstLine = ''] = status.split('\n');
    if (faults.length === 0) return { faults, firstLine, isUnnoticed: false };
    if (slip.caughtBy !== undefined) return { faults, firstLine, isUnnoticed: failedStep !== slip.caughtBy };
    const isShown = !firstLine.includes('all is well') && faults.every(({ shownAs }) => shownAs.test(status));
    looks = isShown ? looks + 1 : 0;
    if (looks === LOOKS_IN_A_ROW || (!isShown && performance.now() > endMs))
      return { faults, firstLine, isUnnoticed: !isShown };
    await sleep(PAUSE_MS);
  }
}

/** The member that was forgotten must be able to lead. The bucket shows whether it admits uploads and purges. */
async function expectWorking({ cluster, workload, cast }: Stage): Promise<void> {
  await cluster.desk.run(`sexton leader transfer --to ${cast[2].id}`);
  await workload.deleteForGood(await workload.create('idle'));
  await workload.awaitPurges([...workload.deleted]);
  await workload.count();
}
