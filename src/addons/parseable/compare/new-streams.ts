/**
 * Names that a node lists and that have no owner in the catalog: streams that Parseable has created itself. Pure.
 *
 * - A name counts as new after two successive listings of its tenant. A stream that Parseable is deleting, or that
 *   is being created through the catalog, appears in one of them at most.
 * - A refusal is shown, and the adoption is tried again later, as long as the name is listed. Nothing is ever
 *   forced.
 * - At most `namesMax` names are remembered. The others follow when there is room, because they remain listed.
 */
import { isInternalStream } from '../../../service/bucket-layout/parseable/internal-streams.js';
import { prefixOfParseableStream } from '../../../service/bucket-layout/parseable/prefix.js';
import { backoffMs, type BackoffOptions } from '../../../shared/backoff.js';
import type { Random } from '../../../shared/random.js';
import type { StreamKey } from '../stream-key.js';
import type { Times } from './missing-streams.js';

export interface NewStreamsOptions {
  readonly backoff: BackoffOptions;
  readonly namesMax: number;
}

export interface NewStream extends StreamKey {
  readonly prefix: string;
}

/** As status shows it. */
export interface NewStreamView extends StreamKey {
  /** Wall clock. */
  readonly sinceTimeMs: number;
  /** Why it is not adopted; '' = not tried yet. */
  readonly problem: string;
}

interface Candidate {
  readonly stream: NewStream;
  readonly sinceTimeMs: number;
  listings: number;
  attempts: number;
  /** Monotonic. */
  atMs: number;
  problem: string | undefined;
  wasShadowed?: boolean;
}

const LISTINGS_MIN = 2;

export class NewStreams {
  readonly #options: NewStreamsOptions;
  readonly #random: Random;
  /** By prefix. */
  readonly #candidates = new Map<string, Candidate>();

  constructor(options: NewStreamsOptions, random: Random) {
    this.#options = options;
    this.#random = random;
  }

  /** The names that one node lists for a tenant. `isOwned`: whether the catalog has an owner for a prefix. */
  listed(
    tenant: string,
    names: Iterable<string>,
    isOwned: (prefix: string) => boolean,
    { nowMs, wallMs }: Times,
  ): void {
    const seen = new Set<string>();
    for (const name of names) {
      const prefix = prefixOfParseableStream(tenant, name);
      if (isInternalStream(name) || isOwned(prefix)) continue;
      seen.add(prefix);
      const known = this.#candidates.get(prefix);
      if (known !== undefined) known.listings += 1;
      else if (this.#candidates.size < this.#options.namesMax) {
        const stream = { tenant, name, prefix };
        const fresh = { listings: 1, attempts: 0, atMs: nowMs, problem: undefined };
        this.#candidates.set(prefix, { stream, sinceTimeMs: wallMs, ...fresh });
      }
    }
    for (const [prefix, { stream }] of this.#candidates)
      if (stream.tenant === tenant && !seen.has(prefix)) this.#candidates.delete(prefix);
  }

  /** The streams to adopt now. The longest waiting comes first. */
  due(nowMs: number): readonly NewStream[] {
    return this.#counted()
      .filter(({ atMs }) => atMs <= nowMs)
      .map(({ stream }) => stream);
  }

  adopted({ prefix }: NewStream): void {
    this.#candidates.delete(prefix);
  }

  /** `problem`: the reason, for people. Returns whether it is new. `isShadowed`: see `Adoption`. */
  refused({ prefix }: NewStream, problem: string | undefined, nowMs: number, isShadowed = false): boolean {
    const candidate = this.#candidates.get(prefix);
    if (candidate === undefined) return false;
    candidate.wasShadowed ||= isShadowed;
    // Its alarm lasts until the adoption, so the wait does not grow.
    candidate.attempts = candidate.wasShadowed ? 1 : candidate.attempts + 1;
    candidate.atMs = nowMs + backoffMs(this.#options.backoff, candidate.attempts, this.#random);
    const isNew = candidate.problem !== problem;
    candidate.problem = problem;
    return isNew;
  }

  /** The problem of the first stream whose name has led to another prefix in the catalog. */
  shadowProblem(isOwned: (prefix: string) => boolean): string | undefined {
    const found = this.#counted().find(
      ({ wasShadowed, stream }) => wasShadowed === true && !isOwned(stream.prefix),
    );
    return found && `Parseable's data below '${found.stream.prefix}' is not in the catalog: ${found.problem}`;
  }

  /** The watch may have shown an owner since the last listing. */
  view(isOwned: (prefix: string) => boolean): readonly NewStreamView[] {
    return this.#counted()
      .filter(({ stream }) => !isOwned(stream.prefix))
      .map(({ stream: { tenant, name }, sinceTimeMs, problem }) => ({
        tenant,
        name,
        sinceTimeMs,
        problem: problem ?? '',
      }));
  }

  #counted(): readonly Candidate[] {
    return [...this.#candidates.values()].filter(({ listings }) => listings >= LISTINGS_MIN);
  }
}
