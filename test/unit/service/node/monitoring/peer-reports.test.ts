/** Who hears whom and how far clocks are apart: PeerReports over a network of given delays, with given clocks. */
import { describe, expect, it } from 'vitest';
import type { AlarmView } from '../../../../../src/service/node/api/alarm.js';
import type { LinkView, PeerView } from '../../../../../src/service/node/api/cluster-api.js';
import { PeerReports } from '../../../../../src/service/node/monitoring/peer-reports.js';
import {
  clockAlarms,
  linkAlarms,
  timeAlarms,
  type TimeView,
} from '../../../../../src/service/node/status/alarms.js';
import type { Clock } from '../../../../../src/shared/clock.js';
import type { Logger } from '../../../../../src/shared/logger.js';
import type { PeerItem, PeerReport } from '../../../../../src/service/transport/transport.js';

const TICK_MS = 50;
const REPORT_TICKS = 20;
const INTERVAL_MS = TICK_MS * REPORT_TICKS;
const FEATURE_LEVEL = 21;
const LOG_WRITE_MS = 3;

interface Flight {
  readonly atMs: number;
  readonly from: number;
  readonly to: number;
  readonly report: PeerReport;
}

/** Members on clocks that are off by a constant, and links with a delay a direction; undefined = cut. */
class Cluster {
  nowMs = 1_000;
  appliedIndex = 0;
  readonly members = new Map<number, PeerReports>();
  /** How far the wall clocks of members were set since their start. */
  readonly setByMs = new Map<number, number>();
  readonly warnings: string[] = [];
  delayMs = (from: number, to: number): number | undefined => (from === to ? 0 : 1);
  onSent: (from: number, report: PeerReport) => void = () => undefined;
  #flights: Flight[] = [];

  constructor(offsets: Readonly<Record<number, number>>) {
    for (const [id, offsetMs] of Object.entries(offsets)) this.start(Number(id), offsetMs, 7);
  }

  start(id: number, offsetMs: number, processEpoch: number): void {
    const clock: Clock = {
      // Monotonic clocks begin anywhere.
      monotonicMs: () => this.nowMs + id * 1e6,
      wallMs: () => 1_700_000_000_000 + this.nowMs + offsetMs + (this.setByMs.get(id) ?? 0),
      setTimer: () => {
        throw new Error('reports go by ticks');
      },
    };
    const silent = (): void => undefined;
    const logger: Logger = {
      debug: silent,
      info: silent,
      warn: (_fields, message) => this.warnings.push(`${id}: ${message}`),
      error: silent,
      child: () => logger,
    };
    const reports = new PeerReports({
      memberId: id,
      processEpoch,
      clock,
      logger,
      tickMs: TICK_MS,
      reportTicks: REPORT_TICKS,
      clockOffsetAlarmMs: 500,
      members: () => [...this.members.keys()],
      featureLevel: () => FEATURE_LEVEL,
      logWriteMs: () => LOG_WRITE_MS,
      appliedIndex: () => this.appliedIndex,
      alarms: () => [],
      agreement: { receive: () => undefined, reportFor: () => ({}) },
      send: (to, item) => {
        this.#send(id, to, item);
      },
    });
    this.members.set(id, reports);
  }

  #send(from: number, to: number, item: PeerItem): void {
    if (item.kind !== 'report') throw new Error('only reports');
    this.onSent(from, item.report);
    const delayMs = this.delayMs(from, to);
    if (delayMs !== undefined)
      this.#flights.push({ atMs: this.nowMs + delayMs, from, to, report: item.report });
  }

  run(durationMs: number): void {
    for (const endMs = this.nowMs + durationMs; this.nowMs < endMs; this.nowMs++) {
      const landing = this.#flights.filter(({ atMs }) => atMs <= this.nowMs);
      this.#flights = this.#flights.filter(({ atMs }) => atMs > this.nowMs);
      for (const { from, to, report } of landing) {
        this.members.get(to)?.heardFrom(from);
        this.members.get(to)?.receive(from, report);
      }
      // Members do not tick at the same moment.
      for (const [id, reports] of this.members) if ((this.nowMs + id * 17) % TICK_MS === 0) reports.tick();
    }
  }

  at(id: number): PeerReports {
    const reports = this.members.get(id);
    if (reports === undefined) throw new Error(`no member ${id}`);
    return reports;
  }

  /** On member 1, which leads. */
  alarms(): AlarmView[] {
    return linkAlarms(this.at(1).links(), 1, (id) => this.at(1).hasSettled(id));
  }

  link(asSeenBy: number, from: number, to: number): LinkView | undefined {
    return this.at(asSeenBy)
      .links()
      .find((link) => link.from === from && link.to === to);
  }
}

it('a standstill counts from the last applied entry, or from the return of the member', () => {
  const cluster = new Cluster({ 1: 0, 2: 0 });
  const standstillMsAfter = (intervals: number) => {
    cluster.run(intervals * INTERVAL_MS);
    return cluster.at(1).standstillMsOf(2);
  };
  expect(standstillMsAfter(10)).toBeGreaterThan(9 * INTERVAL_MS);
  cluster.appliedIndex++;
  expect(standstillMsAfter(2)).toBeLessThan(2 * INTERVAL_MS);
  cluster.delayMs = () => undefined;
  cluster.run(10 * INTERVAL_MS);
  cluster.delayMs = () => 1;
  expect(standstillMsAfter(2)).toBeLessThan(2 * INTERVAL_MS);
});

describe('clocks of members', () => {
  it('are measured within the reported error, whichever way the delay lies', () => {
    const offsets: Record<number, number> = { 1: 0, 2: 250, 3: -4_000 };
    const cluster = new Cluster(offsets);
    cluster.delayMs = (from, to) => (from < to ? 3 : 41);
    cluster.run(10 * INTERVAL_MS);
    for (const here of [1, 2, 3]) {
      for (const there of [1, 2, 3]) {
        if (here === there) continue;
        const measured = cluster.at(here).clockOf(there);
        expect(measured?.errorMs).toBeGreaterThan(0);
        expect(measured?.errorMs).toBeLessThanOrEqual(23);
        const truth = offsets[there]! - offsets[here]!;
        expect(Math.abs(measured!.offsetMs - truth)).toBeLessThanOrEqual(measured!.errorMs + 0.001);
      }
    }
  });

  it('are shown by the measurement that is wrong by the least of the latest ones', () => {
    const cluster = new Cluster({ 1: 0, 2: 100 });
    let delayMs = 2;
    cluster.delayMs = () => delayMs;
    cluster.run(3 * INTERVAL_MS);
    delayMs = 400;
    cluster.run(4 * INTERVAL_MS);
    expect(cluster.at(1).clockOf(2)?.errorMs).toBeLessThanOrEqual(3);
    cluster.run(10 * INTERVAL_MS);
    expect(cluster.at(1).clockOf(2)?.errorMs).toBeGreaterThan(300);
  });

  it.each([
    [0, { offsetMs: 100, errorMs: 1 }],
    [-700, { offsetMs: 100, errorMs: 1 }],
    [-60_000, undefined],
  ])('that are away do not keep an error of %i ms that our own clock had', (wrongByMs, expected) => {
    const cluster = new Cluster({ 1: wrongByMs, 2: 100 });
    cluster.run(3 * INTERVAL_MS);
    cluster.delayMs = () => undefined;
    cluster.run(INTERVAL_MS);
    cluster.setByMs.set(1, -wrongByMs);
    expect(cluster.at(1).currentClockOf(2)).toEqual(expected);
  });

  it('are warned of once when they are certainly too far off, and not when they only may be', () => {
    const cluster = new Cluster({ 1: 0, 2: 600, 3: 510 });
    cluster.delayMs = (from, to) => (from === 3 || to === 3 ? 30 : 2);
    cluster.run(10 * INTERVAL_MS);
    // Member 2, and once; member 3 is 510 ms ahead, give or take 30: perhaps within the bound.
    expect(cluster.warnings.filter((text) => text.startsWith('1:'))).toHaveLength(1);
    expect(cluster.warnings.filter((text) => text.startsWith('3:'))).toEqual([]);
  });

  it('that claim to be beyond all calendars are alarming, and still a duration that a message can carry', () => {
    const cluster = new Cluster({ 1: 0, 2: 0 });
    const reports = cluster.at(1);
    reports.heardFrom(2);
    let echo: number | undefined;
    cluster.delayMs = () => undefined;
    cluster.onSent = (from, { sequence }) => (echo = from === 1 ? sequence : echo);
    cluster.run(INTERVAL_MS);
    const heard = Array.from({ length: 64 }, () => ({ member: 9, agoMs: Number.MAX_SAFE_INTEGER }));
    const wallMs = Number.MAX_SAFE_INTEGER;
    reports.receive(2, { sequence: 1, wallMs, echo, echoHeldMs: 0, heard, featureLevel: undefined });
    const { offsetMs = NaN } = reports.clockOf(2) ?? {};
    expect(offsetMs).toBeGreaterThan(1e12);
    // google/protobuf/duration.proto: 10,000 years.
    expect(offsetMs).toBeLessThan(315_576_000_000_000);
    expect(cluster.warnings).toHaveLength(1);
    expect(reports.links().map(({ from, to }) => `${from}${to}`)).toEqual(['12', '21']);
  });

  it('are not measured by an answer to a report of an earlier incarnation', () => {
    const cluster = new Cluster({ 1: 0, 2: 0 });
    cluster.run(2 * INTERVAL_MS);
    cluster.start(1, 0, 8);
    // What 2 sends now still answers the old 1, whose numbers the new one has never issued.
    cluster.delayMs = (from) => (from === 1 ? undefined : 1);
    cluster.run(3 * INTERVAL_MS);
    expect(cluster.at(1).clockOf(2)).toBeUndefined();
    cluster.delayMs = () => 1;
    cluster.run(3 * INTERVAL_MS);
    expect(cluster.at(1).clockOf(2)?.errorMs).toBeLessThanOrEqual(2);
  });
});

describe('who hears whom', () => {
  it('is known to every member about every pair', () => {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    cluster.run(3 * INTERVAL_MS);
    for (const id of [1, 2, 3]) {
      const links = cluster.at(id).links();
      expect(links).toHaveLength(6);
      expect(links.every(({ state }) => state === 'heard')).toBe(true);
      expect(links.every(({ clock }) => clock !== undefined)).toBe(true);
    }
  });

  it('shows a link that is cut in one direction, and an alarm on a leader that hears both', () => {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    cluster.run(2 * INTERVAL_MS);
    cluster.delayMs = (from, to) => (from === 2 && to === 3 ? undefined : 1);
    cluster.run(10 * INTERVAL_MS);
    expect(cluster.link(1, 3, 2)?.state).toBe('silent');
    expect(cluster.link(1, 3, 2)?.lastHeardMs).toBeGreaterThan(8 * INTERVAL_MS);
    expect(cluster.link(1, 2, 3)?.state).toBe('heard');
    const alarms = cluster.alarms();
    expect(alarms).toMatchObject([{ kind: 'MEMBERS_DISCONNECTED', memberId: 3 }]);
    expect(alarms[0]?.message).toContain('receives nothing from member 2');
    cluster.delayMs = () => 1;
    cluster.run(3 * INTERVAL_MS);
    expect(cluster.alarms()).toEqual([]);
  });

  it.each([
    ['at once', 0],
    ['after a long time', 30 * INTERVAL_MS],
  ])('raises no alarm because a member starts again, %s', (_when, awayMs) => {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    cluster.run(20 * INTERVAL_MS);
    cluster.delayMs = (from, to) => (from === 3 || to === 3 ? undefined : 1);
    cluster.run(awayMs);
    cluster.start(3, 0, 8);
    // Members reach each other one by one, and the leader is the first.
    for (const link of ['13', '31', '23', '32']) {
      const delayMs = cluster.delayMs;
      cluster.delayMs = (from, to) => (`${from}${to}` === link ? 1 : delayMs(from, to));
      for (let step = 0; step < 10; step++) {
        cluster.run(INTERVAL_MS / 10);
        expect(cluster.alarms()).toEqual([]);
      }
    }
    expect(cluster.link(1, 3, 2)?.state).not.toBe('silent');
    for (let step = 0; step < 100; step++) {
      cluster.run(INTERVAL_MS / 10);
      expect(cluster.alarms()).toEqual([]);
    }
  });

  it('raises an alarm for a member that has started again and does not hear another', () => {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    cluster.run(20 * INTERVAL_MS);
    cluster.start(3, 0, 8);
    cluster.delayMs = (from, to) => (from === 2 && to === 3 ? undefined : 1);
    cluster.run(2 * INTERVAL_MS);
    expect(cluster.link(1, 3, 2)?.state).toBe('unknown');
    cluster.run(8 * INTERVAL_MS);
    expect(cluster.link(1, 3, 2)).toMatchObject({ state: 'silent', lastHeardMs: undefined });
    expect(cluster.alarms()).toMatchObject([{ kind: 'MEMBERS_DISCONNECTED', memberId: 3 }]);
  });

  it('says that it does not know what a silent member hears', () => {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    cluster.run(2 * INTERVAL_MS);
    cluster.delayMs = (from, to) => (from === 3 || to === 3 ? undefined : 1);
    cluster.run(10 * INTERVAL_MS);
    expect(cluster.link(1, 1, 3)?.state).toBe('silent');
    expect(cluster.link(1, 3, 2)?.state).toBe('unknown');
    // A member that nobody hears is reported as unreachable, not as a broken link.
    expect(cluster.alarms()).toEqual([]);
  });

  it('forgets a removed member, and ignores reports from strangers', () => {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    cluster.run(2 * INTERVAL_MS);
    cluster.members.delete(3);
    cluster.run(2 * INTERVAL_MS);
    const reports = cluster.at(1);
    reports.heardFrom(3);
    reports.receive(9, {
      sequence: 1,
      wallMs: 0,
      echo: undefined,
      echoHeldMs: 0,
      heard: [],
      featureLevel: undefined,
    });
    expect(reports.links().map(({ from, to }) => `${from}${to}`)).toEqual(['12', '21']);
  });
});

describe('the time', () => {
  it('is measured within a round trip of the first contact, in both directions', () => {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    cluster.at(1).heardFrom(2);
    for (const [from, to] of [
      [1, 2],
      [2, 1],
    ] as const) {
      cluster.run(4);
      expect([from, to, cluster.at(from).clockOf(to) !== undefined]).toEqual([from, to, true]);
    }
  });

  it('is known of a member that another one has measured, and that is gone', () => {
    const cluster = new Cluster({ 1: 0, 2: -90_000, 3: 4_000 });
    cluster.run(3 * INTERVAL_MS);
    cluster.delayMs = (from, to) => (from === 3 || to === 3 ? undefined : 1);
    cluster.start(1, 0, 8);
    cluster.run(2 * INTERVAL_MS);
    expect(cluster.at(1).clockOf(3)).toBeUndefined();
    const wallLessMonotonicMs = 1_700_000_000_000 - 1e6;
    expect(cluster.at(1).aheadOfMonotonicMs(3)).toBeCloseTo(wallLessMonotonicMs + 4_000, -1);
  });

  /** Member 1 knows the clock of member 3 only from member 2. */
  function withWitness(): Cluster {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    cluster.run(3 * INTERVAL_MS);
    cluster.delayMs = (from, to) => (from === 3 || to === 3 ? undefined : 1);
    cluster.start(1, 0, 8);
    cluster.run(2 * INTERVAL_MS);
    expect(cluster.at(1).aheadOfMonotonicMs(3)).toBeDefined();
    return cluster;
  }

  it('is not passed on by a member whose own clock was set after it measured', () => {
    const cluster = withWitness();
    cluster.setByMs.set(2, 7_200_000);
    cluster.run(2 * INTERVAL_MS);
    expect(cluster.at(1).aheadOfMonotonicMs(3)).toBeUndefined();
  });

  it('is not taken from a member whose clock was set after it was measured', () => {
    const cluster = withWitness();
    cluster.delayMs = (from, to) => (from === 2 || (from === 3 && to === 2) ? 1 : undefined);
    cluster.start(2, 7_200_000, 9);
    cluster.run(3 * INTERVAL_MS);
    expect(cluster.at(1).aheadOfMonotonicMs(3)).toBeUndefined();
  });

  it('is measured again when a clock was set', () => {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    cluster.run(5 * INTERVAL_MS);
    cluster.at(1).measureAgain();
    expect(cluster.at(1).aheadOfMonotonicMs(2)).toBeUndefined();
    cluster.run(INTERVAL_MS + TICK_MS);
    expect(cluster.at(1).aheadOfMonotonicMs(2)).toBeDefined();
  });
});

describe('the lowest feature level', () => {
  it('is 0 until every member has reported one, and again for a member of an older version', () => {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    const reports = cluster.at(1);
    expect(reports.lowestCurrentLevel).toBe(0);
    cluster.run(2 * INTERVAL_MS);
    expect(reports.lowestCurrentLevel).toBe(FEATURE_LEVEL);
    const report = { wallMs: 0, echo: undefined, echoHeldMs: 0, heard: [], featureLevel: undefined };
    reports.receive(3, { sequence: Number.MAX_SAFE_INTEGER, ...report });
    expect(reports.lowestCurrentLevel).toBe(0);
  });

  it('is 0 while a member is silent', () => {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    const reports = cluster.at(1);
    cluster.run(2 * INTERVAL_MS);
    expect(reports.lowestCurrentLevel).toBe(FEATURE_LEVEL);
    cluster.delayMs = (from) => (from === 3 ? undefined : 1);
    cluster.run(5 * INTERVAL_MS);
    expect(reports.lowestCurrentLevel).toBe(0);
    expect([reports.membersBelow(FEATURE_LEVEL), reports.membersBelow(FEATURE_LEVEL + 1)]).toEqual([
      [3],
      [1, 2, 3],
    ]);
  });
});

describe('the duration of log writes', () => {
  it('is known of members that report it', () => {
    const cluster = new Cluster({ 1: 0, 2: 0 });
    const reports = cluster.at(1);
    expect(reports.logWriteMsOf(2)).toBeUndefined();
    cluster.run(2 * INTERVAL_MS);
    expect(reports.logWriteMsOf(2)).toBe(LOG_WRITE_MS);
    const report = { wallMs: 0, echo: undefined, echoHeldMs: 0, heard: [], featureLevel: FEATURE_LEVEL };
    reports.receive(2, { sequence: Number.MAX_SAFE_INTEGER, ...report });
    expect(reports.logWriteMsOf(2)).toBeUndefined();
  });
});

describe('alarms of clocks and disks', () => {
  const peer = (id: number, clock: PeerView['clock']): PeerView => ({
    id,
    address: '',
    role: 'voter',
    progress: 'replicate',
    matchIndex: 0,
    trailingEntries: 0,
    lastContactMs: 0,
    reachable: true,
    alarmsReported: true,
    directoryId: undefined,
    promotionObstacle: undefined,
    digestEqualIndex: undefined,
    clock,
  });
  const store = {
    versioning: 'never',
    conditionalDelete: true,
    conditionalBatches: true,
    conditionalCreate: true,
    requestExpiry: true,
    deleteBatchMax: 1_000,
    multipartUploads: true,
  } as const;

  it('speak of what is certain only, and say which way', () => {
    const peers = [
      peer(2, { offsetMs: -620, errorMs: 100 }),
      peer(3, { offsetMs: 620, errorMs: 130 }),
      peer(4, undefined),
    ];
    const ahead = { ...store, clockOffsetMs: 1_200, clockErrorMs: 520 };
    const alarms = clockAlarms(peers, ahead, 500);
    expect(alarms.map(({ memberId, message }) => `${memberId ?? 'all'} ${message}`)).toEqual([
      "2 the clock of member 2 is 0.620 s (error up to 0.100 s) behind the leader's, and either may be wrong: check time synchronisation",
      "all the clock of the object store is 1.200 s (error up to 0.520 s) ahead of the leader's, and either may be wrong: check time synchronisation",
    ]);
    expect(clockAlarms([], { ...store, clockOffsetMs: undefined }, 500)).toEqual([]);
    expect(clockAlarms([], { ...store, clockOffsetMs: 900, clockErrorMs: 520 }, 500)).toEqual([]);
  });

  const time: TimeView = { leaderId: 1, ownOffsetMs: 0, committedAheadMs: 0, nowMs: Date.UTC(2026, 0, 1) };

  it('name the leader where its clock is the wrong one, and not the others', () => {
    const clock = { offsetMs: -7_200_000, errorMs: 100 };
    const alarms = clockAlarms([peer(2, clock), peer(3, clock)], undefined, 500, {
      ...time,
      ownOffsetMs: 7_200_000,
    });
    expect(alarms).toMatchObject([
      {
        memberId: 1,
        message: expect.stringContaining(
          "7200 s (error up to 0.100 s) ahead of the cluster's time",
        ) as string,
      },
    ]);
  });

  it('say how far committed time is ahead, and until when', () => {
    expect(timeAlarms(time, 500)).toEqual([]);
    expect(timeAlarms({ ...time, committedAheadMs: 499 }, 500)).toEqual([]);
    const [ahead] = timeAlarms({ ...time, committedAheadMs: 7_200_000 }, 500);
    expect(ahead?.kind).toBe('COMMITTED_TIME_AHEAD');
    expect(ahead?.message).toMatch(/7200 s ahead.*take longer until 2026-01-01T04:00:00.000Z/);
    expect(timeAlarms({ ...time, committedAheadMs: 2.5e14 }, 500)).toHaveLength(1);
    expect(timeAlarms({ ...time, ownOffsetMs: undefined }, 500)).toMatchObject([{ kind: 'TIME_UNKNOWN' }]);
  });
});

describe('a member that has just started', () => {
  function restarted(isCut: (from: number, to: number) => boolean) {
    const cluster = new Cluster({ 1: 0, 2: 0, 3: 0 });
    cluster.delayMs = (from, to) => (isCut(from, to) ? undefined : 1);
    cluster.run(2 * INTERVAL_MS);
    cluster.start(1, 0, 8);
    return (afterMs: number, until?: 'firstMinute') => {
      cluster.run(afterMs);
      return cluster.members.get(1)?.unlinkedMembers(until);
    };
  }

  it('is linked after a round trip with each', () => {
    const unlinked = restarted(() => false);
    expect([unlinked(0), unlinked(2 * INTERVAL_MS)]).toEqual([[2, 3], []]);
  });

  it.each([
    [1, 3],
    [3, 1],
  ])('stays unlinked, but is ready after a minute, while %i does not reach %i', (sender, receiver) => {
    const unlinked = restarted((from, to) => from === sender && to === receiver);
    expect([unlinked(59_000, 'firstMinute'), unlinked(2_000, 'firstMinute')]).toEqual([[3], []]);
    expect(unlinked(60_000)).toEqual([3]);
  });

  it('does not wait for a member that nobody hears', () => {
    expect(restarted((from, to) => from === 3 || to === 3)(2 * INTERVAL_MS)).toEqual([]);
  });
});
