/**
 * Judges the disks of all members by the duration of their log writes. A member whose disk hangs still answers heartbeats, so an
 * answer alone proves little. A member *works* if it answers and can store: its disk is not stalled, and it does not lag
 * (`lagging-voters.ts`). The status and the core both take the second half of that rule from here.
 */
import type { MemberId } from '../../raft/types.js';
import type { Driver } from '../driver/driver.js';
import type { LogWriter } from '../driver/log-writer.js';
import type { PeerReports } from './peer-reports.js';

const DISK_SLOW_MS = 1_000;
/** A call gives up after this time, so a majority that needs this disk completes no call. */
export const DISK_STALLED_MS = 10_000;
/** Most clusters seldom write. An idle member tests its disk this often. */
const TEST_AFTER_MS = 30_000;
/** It tests sooner after a slow write, so that an alarm ends soon after its cause. */
const RETEST_AFTER_MS = 5_000;

export interface DiskTrouble {
  readonly memberId: MemberId;
  readonly writeMs: number;
  /** False: it is only slow. */
  readonly isStalled: boolean;
}

export interface MemberDisksDeps {
  readonly memberId: MemberId;
  readonly members: () => readonly MemberId[];
  readonly writer: Pick<LogWriter, 'writeMs' | 'latestMs' | 'idleMs' | 'requestTest'>;
  readonly reports: Pick<PeerReports, 'logWriteMsOf'>;
  readonly lagging: () => readonly MemberId[];
  readonly driver: Pick<Driver, 'feed'>;
}

export class MemberDisks {
  readonly #deps: MemberDisksDeps;
  #troubles: readonly DiskTrouble[] = [];
  #coreKnowsStalls = false;

  constructor(deps: MemberDisksDeps) {
    this.#deps = deps;
  }

  /** The disks that are slow or stalled, including this member's. As of the latest tick, so that the status and the core agree. */
  troubles(): readonly DiskTrouble[] {
    return this.#troubles;
  }

  /** Whether the member could store a write now, if it answers. */
  canStore(member: MemberId): boolean {
    const isStalled = this.#troubles.some((disk) => disk.memberId === member && disk.isStalled);
    return !isStalled && !this.#deps.lagging().includes(member);
  }

  #judge(): readonly DiskTrouble[] {
    const { memberId: self, members, writer, reports } = this.#deps;
    const found: DiskTrouble[] = [];
    for (const memberId of members()) {
      const writeMs = memberId === self ? writer.writeMs : (reports.logWriteMsOf(memberId) ?? 0);
      if (writeMs >= DISK_SLOW_MS) found.push({ memberId, writeMs, isStalled: writeMs >= DISK_STALLED_MS });
    }
    return found;
  }

  tick(): void {
    const { writer, driver, members } = this.#deps;
    const testAfterMs = writer.latestMs >= DISK_SLOW_MS ? RETEST_AFTER_MS : TEST_AFTER_MS;
    if (writer.idleMs >= testAfterMs) writer.requestTest();

    this.#troubles = this.#judge();
    const stalled = members().filter((id) => !this.canStore(id));
    if (stalled.length === 0 && !this.#coreKnowsStalls) return;
    const outcome = driver.feed({ kind: 'disksStalled', members: stalled });
    if (outcome.kind === 'done') this.#coreKnowsStalls = stalled.length > 0;
  }
}
