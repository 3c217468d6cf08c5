/**
 * A change below `/api/v1/logstream/NAME/retention`. A retention makes Parseable delete old days by itself, and is
 * therefore refused for a held stream. A hold makes no event, so each such request reads the catalog.
 *
 * The helper suspends a retention that was set before the hold. A request that removes the retention always passes: route.ts
 * does not send it here.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { ownsPartOf } from '../catalog-access.js';
import { prefixOf, nameOf, type StreamKey } from '../stream-key.js';
import { refused, type Allowed, type Caller } from './caller.js';
import { catalogRefusal, currentIncarnation, type CatalogClient } from './catalog-calls.js';
import { heldRefusal } from './decide.js';

export async function maySetRetention(
  { client, caller }: { readonly client: CatalogClient; readonly caller: Caller },
  stream: StreamKey,
  headers: IncomingHttpHeaders,
  signal: AbortSignal,
): Promise<Allowed> {
  const allowed = await caller.isUser(stream, headers, signal);
  if (allowed.kind !== 'allowed') return allowed;
  try {
    if (!(await isHeld(client, stream, signal))) return allowed;
    const consequence = 'cannot get a retention (to remove one, send the body [] with a Content-Length)';
    return refused(heldRefusal(stream, consequence));
  } catch (error) {
    return refused(catalogRefusal(error, stream, `the retention of stream ${nameOf(stream)} is not set`));
  }
}

/** The hold protects the objects, and the catalog may have them under another name than Parseable. */
async function isHeld(client: CatalogClient, stream: StreamKey, signal: AbortSignal): Promise<boolean> {
  const prefix = prefixOf(stream);
  const named = (await currentIncarnation(client, stream, signal))?.stream;
  if (named?.prefix === prefix && named.state !== 'PURGED') return named.hold !== undefined;
  return ownsPartOf(client.listStreams({ held: true }, { signal }), prefix);
}
