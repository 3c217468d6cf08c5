/**
 * Streams that are ACTIVE in the catalog and that Parseable does not have: its own API has deleted them, or they were
 * never created there. Pure.
 *
 * - A stream is missing when, for `missingAfterMs`, no listing has contained it and every node has denied holding it
 *   each time that all were asked. A failed listing, a node that is not UP, or a node that holds the stream restarts
 *   that time.
 * - It remains missing, whatever fails meanwhile, until a node lists it or the catalog has no ACTIVE incarnation of it.
 * - Only names that need no encoding in a key are compared. A query node looks for other names below a prefix that
 *   is encoded twice, and never lists them.
 * - The deletion of an incarnation is followed once. An operator who undeletes it has decided.
 */
import { assertDefined } from '../../../shared/assert.js';
import { backoffMs, type BackoffOptions } from '../../../shared/backoff.js';
import type { Random } from '../../../shared/random.js';
import { HOUR_MS } from '../../../shared/time-units.js';
import { isListable } from '../node-answers.js';
import type { StreamKey } from '../stream-key.js';
import { isSameIncarnation, type Owner } from './owned-streams.js';

export interface MissingStreamsOptions {
  readonly missingAfterMs: number;
  readonly backoff: BackoffOptions;
}

export interface MissingStream extends StreamKey {
  readonly prefix: string;
  readonly incarnation: number;
  /** False: the helper has never seen it listed. */
  readonly wasListed: boolean;
}

/** As status shows it. */
export interface MissingStreamView extends StreamKey {
  readonly incarnation: number;
  readonly wasListed: boolean;
  /** Since when no listing has contained it, as far as this run knows. Wall clock. */
  readonly sinceTimeMs: number;
  /** Why it was not deleted in the catalog; '' = not tried yet. */
  readonly problem: string;
}

interface Absence {
  readonly stream: MissingStream;
  readonly sinceTimeMs: number;
  /** The first and the last answer of an uninterrupted series of absences. Monotonic. */
  absentSinceMs: number | undefined;
  absentUntilMs: number;
  askAtMs: number;
  isMissing: boolean;
  attempts: number;
  followAtMs: number;
  problem: string | undefined;
}

export interface Times {
  readonly nowMs: number;
  readonly wallMs: number;
}

/** The interval of questions about a stream that is already missing. Each costs a query node a listing. */
const ASK_MISSING_EVERY_MS = HOUR_MS;
/** Incarnations that were deleted in the catalog and may return by an undelete. */
const FOLLOWED_MAX = 10_000;

export class MissingStreams {
  readonly #options: MissingStreamsOptions;
  readonly #random: Random;
  /** By prefix. */
  readonly #absences = new Map<string, Absence>();
  readonly #followed = new Set<number>();

  constructor(options: MissingStreamsOptions, random: Random) {
    this.#options = options;
    this.#random = random;
  }

  static isCompared({ isActive, name }: Owner): boolean {
    return isActive && isListable(name);
  }

  /** A listing of the tenant contains this ACTIVE stream, or does not. */
  observed(owner: Owner, isListed: boolean, { nowMs, wallMs }: Times): void {
    const { tenant, name, prefix } = owner;
    const incarnation = assertDefined(owner.incarnation, 'an ACTIVE stream has no incarnation');
    if (isListed) {
      owner.wasListed = true;
      this.#absences.delete(prefix);
      return;
    }
    if (this.#absences.get(prefix)?.stream.incarnation === incarnation) return;
    this.#absences.set(prefix, {
      stream: { tenant, name, prefix, incarnation, wasListed: owner.wasListed },
      sinceTimeMs: wallMs,
      absentSinceMs: undefined,
      absentUntilMs: nowMs,
      askAtMs: nowMs,
      isMissing: false,
      attempts: 0,
      followAtMs: nowMs,
      problem: undefined,
    });
  }

  /** The tenant's streams could not be listed this time. */
  notListed(tenant: string): void {
    for (const absence of this.#absences.values())
      if (absence.stream.tenant === tenant) absence.absentSinceMs = undefined;
  }

  /** Removes streams that have no ACTIVE incarnation in the catalog any more. */
  prune(owner: (prefix: string) => Owner | undefined): void {
    for (const [prefix, { stream }] of this.#absences)
      if (!isSameIncarnation(owner(prefix), stream)) this.#absences.delete(prefix);
  }

  /** The number of ACTIVE streams that no listing contains, whether they count as missing or not. */
  get unlisted(): number {
    return this.#absences.size;
  }

  /** The streams to ask every node about. The longest waiting comes first. */
  toAsk(nowMs: number): readonly MissingStream[] {
    return [...this.#absences.values()]
      .filter(({ askAtMs }) => askAtMs <= nowMs)
      .toSorted((a, b) => a.askAtMs - b.askAtMs)
      .map(({ stream }) => stream);
  }

  /**
   * The answer of all nodes. `obstacle`: why it is not proved that no node holds the stream. Returns
   * whether the stream has just become missing.
   */
  answered(asked: MissingStream, obstacle: string | undefined, nowMs: number): boolean {
    const absence = this.#absenceOf(asked);
    if (absence === undefined) return false;
    const { missingAfterMs } = this.#options;
    absence.askAtMs = nowMs + (absence.isMissing ? ASK_MISSING_EVERY_MS : missingAfterMs / 4);
    if (obstacle !== undefined) {
      absence.absentSinceMs = undefined;
      absence.problem = obstacle;
      return false;
    }
    if (absence.absentSinceMs === undefined) absence.problem = undefined;
    absence.absentSinceMs ??= nowMs;
    absence.absentUntilMs = nowMs;
    const isNew = !absence.isMissing && nowMs - absence.absentSinceMs >= missingAfterMs;
    absence.isMissing ||= isNew;
    return isNew;
  }

  /** The streams to delete in the catalog now. The nodes must be asked once more right before each deletion. */
  toFollow(nowMs: number): readonly MissingStream[] {
    return [...this.#absences.values()]
      .filter(({ isMissing, followAtMs, stream }) => {
        return isMissing && followAtMs <= nowMs && !this.#followed.has(stream.incarnation);
      })
      .toSorted((a, b) => a.followAtMs - b.followAtMs)
      .map(({ stream }) => stream);
  }

  followed({ prefix, incarnation }: MissingStream): void {
    this.#absences.delete(prefix);
    this.#followed.add(incarnation);
    for (const oldest of this.#followed) {
      if (this.#followed.size <= FOLLOWED_MAX) break;
      this.#followed.delete(oldest);
    }
  }

  /** Returns whether the problem is new. */
  notFollowed(stream: MissingStream, problem: string | undefined, nowMs: number): boolean {
    const absence = this.#absenceOf(stream);
    if (absence === undefined) return false;
    absence.attempts += 1;
    absence.followAtMs = nowMs + backoffMs(this.#options.backoff, absence.attempts, this.#random);
    const isNew = absence.problem !== problem;
    absence.problem = problem;
    return isNew;
  }

  view(owner: (prefix: string) => Owner | undefined): readonly MissingStreamView[] {
    return [...this.#absences.values()]
      .filter(({ isMissing, stream }) => isMissing && isSameIncarnation(owner(stream.prefix), stream))
      .map(({ stream: { tenant, name, incarnation, wasListed }, sinceTimeMs, problem }) => {
        const isUndeleted = this.#followed.has(incarnation);
        const why = isUndeleted ? 'it was deleted in the catalog once, and undeleted' : problem;
        return { tenant, name, incarnation, wasListed, sinceTimeMs, problem: why ?? '' };
      });
  }

  #absenceOf({ prefix, incarnation }: MissingStream): Absence | undefined {
    const absence = this.#absences.get(prefix);
    return absence?.stream.incarnation === incarnation ? absence : undefined;
  }
}
