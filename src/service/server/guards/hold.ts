/** HoldStream on a node with an object store. It adopts a throwaway stream first, and makes sure that no delete came before (P16). */
import type { HoldStream, StreamRecord } from '../../catalog/types.js';
import { ignoreReasons } from '../../../shared/errors.js';
import { hasThrowawayName } from '../../../shared/vocabulary/throwaway.js';
import { type AdoptionDeps, adoptStream } from '../audit/handlers.js';
import { adoptionOfName } from '../audit/messages.js';
import { confirmWhole, exposedFolder } from '../audit/passed-deletes.js';
import type { WriteRequest } from '../convert/common-fields.js';
import type { CallScope } from '../grpc/call-scope.js';
import type { HandlersOf } from '../grpc/handlers.js';
import { SERVED_METHODS } from '../methods.js';
import { answerWith, write } from '../streams/write.js';
import { fromHoldStream } from './messages.js';

export function holdHandler(deps: AdoptionDeps): HandlersOf<'HoldStream'> {
  const { streams, leader } = deps;
  return {
    HoldStream: async (request, call) => {
      const hold = fromHoldStream(request);
      const adopted = await adoptIfThrowaway(deps, hold, call);
      if (hold.validateOnly && adopted !== undefined)
        return { ...answerWith({ ...adopted, incarnation: 0 }), note: '' };
      const stream = await write(streams, hold, call);
      const answer = { ...answerWith(stream), note: '' };
      if (stream === undefined || hold.validateOnly || stream.state === 'PURGING') return answer;
      const folder = await exposedFolder(deps, stream.prefix, call);
      if (folder === undefined) return answer;
      // Only the leader has the reports of the gateways. To place the hold again there changes nothing.
      return leader.call(SERVED_METHODS.HoldStream, request, call, async () => {
        if (!leader.isLeader) return undefined;
        await confirmWhole(deps, stream, folder, call);
        return answer;
      });
    },
  };
}

/** Undefined: Parseable has no throwaway stream of this name, and the catalog answers as for any other. */
async function adoptIfThrowaway(
  deps: AdoptionDeps,
  { command, validateOnly }: WriteRequest<HoldStream>,
  call: CallScope,
): Promise<StreamRecord | undefined> {
  const { throwawayPrefixes } = await deps.purges.getGuards('local', call);
  if (command.incarnation !== undefined || !hasThrowawayName(throwawayPrefixes, command)) return undefined;
  const adopt = adoptionOfName(command.tenant, command.name, validateOnly);
  const view = await deps.streams.lookUpPrefix(adopt.command.prefix, call);
  if (view.isThrowaway !== true) return undefined;
  const adopted = await adoptStream(deps, adopt, view, call).catch(
    ignoreReasons('PREFIX_EMPTY', 'STREAM_EXISTS', 'PURGE_PENDING'),
  );
  return adopted?.stream;
}
