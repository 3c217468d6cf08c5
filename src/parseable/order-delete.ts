/** The deletes that the gateway and the helper order in the catalog. Each passes the gate (P13). */
import type { DeleteStreamInput, SextonClient, Stream } from '../client/index.js';
import { assert } from '../shared/assert.js';
import { clearStream, type Clearance, type Denial } from '../shared/destruction-gate.js';

/** `stream`: from a linearizable read. `prefix`: where Parseable keeps the stream that the caller means. */
export function clearOrder(stream: Stream, prefix: string): Clearance<'order'> | Denial {
  const target = { prefix, incarnation: stream.incarnation };
  // A tombstone removes nothing. The purge checks the pause and the contents of the prefix itself.
  return clearStream('order', { target, stream, isClusterPaused: false, ownsPrefix: true, occupant: 'none' });
}

/** Deletes exactly this incarnation. */
export function orderDelete(
  clearance: Clearance<'order'>,
  client: Pick<SextonClient, 'deleteStream'>,
  { tenant, name, incarnation, prefix }: Stream,
  terms: Pick<DeleteStreamInput, 'etag' | 'gracePeriodMs'>,
  signal: AbortSignal,
): Promise<Stream | undefined> {
  assert(clearance.scope === prefix, 'the clearance is for another stream');
  return client.deleteStream({ tenant, name, incarnation, ...terms }, { signal });
}
