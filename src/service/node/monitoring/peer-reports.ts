/**
 * Finds out which members receive messages from each other, and how far their clocks are apart. About once per election
 * timeout, every member sends a report to every other one. It contains the time since the last message from each member and
 * the measurements of their clocks. The leader combines the reports into a matrix. A node without a leader still shows its
 * own row. Link states are only for status displays and readiness. The cluster's time is computed from the clock measurements
 * (`service/node/time/cluster-clock.ts`, C3). A report also has the feature level that its sender accepts (`feature-levels.ts`),
 * the sender's alarms about itself (`own-alarms.ts`), and its settings (`member-agreement.ts`).
 *
 * Clocks are measured as in NTP. A report carries the number of the latest report from its receiver, and how long the
 * sender held that one. The receiver knows when it sent that report, and therefore the round trip:
 *
 *   here   sent(n) ------.                       .------> now        round trip = now - sent(n) - held
 *   there                 `--> got(n) .. held ..'  wall             wall - now is the offset, less the way back
 *
 * The way back took between zero and the whole round trip. Half of the round trip is the estimate, and also its largest
 * error. The measurement with the smallest error among the latest few counts.
 *
 * A member that has just started measures the others within a round trip: a member that is heard for the first time gets
 * a report at once, and so does one that reports no measurement of this node yet.
 *
 * Bounds: one row for each member in force, one entry for each row and member, a few departures and measurements.
 */
import { GRACE_PERIOD_MS_MAX, TIME_MS_MAX } from '../../catalog/limits.js';
import type { LogIndex, MemberId } from '../../raft/types.js';
import { keepNewest } from '../../../shared/bounded-map.js';
import { HEARD_MAX } from '../../transport/wire/raft-report-codec.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import { CLOCK_SET_MS, type ClockReadings } from '../time/cluster-clock.js';
import type { LinkView } from '../api/cluster-api.js';
import type { ClockMeasurement, PeerItem, PeerReport, ReportedAlarm } from '../../transport/transport.js';
import type { MemberAgreement } from './member-agreement.js';

/** Report intervals without a message after which a member counts as silent. One or two lost reports do not suffice. */
const SILENT_AFTER_INTERVALS = 3;
/** Reports with a remembered time of departure. An answer to an older report measures nothing. */
const DEPARTURES_MAX = 8;
/** The best of this many latest measurements counts. More would show a clock that has been corrected since. */
const MEASUREMENTS_MAX = 8;
/** Measurements with a larger error do not count for the time. Consensus needs far better links anyway. */
const TIME_ERROR_MS_MAX = 500;
/** A link that is still missing this long after the start is broken, and has an alarm. */
const LINKING_MS_MAX = 60_000;

export interface PeerReportsDeps {
  readonly memberId: MemberId;
  /** Distinguishes this process's sequence numbers from those of an earlier one. */
  readonly processEpoch: number;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly tickMs: number;
  /** Ticks between two reports. */
  readonly reportTicks: number;
  /** An offset that is certainly larger is logged and raises an alarm. */
  readonly clockOffsetAlarmMs: number;
  /** The members in force, including this node. */
  readonly members: () => readonly MemberId[];
  /** The highest feature level that this member accepts. */
  readonly featureLevel: () => number;
  readonly logWriteMs: () => number;
  readonly appliedIndex: () => LogIndex;
  readonly httpAddress?: string | undefined;
  readonly defaultGracePeriodMs?: number | undefined;
  readonly storeProblem?: (() => string | undefined) | undefined;
  readonly agreement: Pick<MemberAgreement, 'receive' | 'reportFor'>;
  readonly alarms: () => readonly ReportedAlarm[];
  readonly send: (to: MemberId, item: PeerItem) => void;
  /** A clock was measured: the time may be known now. */
  readonly measured?: () => void;
  /** A report has shown a younger process than the one before. */
  readonly restarted?: (member: MemberId) => void;
}

interface Measurement extends ClockMeasurement {
  /** The member's wall clock minus our monotonic clock. It stays correct when our own wall clock is set. */
  readonly aheadMs: number;
}

interface Peer {
  /** Monotonic, as all times here except the measured clocks. */
  heardAtMs: number;
  /** Start of the present period without a silence. */
  heardSinceMs: number;
  /** When a report last showed another applied index. */
  appliedAtMs: number;
  /** Its last report, and when it arrived. */
  report: { readonly report: PeerReport; readonly atMs: number } | undefined;
  measurements: Measurement[];
  /** It has answered a report of this process, so both directions have worked. */
  wasLinked: boolean;
  isFar: boolean;
  /** It already got one extra report since the last regular one. More could become a storm. */
  isAnswered: boolean;
}

export class PeerReports implements ClockReadings {
  readonly #deps: PeerReportsDeps;
  readonly #peers = new Map<MemberId, Peer>();
  readonly #departures = new Map<number, number>();
  readonly #startedMs: number;
  /** The members that were unlinked when the first minute ended. One that starts later answers for its own links. */
  #brokenLinks: readonly MemberId[] | undefined;
  #sequence: number;
  #ticks = 0;

  constructor(deps: PeerReportsDeps) {
    this.#deps = deps;
    this.#startedMs = deps.clock.monotonicMs();
    this.#sequence = (deps.processEpoch % 2 ** 40) * 256;
  }

  /** A message of any kind came from the member. */
  heardFrom(member: MemberId): void {
    const peer = this.#peers.get(member);
    if (peer === undefined) {
      if (this.#deps.members().includes(member)) {
        this.#add(member);
        this.#send(member);
      }
      return;
    }
    const nowMs = this.#deps.clock.monotonicMs();
    if (nowMs - peer.heardAtMs > this.#silentAfterMs) peer.heardSinceMs = nowMs;
    peer.heardAtMs = nowMs;
  }

  /**
   * True if this node has heard from the member for so long that a silent link between it and another member means a broken
   * network. Shortly after a restart or a stopped process, reports still show the earlier silence.
   */
  hasSettled(member: MemberId): boolean {
    const peer = this.#peers.get(member);
    return peer !== undefined && peer.heardAtMs - peer.heardSinceMs > this.#reportedSilenceMs;
  }

  /** How long the member has been heard without applying an entry. Undefined: it has never been heard. */
  standstillMsOf(member: MemberId): number | undefined {
    const peer = this.#peers.get(member);
    return peer && this.#deps.clock.monotonicMs() - Math.max(peer.appliedAtMs, peer.heardSinceMs);
  }

  receive(from: MemberId, report: PeerReport): void {
    const peer = this.#peers.get(from);
    if (peer === undefined) return;
    const nowMs = this.#deps.clock.monotonicMs();
    // A duplicate contains no new information.
    if (report.sequence === peer.report?.report.sequence) return;
    if (report.appliedIndex !== peer.report?.report.appliedIndex) peer.appliedAtMs = nowMs;
    if ((report.runningMs ?? Infinity) < (peer.report?.report.runningMs ?? 0)) this.#deps.restarted?.(from);
    peer.report = { report, atMs: nowMs };
    this.#deps.agreement.receive(from, report);
    this.#measure(from, peer, report, nowMs);
    const knowsUs = report.heard.some(
      ({ member, clock }) => member === this.#deps.memberId && clock !== undefined,
    );
    if (knowsUs || peer.isAnswered) return;
    peer.isAnswered = true;
    this.#send(from);
  }

  tick(): void {
    if (this.#ticks++ % this.#deps.reportTicks !== 0) return;
    const { members, memberId } = this.#deps;
    const others = members().filter((id) => id !== memberId);
    for (const id of this.#peers.keys()) if (!others.includes(id)) this.#peers.delete(id);
    if (this.#deps.clock.monotonicMs() - this.#startedMs >= LINKING_MS_MAX)
      this.#brokenLinks ??= this.unlinkedMembers();
    this.#sendAll(others);
  }

  /** The member's clock as measured by this node. Undefined: not measured yet. */
  clockOf(member: MemberId): ClockMeasurement | undefined {
    const best = this.#bestOf(member);
    return best === undefined ? undefined : { offsetMs: best.offsetMs, errorMs: best.errorMs };
  }

  /** Relative to our wall clock as it is now, so that an alarm does not blame an absent member for an error that our own clock had. */
  currentClockOf(member: MemberId): ClockMeasurement | undefined {
    const best = this.#bestOf(member);
    if (best === undefined || !this.#isOffsetCurrent(member)) return undefined;
    return { offsetMs: this.#offsetNowMs(best), errorMs: best.errorMs };
  }

  /** Measured by this node, or by another member when this node has not heard the member since it started. */
  aheadOfMonotonicMs(member: MemberId): number | undefined {
    const own = this.#bestOf(member);
    if (own !== undefined && own.errorMs <= TIME_ERROR_MS_MAX) return own.aheadMs;
    for (const [witness, { report }] of this.#peers) {
      const received = report?.report.heard.find((heard) => heard.member === member)?.clock;
      const measured = this.#bestOf(witness);
      if (report === undefined || received === undefined || measured === undefined) continue;
      // The error of the reporter's clock cancels out only if the clock was not set between our measurement and its report.
      const movedMs = Math.abs(report.report.wallMs - report.atMs - measured.aheadMs);
      if (movedMs > CLOCK_SET_MS + 2 * measured.errorMs) continue;
      if (received.errorMs + measured.errorMs <= TIME_ERROR_MS_MAX)
        return measured.aheadMs + received.offsetMs;
    }
    return undefined;
  }

  measureAgain(): void {
    for (const peer of this.#peers.values()) {
      peer.measurements = [];
    }
    // Answers that were in flight meanwhile measure nothing either.
    this.#departures.clear();
    this.#sendAll([...this.#peers.keys()]);
  }

  /** How long the member's log writes take. Undefined: it is silent, or has not reported a duration. */
  logWriteMsOf(member: MemberId): number | undefined {
    return this.#recentReportOf(member)?.logWriteMs;
  }

  /** The member's alarms about itself. Undefined: it is silent, or has not reported them. */
  alarmsOf(member: MemberId): readonly ReportedAlarm[] | undefined {
    return this.#recentReportOf(member)?.alarms;
  }

  #recentReportOf(member: MemberId): PeerReport | undefined {
    const received = this.#peers.get(member)?.report;
    const sinceMs = this.#deps.clock.monotonicMs() - this.#silentAfterMs;
    return received !== undefined && received.atMs >= sinceMs ? received.report : undefined;
  }

  /** From the member's latest report. Undefined: it has not reported the index. */
  appliedIndexOf(member: MemberId): LogIndex | undefined {
    const { memberId, appliedIndex } = this.#deps;
    return member === memberId ? appliedIndex() : this.#peers.get(member)?.report?.report.appliedIndex;
  }

  /** Of this node, and of the members that have reported one. */
  httpAddresses(): ReadonlyMap<MemberId, string> {
    const { memberId, httpAddress, members } = this.#deps;
    return new Map(
      members().flatMap((id) => {
        const address = id === memberId ? httpAddress : this.#peers.get(id)?.report?.report.httpAddress;
        return address === undefined ? [] : [[id, address] as const];
      }),
    );
  }

  /** Why other members cannot read from the object store. A silent member has another alarm. */
  storeProblems(): ReadonlyMap<MemberId, string> {
    const problems = new Map<MemberId, string>();
    for (const id of this.#peers.keys()) {
      const problem = this.#recentReportOf(id)?.storeProblem;
      if (problem !== undefined) problems.set(id, problem);
    }
    return problems;
  }

  /** No report of the member has come lately, although this node has run for long enough to get one. */
  isSilent(member: MemberId): boolean {
    const sinceMs = this.#peers.get(member)?.report?.atMs ?? this.#startedMs;
    return this.#deps.clock.monotonicMs() - sinceMs > this.#silentAfterMs;
  }

  /** The next tick sends reports, because the others wait for their content. */
  reportSoon(): void {
    this.#ticks = 0;
  }

  /** The longest default grace period that another member has reported, even one that is silent now. */
  get longestDefaultGraceMs(): number {
    let longestMs = 0;
    for (const { report } of this.#peers.values())
      longestMs = Math.max(longestMs, report?.report.defaultGracePeriodMs ?? 0);
    return Math.min(longestMs, GRACE_PERIOD_MS_MAX);
  }

  /** The lowest feature level that any member accepts. A silent member is at level 0: it may run another version next. */
  get lowestCurrentLevel(): number {
    return Math.min(...this.#deps.members().map((id) => this.#levelOf(id, this.#silentAfterMs)));
  }

  /** The members that do not accept this feature level now, or are silent. */
  membersBelow(level: number): readonly MemberId[] {
    return this.#deps.members().filter((id) => this.#levelOf(id, this.#silentAfterMs) < level);
  }

  #levelOf(id: MemberId, ageMaxMs: number): number {
    const { memberId, clock, featureLevel } = this.#deps;
    if (id === memberId) return featureLevel();
    const received = this.#peers.get(id)?.report;
    return received !== undefined && clock.monotonicMs() - received.atMs <= ageMaxMs
      ? (received.report.featureLevel ?? 0)
      : 0;
  }

  /** See `ClusterApi.unlinkedMembers`. A member runs if anybody hears it, and may run until the first report says otherwise. */
  unlinkedMembers(until?: 'firstMinute'): readonly MemberId[] {
    const broken = this.#brokenLinks;
    if (broken !== undefined && until === 'firstMinute') return [];
    const hasReport = [...this.#peers.values()].some(({ report }) => report !== undefined);
    const heard = new Set(this.links().flatMap(({ to, state }) => (state === 'heard' ? to : [])));
    return this.ownLinks()
      .filter(({ to, state }) => heard.has(to) || (state === 'unknown' && !hasReport))
      .filter(({ to }) => broken?.includes(to) ?? true)
      .flatMap(({ to }) => (this.#peers.get(to)?.wasLinked === true ? [] : to));
  }

  /** This node's own row. */
  ownLinks(): readonly LinkView[] {
    const { memberId, members, clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    return members()
      .filter((id) => id !== memberId)
      .map((to) => {
        const heardAtMs = this.#peers.get(to)?.heardAtMs;
        if (heardAtMs === undefined && nowMs - this.#startedMs <= this.#silentAfterMs)
          return unknownLink(memberId, to);
        return this.#link(
          memberId,
          to,
          heardAtMs === undefined ? undefined : nowMs - heardAtMs,
          this.clockOf(to),
        );
      });
  }

  /** All rows: this node's own, and those that the others reported. */
  links(): readonly LinkView[] {
    const { memberId, members, clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    const all = members();
    const rows = [...this.ownLinks()];
    for (const from of all) {
      if (from === memberId) continue;
      const received = this.#peers.get(from)?.report;
      const isStale = received === undefined || nowMs - received.atMs > this.#silentAfterMs;
      const runningMs = (received?.report.runningMs ?? Infinity) + nowMs - (received?.atMs ?? nowMs);
      for (const to of all) {
        if (to === from) continue;
        const heard = received?.report.heard.find(({ member }) => member === to);
        const isTooEarly = heard === undefined && runningMs <= this.#reportedSilenceMs;
        if (isStale || isTooEarly) rows.push(unknownLink(from, to));
        else rows.push(this.#link(from, to, heard && heard.agoMs + nowMs - received.atMs, heard?.clock));
      }
    }
    return rows;
  }

  get #silentAfterMs(): number {
    const { tickMs, reportTicks } = this.#deps;
    return SILENT_AFTER_INTERVALS * reportTicks * tickMs;
  }

  /** A report ages before the next one comes: a link may seem silent for one interval longer than it is. */
  get #reportedSilenceMs(): number {
    return 2 * this.#silentAfterMs;
  }

  #link(
    from: MemberId,
    to: MemberId,
    lastHeardMs: number | undefined,
    clock: ClockMeasurement | undefined,
  ): LinkView {
    const limitMs = from === this.#deps.memberId ? this.#silentAfterMs : this.#reportedSilenceMs;
    const state = lastHeardMs !== undefined && lastHeardMs <= limitMs ? 'heard' : 'silent';
    return { from, to, state, lastHeardMs, clock };
  }

  #add(member: MemberId): void {
    const heardAtMs = this.#deps.clock.monotonicMs();
    this.#peers.set(member, {
      heardAtMs,
      heardSinceMs: heardAtMs,
      appliedAtMs: heardAtMs,
      report: undefined,
      measurements: [],
      wasLinked: false,
      isFar: false,
      isAnswered: false,
    });
  }

  #bestOf(member: MemberId): Measurement | undefined {
    let best: Measurement | undefined;
    for (const measured of this.#peers.get(member)?.measurements ?? []) {
      if (best === undefined || measured.errorMs <= best.errorMs) best = measured;
    }
    return best;
  }

  /**
   * False if our own wall clock was set since the member was measured. A receiver would add the old offset to our new time. One wrong
   * clock would then count as two, and decide the median.
   */
  #isOffsetCurrent(member: MemberId): boolean {
    const best = this.#bestOf(member);
    return best !== undefined && Math.abs(this.#offsetNowMs(best) - best.offsetMs) <= CLOCK_SET_MS;
  }

  #offsetNowMs({ aheadMs }: Measurement): number {
    const { clock } = this.#deps;
    return aheadMs + clock.monotonicMs() - clock.wallMs();
  }

  #sendAll(members: readonly MemberId[]): void {
    for (const id of members) {
      const peer = this.#peers.get(id);
      if (peer !== undefined) peer.isAnswered = false;
      this.#send(id);
    }
  }

  #send(to: MemberId): void {
    const { clock, send, httpAddress } = this.#deps;
    const nowMs = clock.monotonicMs();
    const sequence = ++this.#sequence;
    this.#departures.set(sequence, nowMs);
    keepNewest(this.#departures, DEPARTURES_MAX * Math.max(1, this.#deps.members().length - 1));
    const received = this.#peers.get(to)?.report;
    const heard = [...this.#peers].slice(0, HEARD_MAX).map(([member, { heardAtMs }]) => {
      const measured = this.#isOffsetCurrent(member) ? this.clockOf(member) : undefined;
      return { member, agoMs: nowMs - heardAtMs, ...(measured === undefined ? {} : { clock: measured }) };
    });
    const storeProblem = this.#deps.storeProblem?.();
    const report: PeerReport = {
      sequence,
      wallMs: Math.round(clock.wallMs()),
      echo: received?.report.sequence,
      echoHeldMs: received === undefined ? 0 : nowMs - received.atMs,
      heard,
      runningMs: nowMs - this.#startedMs,
      featureLevel: this.#deps.featureLevel(),
      logWriteMs: this.#deps.logWriteMs(),
      appliedIndex: this.#deps.appliedIndex(),
      alarms: this.#deps.alarms(),
      ...(httpAddress === undefined ? {} : { httpAddress }),
      ...(storeProblem === undefined ? {} : { storeProblem }),
      ...this.#deps.agreement.reportFor(to),
      ...(this.#deps.defaultGracePeriodMs === undefined
        ? {}
        : { defaultGracePeriodMs: this.#deps.defaultGracePeriodMs }),
    };
    send(to, { kind: 'report', report });
  }

  #measure(from: MemberId, peer: Peer, report: PeerReport, nowMs: number): void {
    const sentMs = report.echo === undefined ? undefined : this.#departures.get(report.echo);
    if (sentMs === undefined) return;
    peer.wasLinked = true;
    const roundTripMs = nowMs - sentMs - report.echoHeldMs;
    // Negative: an answer to a report of an earlier process, or from a machine with an inaccurate monotonic clock.
    if (roundTripMs < 0) return;
    const errorMs = roundTripMs / 2;
    // Bounded, because a message cannot carry an arbitrarily large offset.
    const theirsMs = Math.min(report.wallMs, TIME_MS_MAX) + errorMs;
    const aheadMs = theirsMs - nowMs;
    const offsetMs = theirsMs - this.#deps.clock.wallMs();
    // Older measurements are not valid for a clock that was set since.
    const isSame = (old: Measurement): boolean =>
      Math.abs(old.aheadMs - aheadMs) <= old.errorMs + errorMs + CLOCK_SET_MS;
    peer.measurements = [...peer.measurements.filter(isSame), { aheadMs, offsetMs, errorMs }].slice(
      -MEASUREMENTS_MAX,
    );
    this.#judge(from, peer);
    this.#deps.measured?.();
  }

  #judge(member: MemberId, peer: Peer): void {
    const best = this.clockOf(member);
    const { clockOffsetAlarmMs, logger } = this.#deps;
    const isFar = best !== undefined && Math.abs(best.offsetMs) - best.errorMs > clockOffsetAlarmMs;
    if (isFar && !peer.isFar)
      logger.warn(
        { event: 'clock.wrong', aboutMember: member, ...best },
        'the clock of a member is far from this one: check time synchronisation',
      );
    peer.isFar = isFar;
  }
}

function unknownLink(from: MemberId, to: MemberId): LinkView {
  return { from, to, state: 'unknown', lastHeardMs: undefined, clock: undefined };
}
