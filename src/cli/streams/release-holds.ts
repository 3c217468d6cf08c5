/** `stream hold NAME` holds every incarnation of the name, and `stream release NAME` must be able to undo that. */
import type { SextonClient, Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { othersWithData } from './other-incarnations.js';

type Target = Pick<Stream, 'tenant' | 'name'> & { readonly incarnation?: number };

/**
 * Returns the incarnations that were released. Several incarnations are released together only if one principal has held them
 * for one reason. Holds of different cases must be released one by one.
 */
export async function releaseHolds(
  client: SextonClient,
  target: Target,
  options: NonNullable<Parameters<SextonClient['guards']['release']>[1]>,
): Promise<{ readonly newest: Stream; readonly older: readonly Stream[] }> {
  try {
    return { newest: await client.guards.release(target, options), older: [] };
  } catch (error) {
    if (!(error instanceof SextonError) || error.metadata['candidates'] === undefined) throw error;
    const held = (await othersWithData(client, target)).filter(({ hold }) => hold !== undefined);
    const newest = held.pop();
    const isSameHold = ({ hold }: Stream): boolean =>
      hold?.reason === newest?.hold?.reason && hold?.heldBy === newest?.hold?.heldBy;
    if (newest === undefined || !held.every(isSameHold)) throw error;
    // The refusal has used up the request id. Releasing an incarnation twice is harmless.
    const release = ({ incarnation }: Stream): Promise<Stream> =>
      client.guards.release({ ...target, incarnation }, { validateOnly: options.validateOnly === true });
    for (const stream of held) await release(stream);
    return { newest: await release(newest), older: held };
  }
}
