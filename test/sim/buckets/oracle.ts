/** Knows the true bucket of each member. A leader with another bucket than the majority must not begin, continue or finish a purge. */
import type { Command } from '../../../src/service/catalog/types.js';
import { SCRATCH_PREFIX } from '../../../src/service/objectstore/reserved-keys.js';
import type { Machine } from '../machine.js';
import type { SimulatedBucket } from '../object-store.js';
import type { ProposedByPurger } from '../observer.js';
import type { Stage } from '../scenes/stage.js';

export const REPORT_DELAY_MS_MAX = 1_500;
/** A running leader cannot know at once that the others have moved. Their last report may be late, and counts for three seconds. */
const NOTICE_MS = REPORT_DELAY_MS_MAX + 3_500;
const IRREVERSIBLE: readonly Command['kind'][] = ['beginDrain', 'beginPurge', 'markPurged'];

type Member = Pick<Machine, 'member'>;

export class BucketOracle {
  readonly #stage: Stage;
  readonly #moved = new Map<number, SimulatedBucket>();
  /** By member: when its process last had the bucket of the majority. */
  readonly #agreedMs = new Map<number, number>();

  constructor(stage: Stage) {
    this.#stage = stage;
    this.watch(stage.bucket);
  }

  bucketOf({ member }: Member): SimulatedBucket {
    return this.#moved.get(member) ?? this.#stage.bucket;
  }

  hasMajority(bucket: SimulatedBucket): boolean {
    const { members } = this.#stage;
    return 2 * members.filter((each) => this.bucketOf(each) === bucket).length > members.length;
  }

  restarts({ member }: Member, bucket: SimulatedBucket): void {
    const { members, scheduler } = this.#stage;
    for (const each of members)
      if (this.hasMajority(this.bucketOf(each))) this.#agreedMs.set(each.member, scheduler.nowMs);
    this.#agreedMs.delete(member);
    this.#moved.set(member, bucket);
  }

  watch(bucket: SimulatedBucket): void {
    bucket.onDeleteRequest = ({ label, targets }) => {
      const data = targets.find(({ key }) => !key.startsWith(SCRATCH_PREFIX));
      if (data !== undefined)
        this.#judge(
          this.#stage.members.find(({ host }) => host === label)!,
          `deletes ${data.key}`,
        );
    };
  }

  proposed({ machine, command }: ProposedByPurger): void {
    if (IRREVERSIBLE.includes(command.kind)) this.#judge(machine, `proposes ${command.kind}`);
  }

  #judge(leader: Member, act: string): void {
    const agoMs = this.#stage.scheduler.nowMs - (this.#agreedMs.get(leader.member) ?? -Infinity);
    this.#stage.demand(
      this.hasMajority(this.bucketOf(leader)) || agoMs <= NOTICE_MS,
      'only the bucket of the majority is purged',
      `member ${leader.member} has another bucket, and ${act}`,
    );
  }
}
