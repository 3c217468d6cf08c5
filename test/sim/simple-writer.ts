/** What an ingest node of the simple form does during the life of one process. `session-ingest.ts` crashes and pauses it. */
import { ObjectStoreError } from '../../src/service/objectstore/object-store.js';
import { wireDuration } from '../../src/rpc/plain-values.js';
import { delay } from '../../src/shared/clock.js';
import { SextonError } from '../../src/shared/errors.js';
import { SimpleSession, type Permit, type SimpleSessionDeps } from '../support/simple-session.js';
import type { DoneFile } from './observer.js';
import type { Prng } from './prng.js';
import type { Trace } from './trace.js';
import { uuid } from './workload.js';

export interface SimpleWriterDeps extends SimpleSessionDeps {
  readonly name: string;
  readonly names: number;
  readonly ttlMs: number;
  readonly uploadDeadlineMs: number;
  readonly random: Prng;
  readonly trace: Trace;
  readonly isStopped: () => boolean;
  readonly committedRevision: () => number;
  readonly put: (sessionId: string, permit: Permit) => Promise<void>;
  readonly fileDone: (file: DoneFile) => void;
}

const LATE_READ_SHARE = 0.2;
const LATE_READ_MS_MAX = 3_000;

export async function writeInSimpleForm(deps: SimpleWriterDeps): Promise<void> {
  const { name, clock, random, trace, isStopped } = deps;
  const times = { ttl: wireDuration(deps.ttlMs), uploadDeadline: wireDuration(deps.uploadDeadlineMs) };
  while (!isStopped()) {
    const session = new SimpleSession({ ...deps, transport: withLateReads(deps, random) });
    const goesOn = (): boolean => !isStopped() && !session.isOver;
    const request = { nodeId: name, requestId: uuid(random), ...times };
    while (goesOn() && !(await session.open(request))) await delay(clock, 200);
    if (goesOn()) trace.write(name, () => `holds session ${session.sessionId}, without a watch`);
    const files: Promise<void>[] = [];
    while (goesOn()) {
      files.push(takeFile(deps, session));
      await delay(clock, random.between(10, 500));
    }
    await session.close();
    await Promise.all(files);
  }
}

/** Keep-alives overtake some answers to reads, as they do if a thread of the client is slow. */
export function withLateReads(
  { transport, clock }: SimpleSessionDeps,
  random: Prng,
): SimpleSessionDeps['transport'] {
  return {
    openKeepAlive: (...call) => transport.openKeepAlive(...call),
    unary: async (endpoint, method, request, settings) => {
      const answer = await transport.unary(endpoint, method, request, settings);
      if (method === 'GetStream' && random.chance(LATE_READ_SHARE))
        await delay(clock, random.between(0, LATE_READ_MS_MAX));
      return answer;
    },
  };
}

async function takeFile(deps: SimpleWriterDeps, session: SimpleSession): Promise<void> {
  const streamName = `s${deps.random.between(1, deps.names)}`;
  const arrivalRevision = deps.committedRevision();
  let storedIn: number | undefined;
  try {
    const fate = await session.upload(streamName, (permit) => {
      storedIn = permit.stream.incarnation;
      return deps.put(session.sessionId, permit);
    });
    if (fate !== 'keep') deps.fileDone({ streamName, arrivalRevision, storedIn });
  } catch (error) {
    if (!(error instanceof SextonError) && !(error instanceof ObjectStoreError)) throw error;
    deps.trace.write(deps.name, () => `a file for ${streamName}: ${error.message}`);
  }
}
