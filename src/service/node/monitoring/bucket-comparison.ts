/**
 * P9: finds out which members have the same bucket as this one. Addresses cannot show that, because one bucket may have many. The
 * marker cannot either, because a copy of the bucket has it too.
 *
 * Each member therefore writes a token to its bucket and names it in its reports, and the others look for it in theirs. A token counts
 * only for the processes that its writer knew before the write, so a member that restarts on a fresh copy finds none. Both directions
 * count, because a bucket may be full, or may be mirrored to the other one. Followers compare too, so a new leader knows the result.
 * A member without the cluster's marker can never purge. It takes no part, like one that cannot reach the store.
 *
 * Bounds: one entry for each member, and one request to the store at a time.
 */
import type { BucketTokens } from '../../purge/store/bucket-tokens.js';
import type { MemberId } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import { Duty } from '../../../shared/duty.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import type { Logger } from '../../../shared/logger.js';
import { MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';
import type { BucketReport, TokenFinding } from '../../transport/transport.js';
import type { BucketRelation } from './bucket-majority.js';

/** A mount or a host name can come to lead elsewhere. This is shorter than the age at which probes remove a token. */
const RENEW_MS = 5 * MINUTE_MS;
const WRITE_AGAIN_MS = 10 * SECOND_MS;
const RETRY_MS = 2 * SECOND_MS;
/** A cache between a member and the store may show a new object late. */
const MISSING_AFTER_MS = 10 * SECOND_MS;
/** If the whole store fails, the leader's own alarm comes first. */
const PROBLEM_AFTER_MS = 90 * SECOND_MS;

export interface BucketComparisonDeps {
  readonly processEpoch: number;
  readonly tokens: BucketTokens;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly members: () => readonly MemberId[];
  readonly isSilent: (member: MemberId) => boolean;
  /** {@link BucketComparison.reportFor} has changed. */
  readonly changed: () => void;
  readonly fatal: (error: unknown) => void;
}

/** One process of another member. All times are monotonic. */
interface Peer {
  readonly process: string;
  /** Its latest report that was meant for this process. */
  report?: BucketReport;
  /** What we have written for it. See {@link BucketReport.token}. */
  ownToken?: string;
  ownFinding?: TokenFinding;
  foundToken?: string;
  /** The first token that was absent. It is still sought, because a cache may hide each of its successors for a while too. */
  absent?: { readonly token: string; readonly sinceMs: number } | undefined;
  lookAtMs: number;
  /** Its previous process had another bucket. A restart alone does not disprove that. */
  wasOther?: boolean;
}

export class BucketComparison {
  readonly #deps: BucketComparisonDeps;
  readonly #process: string;
  readonly #peers = new Map<MemberId, Peer>();
  readonly #duty: Duty;
  #writes = 0;
  #refused: { readonly sinceMs: number; readonly cause: string } | undefined;
  #writeAtMs = Infinity;
  /** Infinity while a step runs. */
  #stepAtMs = -Infinity;

  constructor(deps: BucketComparisonDeps) {
    this.#deps = deps;
    this.#process = deps.processEpoch.toString(36);
    this.#duty = new Duty(deps.clock, PROBLEM_AFTER_MS);
  }

  /** Why this member cannot list its bucket, or cannot write to it although another member can. */
  get problem(): string | undefined {
    const { sinceMs = Infinity, cause } = this.#refused ?? {};
    const isLasting = this.#deps.clock.monotonicMs() - sinceMs >= PROBLEM_AFTER_MS;
    const isAlone =
      isLasting &&
      this.#heardPeers().some(({ report }) => report?.token !== undefined && report.token !== '');
    return this.#duty.problem ?? (isAlone ? cause : undefined);
  }

  relationTo(member: MemberId): BucketRelation {
    const peer = this.#peers.get(member);
    const findings = [peer?.ownFinding, peer?.report?.finding];
    if (findings.includes('missing')) return 'other';
    if (findings.includes(undefined) && peer?.wasOther === true) return 'other';
    if (peer?.ownFinding === undefined && peer?.absent !== undefined) return 'doubted';
    if (findings.includes(undefined)) return 'awaited';
    return findings.includes('found') ? 'same' : 'untestable';
  }

  reportFor(member: MemberId): BucketReport {
    const peer = this.#peers.get(member);
    return {
      process: this.#process,
      receiverProcess: peer?.process,
      token: peer?.ownToken,
      finding: peer?.ownFinding,
    };
  }

  receive(from: MemberId, report: BucketReport | undefined): void {
    if (report === undefined) {
      this.#peers.delete(from);
      return;
    }
    const known = this.#peers.get(from);
    const peer: Peer =
      known?.process === report.process ? known : { process: report.process, lookAtMs: -Infinity };
    if (peer !== known) peer.wasOther = this.relationTo(from) === 'other';
    this.#peers.set(from, peer);
    if (report.receiverProcess !== this.#process) return;
    // A write of our own shows whether the store is full, or refuses only that member.
    if (report.token === '' && peer.report?.token !== '') this.#writeAtMs = -Infinity;
    // A store that has become full does not undo what earlier tokens have shown.
    if (report.token === '') peer.ownFinding ??= 'unwritten';
    peer.report = report;
  }

  tick(): void {
    const { clock, members } = this.#deps;
    for (const id of this.#peers.keys()) if (!members().includes(id)) this.#peers.delete(id);
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#stepAtMs) return;
    const peers = this.#heardPeers();
    if (peers.some(({ ownToken }) => ownToken === undefined || nowMs >= this.#writeAtMs)) {
      void this.#step(() => this.#write());
      return;
    }
    for (const peer of peers) {
      const token = peer.report?.token ?? '';
      if (token === '' || token === peer.foundToken || nowMs < peer.lookAtMs) continue;
      void this.#step(() => this.#look(peer, token));
      return;
    }
    // A failed look for the token of a member that has since gone silent is not repeated, and must not become an alarm.
    if (peers.length > 0) this.#duty.reset();
  }

  #heardPeers(): readonly Peer[] {
    return [...this.#peers].flatMap(([id, peer]) => (this.#deps.isSilent(id) ? [] : peer));
  }

  async #step(work: () => Promise<void>): Promise<void> {
    const { clock, logger, fatal } = this.#deps;
    this.#stepAtMs = Infinity;
    try {
      await this.#duty.attempt(work);
      this.#stepAtMs = -Infinity;
    } catch (error) {
      if (isUnrecoverable(error)) {
        fatal(error);
        return;
      }
      logger.debug(
        { err: error },
        'could not compare the bucket with those of the other members, will retry',
      );
      this.#stepAtMs = clock.monotonicMs() + RETRY_MS;
    }
  }

  async #write(): Promise<void> {
    const { tokens, clock, changed } = this.#deps;
    const knownBefore = [...this.#peers.values()];
    const token = `${this.#process}-${++this.#writes}`;
    const { refusal, isRetained } = await tokens.write(token);
    const nowMs = clock.monotonicMs();
    for (const peer of knownBefore) peer.ownToken = refusal === undefined ? token : '';
    changed();
    if (refusal !== undefined) {
      this.#refused = { sinceMs: this.#refused?.sinceMs ?? nowMs, cause: refusal };
      this.#writeAtMs = nowMs + WRITE_AGAIN_MS;
      return;
    }
    this.#refused = undefined;
    // Tokens would pile up in a bucket that retains them.
    this.#writeAtMs = isRetained ? Infinity : nowMs + RENEW_MS;
  }

  async #look(peer: Peer, token: string): Promise<void> {
    const { tokens, clock, changed } = this.#deps;
    const first = peer.absent?.token ?? token;
    // An answer that comes late, as after a freeze, may still show the bucket as it was at this time.
    const askedMs = clock.monotonicMs();
    // The first one alone does not suffice, because it may have been removed since, as by a probe after a long outage.
    const isFound = (await tokens.has(token)) || (first !== token && (await tokens.has(first)));
    const nowMs = clock.monotonicMs();
    const before = peer.ownFinding;
    if (isFound) {
      peer.ownFinding = 'found';
      peer.foundToken = token;
      peer.absent = undefined;
    } else {
      // The store takes writes again, so the member can be tested and no longer counts as agreeing.
      if (before === 'unwritten') delete peer.ownFinding;
      const { sinceMs = nowMs } = peer.absent ?? {};
      const isMissing = askedMs - sinceMs >= MISSING_AFTER_MS;
      if (isMissing) peer.ownFinding = 'missing';
      peer.absent = isMissing ? undefined : { token: first, sinceMs };
      // The first retries come soon, because purges wait while a first token is absent.
      peer.lookAtMs = nowMs + (isMissing ? MISSING_AFTER_MS : Math.min(nowMs - sinceMs, RETRY_MS));
    }
    if (peer.ownFinding !== before) changed();
  }
}
