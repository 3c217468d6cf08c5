/** The finish of a recovery: it must object for each true reason, and must succeed when the operator has dealt with them all. */
import type { Stream } from '../../../src/client/types.js';
import type { Stage } from '../scenes/stage.js';
import type { BackupShelf } from './backup-shelf.js';
import { isRecoveryAlarm } from './oracle.js';
import type { OwnedStream } from './owners.js';

const OBJECTS = 'the finish refuses while something may be lost';
const SUCCEEDS = 'the finish succeeds once the lost changes are repeated';

/** What is true, whatever Sexton has noticed. */
export interface Doubts {
  readonly unknown: readonly OwnedStream[];
  /** Inherited deletes with `--discard-new-writes`. */
  readonly discarding: readonly Stream[];
  /** The ids of the members that have exited, because they hold lost entries. */
  readonly witnessIds: readonly number[];
  /** False: unknown. */
  readonly hasNewerBackup: boolean;
}

const isBackup = (name: string): boolean => name.endsWith('.backup');
const memberName = (id: number): string => `member-${id}`;

/** The operator tries to finish too early, and overrides every objection but one. */
export async function demandObjections(
  stage: Stage,
  { unknown, discarding, witnessIds, hasNewerBackup }: Doubts,
): Promise<void> {
  const { client, random } = stage;
  const names = await objectionNames(stage);
  const facts = `among the objections [${names.join(', ')}]`;
  for (const { prefix } of [...unknown, ...discarding])
    stage.demand(names.includes(prefix), OBJECTS, `${prefix} is not ${facts}`);
  for (const name of witnessIds.map(memberName))
    stage.demand(names.includes(name), OBJECTS, `${name} is not ${facts}`);
  if (hasNewerBackup) {
    stage.demand(names.some(isBackup), OBJECTS, `the newer backup is not ${facts}`);
    await stage.until(async () => {
      const { alarms } = await client.leaderStatus();
      return alarms.some((alarm) => isRecoveryAlarm(alarm) && alarm.message.includes('.backup'));
    }, 'the alarm to name the newer backup');
  }
  const [left, ...ignore] = random.shuffle(names);
  if (left !== undefined) await demandRefusal(stage, ignore, `nobody has overridden ${left}`);
}

/** The operator overrides every known objection, but Sexton cannot look for others. */
export async function demandRefusalWhileBlind(stage: Stage, shelf: BackupShelf): Promise<void> {
  const ignore = await objectionNames(stage);
  const [part, name] = stage.random.pick([
    [shelf, 'the place of the backups'],
    [stage.bucket.faults, 'the bucket'],
  ] as const);
  part.isDown = true;
  await demandRefusal(stage, ignore, `${name} is down`);
  part.isDown = false;
}

/** The objections that remain when all lost changes have been repeated. Any other one is false. */
export async function objectionsToOverride(
  stage: Stage,
  { discarding, witnessIds }: Doubts,
): Promise<readonly string[]> {
  return [
    ...(await objectionNames(stage)).filter(isBackup),
    ...discarding.map(({ prefix }) => prefix),
    ...witnessIds.map(memberName),
  ];
}

export async function demandFinish(stage: Stage, ignore: readonly string[]): Promise<void> {
  stage.note('finish');
  const { outdated, objections } = await stage.client.finishRecovery({ ignore });
  stage.demand(!outdated, SUCCEEDS, JSON.stringify(objections));
}

async function demandRefusal(stage: Stage, ignore: readonly string[], although: string): Promise<void> {
  const { outdated } = await stage.client.finishRecovery({ ignore });
  stage.demand(outdated, OBJECTS, `the recovery is finished, although ${although}`);
}

async function objectionNames({ client }: Stage): Promise<readonly string[]> {
  return (await client.finishRecovery({ validateOnly: true })).objections.map(({ name }) => name);
}
