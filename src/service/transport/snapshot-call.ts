/**
 * The client's side of sending a snapshot. First comes the offer, and the follower answers which part it
 * already has. Then one call sends the rest. Every wait has a time limit: for the answer to the offer, for a
 * follower that reads nothing, and for the answer at the end. After a broken call, the next one continues
 * where it stopped, if `source` is the same.
 */
import { Metadata, type ServiceError } from '@grpc/grpc-js';
import type { InstallSnapshotRequest } from '../../generated/sexton/raft/v1/InstallSnapshotRequest.js';
import type { InstallSnapshotResponse__Output } from '../../generated/sexton/raft/v1/InstallSnapshotResponse.js';
import type { OfferSnapshotResponse__Output } from '../../generated/sexton/raft/v1/OfferSnapshotResponse.js';
import type { LogIndex, Term } from '../raft/types.js';
import { callErrorText } from '../../rpc/connection.js';
import { newerProtocol } from './peer-error.js';
import type { RaftClient } from './wire/raft-service.js';
import { SnapshotFrameWriter, type SnapshotPreamble, toSnapshotHeader } from './wire/raft-snapshot-wire.js';
import type { Clock } from '../../shared/clock.js';
import type { SnapshotProgress, SnapshotSource } from '../storage/node-storage.js';
import type { SnapshotSendOutcome } from './transport.js';
import { onAbort } from '../../shared/abort.js';

const OFFER_TIMEOUT_MS = 10_000;
/** A snapshot may take long, but the call ends if the receiver reads nothing for this long. */
export const SNAPSHOT_STALL_MS = 30_000;
/** After the last frame, the receiver finishes writing and applying, and then swaps the state in. */
const INSTALL_TIMEOUT_MS = 120_000;

export interface SnapshotCallDeps {
  readonly client: RaftClient;
  readonly clock: Clock;
  readonly preamble: SnapshotPreamble;
  readonly source: SnapshotSource;
  readonly signal: AbortSignal;
}

export async function sendSnapshotTo(deps: SnapshotCallDeps): Promise<SnapshotSendOutcome> {
  const { preamble, source, signal } = deps;
  const answer = await offer(deps);
  if ('kind' in answer) return answer;
  const mismatch = newerProtocol(answer);
  if (mismatch) return { kind: 'failed', message: mismatch.message };
  if (!answer.wanted) return outcomeOf(answer, preamble.term);
  const held = { chunks: answer.heldChunks, checksum: answer.heldChecksum };
  const after = held.chunks > 0 && source.canResume(held) ? held : undefined;
  if (signal.aborted) return { kind: 'failed', message: 'the snapshot was cancelled' };
  return stream(deps, after);
}

function offer({
  client,
  preamble,
}: SnapshotCallDeps): Promise<OfferSnapshotResponse__Output | SnapshotSendOutcome> {
  const answered = Promise.withResolvers<OfferSnapshotResponse__Output | SnapshotSendOutcome>();
  client.OfferSnapshot(
    { header: toSnapshotHeader(preamble) },
    new Metadata(),
    { deadline: Date.now() + OFFER_TIMEOUT_MS },
    (error, response) => {
      if (error !== null) answered.resolve({ kind: 'failed', message: callErrorText(error) });
      else answered.resolve(response ?? { kind: 'failed', message: 'the peer sent an empty response' });
    },
  );
  return answered.promise;
}

async function stream(
  { client, clock, preamble, source, signal }: SnapshotCallDeps,
  after: SnapshotProgress | undefined,
): Promise<SnapshotSendOutcome> {
  const ended = Promise.withResolvers<SnapshotSendOutcome>();
  let over = false;
  const call = client.InstallSnapshot(new Metadata(), {}, (error, response) => {
    over = true;
    ended.resolve(answerOf(error, response, preamble.term));
  });
  call.on('error', () => undefined); // The callback reports it.
  const abort = (): void => {
    call.cancel();
  };
  const forget = onAbort(signal, abort);
  // Each frame counts as progress. The event 'drain' comes only after 16 of them, which can take minutes on a slow link.
  let previous = Promise.resolve();
  const write = async (frame: InstallSnapshotRequest): Promise<void> => {
    const written = new Promise<void>((resolve) => call.write(frame, () => resolve()));
    const timer = clock.setTimer(SNAPSHOT_STALL_MS, abort);
    await Promise.race([previous, ended.promise]);
    timer.cancel();
    previous = written;
  };
  try {
    const frames = new SnapshotFrameWriter(after);
    await write(frames.header(preamble));
    for await (const chunk of source.chunks(after)) {
      if (over) break;
      await write(frames.chunk(chunk));
    }
    if (over) return await ended.promise;
    call.write(frames.end());
    call.end();
    const timer = clock.setTimer(INSTALL_TIMEOUT_MS, abort);
    const outcome = await ended.promise;
    timer.cancel();
    return outcome;
  } catch (error) {
    call.cancel();
    throw error;
  } finally {
    forget();
  }
}

function answerOf(
  error: ServiceError | null,
  response: InstallSnapshotResponse__Output | undefined,
  term: Term,
): SnapshotSendOutcome {
  if (error !== null) return { kind: 'failed', message: callErrorText(error) };
  if (response === undefined) return { kind: 'failed', message: 'the peer sent an empty response' };
  const mismatch = newerProtocol(response);
  if (mismatch) return { kind: 'failed', message: mismatch.message };
  return outcomeOf(response, term);
}

function outcomeOf(
  answer: { readonly term: Term; readonly matchIndex: LogIndex },
  term: Term,
): SnapshotSendOutcome {
  if (answer.term > term)
    return { kind: 'failed', message: `the receiver is already in term ${answer.term}` };
  return { kind: 'installed', matchIndex: answer.matchIndex };
}
