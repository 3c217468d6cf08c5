/**
 * Judges the disks of all members by the duration of their log writes. A member whose disk hangs still answers heartbeats, so an
 * answer alone proves little. A member *works* if it answers and its disk is not stalled. The status and the core both take the
 * second half of that rule from here.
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
    const { writer, driver } = this.#deps;
    const testAfterMs = writer.latestMs >= DISK_SLOW_MS ? RETEST_AFTER_MS : TEST_AFTER_MS;
    if (writer.idleMs >= testAfterMs) writer.requestTest();

    this.#troubles = this.#judge();
    const stalled = this.#troubles.filter(({ isStalled }) => isStalled);
    if (stalled.length === 0 && !this.#coreKnowsStalls) return;
    const outcome = driver.feed({ kind: 'disksStalled', members: stalled.map(({ memberId }) => memberId) });
    if (outcome.kind === 'done') this.#coreKnowsStalls = stalled.length > 0;
  }
}
