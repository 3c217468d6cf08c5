/**
 * What a gateway promises about events. It is judged by the catalog as of the revision that it has seen.
 *
 * - It forwards no event to a stream that it knows to be PURGING or fenced, whatever other incarnations the name has. Nor does it
 *   forward one to a DELETED stream while it cannot follow the catalog.
 * - It refuses no other event, unless it is strict and cannot follow the catalog, an operator has discarded the stream's new writes,
 *   or the catalog does not record the event. A fence that it knows ends without the catalog.
 * - It lets a client drop its events only after such a discard, and never from the point of no return on.
 * - A stream for which it has acknowledged an event, while it knew of the delete, passes its point of no return only after a discard (P14).
 * - No purge begins while an event to its prefix is in flight, if the gateway knew the state when the event began, or if the
 *   session that it had then is still open (P3).
 */
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { Refusal } from '../../../src/addons/parseable/gateway/refusal.js';
import type { Committed, CommittedLog } from '../committed-log.js';
import { Violation } from '../violation.js';
import { describe, type Request } from './oracle.js';

/** A gateway at the moment of a decision. */
export interface View {
  readonly revision: number;
  readonly isStateKnown: boolean;
  readonly isStrict: boolean;
  readonly nodeId: string;
}

interface Flight {
  readonly request: Request;
  readonly isChecked: boolean;
  /** Undefined: the gateway had no open session. */
  readonly session: number | undefined;
}

export interface EventOracleDeps {
  readonly committed: CommittedLog;
  readonly wallMs: () => number;
  readonly violated: (violation: Violation) => void;
}

/** The last message of a watch may carry a time that is this old. */
const OLD_TIME_MS = 10_000;

export class EventOracle {
  readonly #deps: EventOracleDeps;
  readonly #flights = new Set<Flight>();
  /** The node id of each open session, in the order of their opening. */
  readonly #sessions = new Map<number, string>();
  /** The revisions of the deletes that an acknowledged event has followed. */
  readonly #inUse = new Set<number | undefined>();
  /** The same for the deletes that have passed their point of no return without a discard. */
  readonly #unasked = new Set<number | undefined>();
  #entriesSeen = 0;

  constructor(deps: EventOracleDeps) {
    this.#deps = deps;
  }

  /** Called after every event. */
  look(): void {
    const { all } = this.#deps.committed;
    while (this.#entriesSeen < all.length) this.#follow(all[this.#entriesSeen++]!);
  }

  /** Returns the function to call when the node can no longer receive these events. */
  forwards(request: Request, view: View): () => void {
    const nowMs = this.#deps.wallMs();
    for (const { prefix, state, reusableAfterMs = 0 } of this.#incarnations(request, view)) {
      const isClosed = state === 'PURGED' ? nowMs < reusableAfterMs : isClosedIn(state, view);
      if (prefix === prefixOf(request) && isClosed)
        this.#violated(
          'a stream gets no events after its point of no return',
          `${describe(request)} is forwarded, although ${prefix} is ${state}`,
        );
    }
    const session = [...this.#sessions].findLast(([, nodeId]) => nodeId === view.nodeId)?.[0];
    const flight = { request, isChecked: view.isStrict || view.isStateKnown, session };
    this.#flights.add(flight);
    return () => this.#flights.delete(flight);
  }

  /** `view`: when the gateway forwarded the request. */
  acknowledges(request: Request, view: View): void {
    for (const stream of this.#incarnations(request, view)) {
      if (stream.prefix !== prefixOf(request) || stream.state !== 'DELETED') continue;
      this.#inUse.add(stream.tombstoneRevision);
      this.#judgeDecision(stream);
    }
  }

  #judgeDecision({ prefix, tombstoneRevision }: StreamRecord): void {
    if (this.#inUse.has(tombstoneRevision) && this.#unasked.has(tombstoneRevision))
      this.#violated('an acknowledged event needs a decision', `${prefix} is purged without a discard`);
  }

  refuses(request: Request, view: View, { reason, status }: Refusal): void {
    if (view.isStrict && !view.isStateKnown) return;
    const nowMs = this.#deps.wallMs();
    const mayDrop = this.#incarnations(request, view).some(
      ({ state, purge }) => state === 'DELETED' && purge.discardNewWrites,
    );
    if (status === 410 && !mayDrop)
      this.#violated('clients keep their events during a purge', `${describe(request)} gets 410`);
    // Without the catalog, the gateway counts a fence at half speed.
    const isJustified = this.#incarnations(request, view).some(
      ({ state, purge, purgeTimeMs = 0, reusableAfterMs = 0 }) =>
        state === 'PURGED'
          ? nowMs < 2 * reusableAfterMs - purgeTimeMs + 2 * OLD_TIME_MS
          : isClosedIn(state, view) || purge.discardNewWrites,
    );
    if (!isJustified)
      this.#violated(
        'events do not depend on the catalog',
        `${describe(request)} is refused with ${reason} at revision ${view.revision}`,
      );
  }

  #incarnations({ name, headers }: Request, { revision }: View): readonly StreamRecord[] {
    const seen = new Map<number, StreamRecord>();
    for (const { entry, after } of this.#deps.committed.all)
      if (entry.index <= revision && after?.name === name && after.tenant === (headers['x-p-tenant'] ?? ''))
        seen.set(after.incarnation, after);
    return [...seen.values()];
  }

  #follow({ command, before, after }: Committed): void {
    const session =
      command?.result.ok === true && command.result.changed ? command.result.session : undefined;
    if (session?.state === 'OPEN') this.#sessions.set(session.id, session.nodeId);
    else if (session !== undefined) this.#sessions.delete(session.id);
    if (before?.state === 'DELETED' && after?.state === 'PURGING' && !after.purge.discardNewWrites) {
      this.#unasked.add(after.tombstoneRevision);
      this.#judgeDecision(after);
    }
    if (after === undefined || before?.purge.phase !== 'DRAINING' || after.purge.phase === 'DRAINING') return;
    for (const { request, isChecked, session: id = Infinity } of this.#flights) {
      const isAwaited = isChecked || (this.#sessions.has(id) && id < (after.drainRevision ?? 0));
      if (isAwaited && request.name === after.name && prefixOf(request) === after.prefix)
        this.#violated(
          'a purge waits for forwarded events',
          `the purge of ${after.prefix} begins, although ${describe(request)} is in flight`,
        );
    }
  }

  #violated(invariant: string, what: string): void {
    this.#deps.violated(new Violation(invariant, what));
  }
}

function isClosedIn(state: StreamRecord['state'], { isStateKnown }: View): boolean {
  return state === 'PURGING' || (state === 'DELETED' && !isStateKnown);
}

/** For events, Parseable takes the tenant from the header. */
function prefixOf({ name, headers }: Request): string {
  const tenant = headers['x-p-tenant'];
  return `${tenant === undefined ? '' : `${tenant}/`}${name}/`;
}
