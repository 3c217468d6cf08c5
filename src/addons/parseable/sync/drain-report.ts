/**
 * What a session may report about the streams that drain on its node. The streams are kept in the order of
 * their drains. A report therefore costs one pass, and nothing while nothing has changed. Pure.
 */
import { countUpTo } from '../../../shared/sorted.js';
import type { NamedStream, Report } from '../session-keeper.js';
import type { Tombstone } from '../catalog-step.js';

/** Streams named in one report. The protocol sets this limit. */
export const NAMED_MAX = 1_000;

export interface DrainingStream {
  readonly tombstone: Tombstone;
  /** The node has held the stream again after it had forgotten it. */
  readonly isTakenUp: boolean;
  /** When that last happened because of a client, and not of a restart; undefined: never. */
  readonly clientSeenTimeMs: number | undefined;
  /** Why the last request about the stream failed; undefined: it did not fail. */
  readonly problem: string | undefined;
}

export class DrainReport {
  /** In the order of their drains. */
  readonly #streams: DrainingStream[] = [];
  #cached:
    | {
        readonly viewRevision: number;
        readonly reportedRevision: number;
        readonly report: Report | undefined;
      }
    | undefined;

  add(stream: DrainingStream): void {
    this.#streams.splice(this.#firstAt(stream.tombstone.drainRevision + 1), 0, stream);
    this.#cached = undefined;
  }

  remove(stream: DrainingStream): void {
    const at = this.#streams.indexOf(stream, this.#firstAt(stream.tombstone.drainRevision));
    if (at < 0) return;
    this.#streams.splice(at, 1);
    this.#cached = undefined;
  }

  /** Call this when a stream in the report, or the list of those that did not fit, has changed. */
  changed(): void {
    this.#cached = undefined;
  }

  /**
   * `viewRevision`: the catalog has been seen up to here. `reportedRevision`: was reported before and cannot be taken
   * back. Undefined: more streams at or below `reportedRevision` would have to be named than one report can hold. The
   * last report then remains valid.
   */
  at(viewRevision: number, reportedRevision: number): Report | undefined {
    const { viewRevision: view, reportedRevision: reported } = this.#cached ?? {};
    if (view !== viewRevision || reported !== reportedRevision) this.#cached = undefined;
    this.#cached ??= { viewRevision, reportedRevision, report: this.#make(viewRevision, reportedRevision) };
    return this.#cached.report;
  }

  #make(viewRevision: number, reportedRevision: number): Report | undefined {
    let drainedRevision = viewRevision;
    const takenUp: NamedStream[] = [];
    // The streams that must be named have the earliest drains. The others are named while there is room.
    for (const { tombstone, isTakenUp, clientSeenTimeMs, problem } of this.#streams) {
      const { incarnation, drainRevision } = tombstone;
      const mustBeNamed = drainRevision <= reportedRevision;
      const hasRoom = takenUp.length < NAMED_MAX;
      if (mustBeNamed && !hasRoom) return undefined;
      if (hasRoom && (mustBeNamed || isTakenUp || problem !== undefined)) {
        takenUp.push({ incarnation, lastSeenTimeMs: clientSeenTimeMs, problem });
      } else drainedRevision = Math.min(drainedRevision, drainRevision - 1);
    }
    return { drainedRevision, takenUp };
  }

  /** The index of the first stream with this drain or a later one. */
  #firstAt(drainRevision: number): number {
    return countUpTo(this.#streams, ({ tombstone }) => tombstone.drainRevision < drainRevision);
  }
}
