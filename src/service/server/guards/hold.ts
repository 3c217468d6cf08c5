/** HoldStream on a node with an object store. It adopts a throwaway stream first, and makes sure that no delete came before (P16). */
import { describeName } from '../../catalog/refusals.js';
import type { HoldStream, StreamRecord } from '../../catalog/types.js';
import { keepNewest } from '../../../shared/bounded-map.js';
import { ignoreReasons, SextonError } from '../../../shared/errors.js';
import { hasThrowawayName } from '../../../shared/vocabulary/throwaway.js';
import { type AdoptionDeps, adoptStream } from '../audit/handlers.js';
import { adoptionOfName } from '../audit/messages.js';
import { createdAgainText, erasedError, exposedFolder, findErasure } from '../audit/passed-deletes.js';
import type { WriteRequest } from '../convert/common-fields.js';
import type { CallScope } from '../grpc/call-scope.js';
import type { HandlersOf } from '../grpc/handlers.js';
import { SERVED_METHODS } from '../methods.js';
import { answerWith, write } from '../streams/write.js';
import { fromHoldStream } from './messages.js';

const REMEMBERED_MAX = 1_000;
/** The catalog cannot know whether Parseable has erased the stream and created it again before the call. */
const ADOPTED_NOTE =
  'its name is or was throwaway. The hold protects the events that it has now, and brings back none that an earlier delete has erased';

export function holdHandler(deps: AdoptionDeps): HandlersOf<'HoldStream'> {
  const { streams, leader } = deps;
  /** By incarnation: the id of the request that has failed because a delete came first. A new leader reports such a loss once more. */
  const reported = new Map<number, string | undefined>();
  /** By request id. A retry is about the stream that its first try has meant. */
  const arrivals = new Map<string, number>();
  const firstArrivalMs = (requestId: string | undefined): number => {
    if (requestId === undefined) return deps.clock.wallMs();
    const arrivalMs = arrivals.getOrInsert(requestId, deps.clock.wallMs());
    keepNewest(arrivals, REMEMBERED_MAX);
    return arrivalMs;
  };
  return {
    HoldStream: async (request, call) => {
      const hold = fromHoldStream(request);
      const askedMs = firstArrivalMs(hold.requestId);
      const adopted = await adoptIfThrowaway(deps, hold, call);
      if (hold.validateOnly && adopted !== undefined && adopted !== 'empty')
        return { ...answerWith({ ...adopted, incarnation: 0 }), note: '' };
      const stream = await write(streams, hold, call).catch((error: unknown) => {
        throw adopted === 'empty' ? withErasure(error, hold.command) : error;
      });
      const answer = { ...answerWith(stream), note: '' };
      if (stream === undefined || hold.validateOnly || stream.state === 'PURGING') return answer;
      const folder = await exposedFolder(deps, stream.prefix, call);
      if (folder === undefined) return answer;
      // Only the leader has the reports of the gateways. To place the hold again there changes nothing.
      return leader.call(SERVED_METHODS.HoldStream, request, call, async () => {
        if (!leader.isLeader) return undefined;
        const erasure = await findErasure(deps, stream, folder, askedMs, call);
        if (erasure === undefined)
          return { ...answer, note: stream.origin === 'ADOPTED' ? ADOPTED_NOTE : '' };
        // The new stream is safe, so the loss fails only one request. A retry of that request may not have seen the failure.
        const isKnown =
          reported.has(stream.incarnation) &&
          (hold.requestId === undefined || hold.requestId !== reported.get(stream.incarnation));
        if (isKnown && erasure === 'CREATED_AGAIN') return { ...answer, note: createdAgainText(stream) };
        // A caller that has left does not get the failure.
        call.signal.throwIfAborted();
        reported.set(stream.incarnation, hold.requestId);
        keepNewest(reported, REMEMBERED_MAX);
        throw erasedError(stream, erasure);
      });
    },
  };
}

/** `empty`: the folder is throwaway, and has no objects. Undefined: the catalog answers as for any other name. */
async function adoptIfThrowaway(
  deps: AdoptionDeps,
  { command, validateOnly }: WriteRequest<HoldStream>,
  call: CallScope,
): Promise<StreamRecord | 'empty' | undefined> {
  const { throwawayPrefixes } = await deps.purges.getGuards('local', call);
  if (command.incarnation !== undefined || !hasThrowawayName(throwawayPrefixes, command)) return undefined;
  const adopt = adoptionOfName(command.tenant, command.name, validateOnly);
  const view = await deps.streams.lookUpPrefix(adopt.command.prefix, call);
  if (view.isThrowaway !== true) return undefined;
  try {
    return (await adoptStream(deps, adopt, view, call)).stream;
  } catch (error) {
    if (error instanceof SextonError && error.reason === 'PREFIX_EMPTY') return 'empty';
    ignoreReasons('STREAM_EXISTS', 'PURGE_PENDING')(error);
    return undefined;
  }
}

function withErasure(error: unknown, command: HoldStream): unknown {
  if (!(error instanceof SextonError) || error.reason !== 'STREAM_NOT_FOUND') return error;
  const message = `nothing is held: ${describeName(command)} is a throwaway name, and its folder is empty. If it had a stream, a delete has erased it`;
  return new SextonError(error.reason, message, { metadata: { ...error.metadata, throwaway: 'true' } });
}
