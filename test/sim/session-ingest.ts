/**
 * Ingest nodes with a session. Every upload goes through the production `guard`, so grace periods do not have to cover it (P3).
 * The nodes crash, pause (SIGSTOP) and return as new processes, and their unfinished uploads may still land. Every upload that
 * `guard` allows is reported to the invariants. It must be deleted when its stream is PURGED, and not before the purge.
 * Every file that a node stores or discards by the manual's rules is reported too. A node of the simple form has pins in place of `guard`.
 */
import type { IngestSession } from '../../src/client/ingest/ingest-session.js';
import { SextonClient } from '../../src/client/sexton-client.js';
import type { Stream } from '../../src/client/types.js';
import { delay } from '../../src/shared/clock.js';
import { SextonError } from '../../src/shared/errors.js';
import { ObjectStoreError } from '../../src/service/objectstore/object-store.js';
import type { Permit } from '../support/simple-session.js';
import type { SimulatedClientTransport } from './client-transport.js';
import type { Uploader } from './object-store.js';
import type { AdmittedUpload, DoneFile, RefusedSession } from './observer.js';
import type { Prng } from './prng.js';
import { ProcessScope } from './process-scope.js';
import type { Scheduler } from './scheduler.js';
import { writeInSimpleForm } from './simple-writer.js';
import { SimulatedClock } from './simulated-clock.js';
import type { Trace } from './trace.js';
import { uuid } from './workload.js';

export interface SessionIngestDeps {
  readonly name: string;
  /** It reads before each upload, and uses neither a watch nor the library. */
  readonly isSimple: boolean;
  readonly names: number;
  readonly scheduler: Scheduler;
  readonly random: Prng;
  readonly trace: Trace;
  readonly endpoints: readonly string[];
  readonly transport: (scope: ProcessScope) => SimulatedClientTransport;
  readonly uploader: (scope: ProcessScope) => Uploader;
  /** Called when `guard` has allowed an upload to begin. */
  readonly admitted: (upload: AdmittedUpload) => void;
  readonly committedRevision: () => number;
  readonly fileDone: (file: DoneFile) => void;
  /** Called when a node has permanently refused a session with a valid lease. */
  readonly refused: (refused: RefusedSession) => void;
  /** True if its processes may also crash and pause. */
  readonly mayFail: boolean;
  /** Called when a process has crashed or was paused. The run reports this as a fault. */
  readonly failed: () => void;
  /** The largest error of wall clocks. The cluster measures the upload deadline of an expired session with them. */
  readonly clockErrorMs: number;
}

const TTL_MS = 5_000;
/** The longest duration of an upload. */
const UPLOAD_MS = 1_500;
const BODY = Uint8Array.of(1, 2, 3);

export class SessionIngestNode {
  readonly #deps: SessionIngestDeps;
  #stopped = false;
  #incarnations = 0;
  #objects = 0;
  #hasCreated = false;

  constructor(deps: SessionIngestDeps) {
    this.#deps = deps;
  }

  /** Ends the loop after the current work. */
  stop(): void {
    this.#stopped = true;
  }

  async run(): Promise<void> {
    while (!this.#stopped) await this.#live();
  }

  get #uploadDeadlineMs(): number {
    return UPLOAD_MS + 2 * this.#deps.clockErrorMs;
  }

  /** Runs one process from its start until it crashes or ends normally. */
  async #live(): Promise<void> {
    const deps = this.#deps;
    const { random, scheduler, trace, name } = deps;
    const scope = new ProcessScope(`${name}.${++this.#incarnations}`);
    const transport = deps.transport(scope);
    const clock = new SimulatedClock(scheduler, scope);
    const client = new SextonClient({
      endpoints: deps.endpoints,
      requestTimeoutMs: 4_000,
      perTryTimeoutMs: 1_000,
      clock,
      random,
      newRequestId: () => uuid(random),
      transport,
    });
    const death = new Promise<'dies'>((resolve) => {
      if (!deps.mayFail) return;
      scheduler.after(random.between(1_000, 10_000), () => resolve('dies'));
    });
    if (deps.mayFail && random.chance(0.5)) {
      scheduler.after(random.between(500, 4_000), () => {
        deps.failed();
        trace.write(name, 'stops (SIGSTOP)');
        scope.pause();
        scheduler.after(random.between(100, 12_000), () => {
          scope.resume();
        });
      });
    }
    const uploader = deps.uploader(scope);
    const work = deps.isSimple
      ? writeInSimpleForm({
          ...deps,
          transport,
          clock,
          ttlMs: TTL_MS,
          uploadDeadlineMs: this.#uploadDeadlineMs,
          isStopped: () => this.#stopped,
          put: (sessionId, permit) => this.#putPinned(uploader, sessionId, permit),
        })
      : this.#work(client, clock, uploader, (listener) => {
          transport.onKeepAliveRefused = listener;
        });
    if ((await Promise.race([work, death])) !== 'dies') return;
    deps.failed();
    trace.write(name, 'dies');
    scope.kill();
    transport.die();
    await new Promise<void>((resolve) => {
      scheduler.after(random.between(0, 2_000), resolve);
    });
  }

  async #work(
    client: SextonClient,
    clock: SimulatedClock,
    uploader: Uploader,
    onRefused: (listener: (error: SextonError) => void) => void,
  ): Promise<void> {
    const { name, random, trace, refused } = this.#deps;
    while (!this.#stopped) {
      let session: IngestSession;
      try {
        session = await client.openIngestSession({
          nodeId: name,
          ttlMs: TTL_MS,
          uploadDeadlineMs: this.#uploadDeadlineMs,
          openTimeoutMs: 5_000,
        });
      } catch (error) {
        if (!(error instanceof SextonError)) throw error;
        await delay(clock, 200);
        continue;
      }
      trace.write(name, () => `holds session ${session.sessionId}, opened at ${session.openedRevision}`);
      onRefused((error) => {
        if (error.advice === 'never' && session.status().leaseRemainingMs > 0)
          refused({ sessionId: Number.parseInt(session.sessionId, 10), refusal: error.message });
      });
      let isOver = false;
      void session.ended.then(({ reason }) => {
        isOver = true;
        trace.write(name, () => `session ${session.sessionId} is over: ${reason}`);
      });
      const uploads = new Set<Promise<unknown>>();
      while (!this.#stopped && !isOver) {
        await delay(clock, random.between(50, 1_000));
        for (let count = random.between(1, 4); count > 0; count--) {
          const upload = this.#takeFile(client, session, uploader).finally(() => uploads.delete(upload));
          uploads.add(upload);
        }
      }
      try {
        await session.close();
      } catch (error) {
        // The session was not closed. It expires.
        if (!(error instanceof SextonError)) throw error;
      }
      await Promise.all(uploads);
    }
  }

  /** A file that fails for any other reason than a discard counts as kept. */
  async #takeFile(client: SextonClient, session: IngestSession, uploader: Uploader): Promise<void> {
    const { name, names, random, trace, committedRevision, fileDone } = this.#deps;
    const draw = random.next();
    const creates = draw < 0.1 && !this.#hasCreated;
    const looksUp = !creates && draw < 0.4;
    const streamName = creates ? `of-${name.replaceAll(/\W/g, '-')}` : `s${random.between(1, names)}`;
    let arrivalRevision = committedRevision();
    const done = (storedIn?: number): void => fileDone({ streamName, arrivalRevision, storedIn });
    try {
      this.#hasCreated ||= creates;
      if (creates) arrivalRevision = (await client.createStream({ name: streamName })).revision;
      const stream = looksUp
        ? await session.lookUp({ name: streamName })
        : session.stream({ name: streamName });
      if (stream !== undefined) await this.#upload(session, uploader, stream);
      // Without a call, the session promises to know only what its own client has done, and only while it is open.
      if (looksUp || (creates && session.status().leaseRemainingMs > 0)) done(stream?.incarnation);
    } catch (error) {
      if (!(error instanceof SextonError) && !(error instanceof ObjectStoreError)) throw error;
      const reason = error instanceof SextonError ? error.reason : error.kind;
      trace.write(name, () => `a file for ${streamName}: ${reason}`);
      if (reason === 'STREAM_NOT_FOUND' || reason === 'INCARNATION_MISMATCH') done();
    }
  }

  #newKey(prefix: string): string {
    const { name, random } = this.#deps;
    return `${prefix}date=2026-02-0${random.between(1, 9)}/hour=00/${name}-${++this.#objects}.parquet`;
  }

  #putPinned(uploader: Uploader, sessionId: string, permit: Permit): Promise<void> {
    const { name, random, trace, clockErrorMs, admitted } = this.#deps;
    const {
      stream: { prefix, incarnation },
      readRevision: viewRevision,
      signal,
    } = permit;
    const key = this.#newKey(prefix);
    trace.write(name, () => `uploads ${key}`);
    admitted({ key, sessionId: Number.parseInt(sessionId, 10), incarnation, viewRevision });
    const takesMs = random.chance(0.3) ? random.between(20, UPLOAD_MS) : 0;
    return uploader.put(key, BODY, { signal, expiresInMs: permit.expiresInMs() - 2 * clockErrorMs, takesMs });
  }

  async #upload(session: IngestSession, uploader: Uploader, stream: Stream): Promise<void> {
    const { name, random, trace, clockErrorMs } = this.#deps;
    const key = this.#newKey(stream.prefix);
    await session.guard(stream, async (signal, { expiresInMs }) => {
      trace.write(name, () => `uploads ${key}`);
      const { viewRevision } = session.status();
      const { incarnation } = stream;
      this.#deps.admitted({
        key,
        sessionId: Number.parseInt(session.sessionId, 10),
        incarnation,
        viewRevision,
      });
      const expiry = (): number => Math.max(0, expiresInMs() - 2 * clockErrorMs);
      if (random.chance(0.85)) {
        // Long uploads are often still running when the tombstone is committed.
        const takesMs = random.chance(0.3) ? random.between(20, UPLOAD_MS) : 0;
        await uploader.put(key, BODY, { signal, expiresInMs: expiry(), takesMs });
        return;
      }
      const upload = await uploader.startMultipart(key, { signal, expiresInMs: expiry() });
      if (random.chance(0.5)) return;
      await uploader.completeMultipart(upload, BODY, { signal, expiresInMs: expiry() });
    });
  }
}
