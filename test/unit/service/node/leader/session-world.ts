/** The session service of one leader over a real catalog, on a clock that the test moves. */
import { readSession, readStreamByIncarnation } from '../../../../../src/service/catalog/queries.js';
import type { Command, StreamRecord } from '../../../../../src/service/catalog/types.js';
import type { SessionReport } from '../../../../../src/service/node/api/session-api.js';
import { SessionService } from '../../../../../src/service/node/leader/session-service.js';
import { watchParseable } from '../../../../../src/service/node/parseable/parseable-watch.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { create, markDeleted, openSession, TestCatalog } from '../../catalog/support/memory-catalog.js';

export const TTL_MS = 30_000;
export const DEADLINE_MS = 60_000;

export function report(
  sessionId: number,
  drainedRevision: number,
  fields: Partial<SessionReport> = {},
): SessionReport {
  return { sessionId, drainedRevision, takenUp: [], renewOnly: false, ...fields };
}

/** Leaders come and go; the catalog and the time are one. */
export class World {
  readonly clock = new VirtualClock();
  readonly catalog = new TestCatalog();
  readonly freed: string[] = [];
  readonly proposed: Command[] = [];
  rounds = 0;
  confirmFails: SextonError | undefined;
  proposalsFail: SextonError | undefined;
  /** Entries that are committed and not applied here. */
  unapplied = 0;
  #tenure: AbortController | undefined;
  #running: Promise<void> = Promise.resolve();
  service!: SessionService;

  apply(command: Command): void {
    this.catalog.nowMs = this.clock.wallMs();
    const result = this.catalog.apply(command);
    if (!result.ok) throw new Error(result.refusal.message);
    const { session, stream, changed } = result;
    this.service?.applied(this.catalog.index, changed && session !== undefined ? [session.id] : []);
    if (changed && session === undefined) this.service?.streamsChanged([stream]);
  }

  open(fields: Parameters<typeof openSession>[1] = {}, nodeId = 'node'): number {
    this.apply(openSession(nodeId, { ttlMs: TTL_MS, uploadDeadlineMs: DEADLINE_MS, ...fields }));
    return this.catalog.index;
  }

  /** A stream whose purge is due. */
  deleted(name: string): StreamRecord {
    this.apply(create(name));
    const incarnation = this.catalog.index;
    this.apply(markDeleted(name));
    return this.#stream(incarnation);
  }

  /** A stream that is deleted at once, and drains. */
  draining(name: string): StreamRecord {
    const { incarnation } = this.deleted(name);
    this.apply({ kind: 'beginDrain', incarnation });
    return this.#stream(incarnation);
  }

  /** Asks as the purger does. */
  mayProceed(stream: StreamRecord): boolean {
    return !this.service.noteWait(stream);
  }

  #stream(incarnation: number): StreamRecord {
    const stream = readStreamByIncarnation(this.catalog.store, incarnation);
    if (stream === undefined) throw new Error('no stream');
    return stream;
  }

  async lead(): Promise<void> {
    await this.depose();
    const tenure = new AbortController();
    this.#tenure = tenure;
    this.service = new SessionService({
      storage: {
        catalog: this.catalog.store,
        iterateCatalog: ({ gte, lt }) => {
          const entries = this.catalog.store.range({ gte, lt });
          return (async function* () {
            await Promise.resolve();
            yield* entries;
          })();
        },
      },
      clock: this.clock,
      logger: silentLogger,
      commitIndex: () => this.catalog.index + this.unapplied,
      propose: async (command) => {
        if (this.proposalsFail !== undefined) throw this.proposalsFail;
        await Promise.resolve();
        this.proposed.push(command);
        this.catalog.nowMs = this.clock.wallMs();
        const result = this.catalog.apply(command);
        if (result.ok && result.session !== undefined)
          this.service.applied(this.catalog.index, [result.session.id]);
        return result;
      },
      confirm: async () => {
        this.rounds++;
        await Promise.resolve();
        if (this.confirmFails !== undefined) throw this.confirmFails;
      },
      watchNodes: watchParseable(),
      freed: (streams) => this.freed.push(...streams.map((stream) => stream?.name ?? '(any)')),
      signal: tenure.signal,
    });
    await this.service.load(() => this.catalog.index);
    this.#running = this.service.run();
  }

  async depose(): Promise<void> {
    this.#tenure?.abort(new SextonError('NOT_LEADER', 'deposed'));
    await this.#running;
  }

  async keepAlive(
    sessionId: number,
    drainedRevision: number,
    fields: Partial<SessionReport> = {},
    heldMs = 0,
  ): ReturnType<SessionService['keepAlive']> {
    return this.clock.run(this.service.keepAlive(report(sessionId, drainedRevision, fields), heldMs), 1_000);
  }

  async reasonOf(sessionId: number, drainedRevision: number): Promise<string> {
    return this.keepAlive(sessionId, drainedRevision).then(
      () => 'ok',
      (error: unknown) => (error as SextonError).reason,
    );
  }

  stateOf(sessionId: number): string {
    return readSession(this.catalog.store, sessionId)?.state ?? 'gone';
  }
}
