/**
 * Reads the catalog for a name that Parseable uses. The name may have several incarnations, and the current one may have another
 * prefix. Parseable's data belongs to the one with Parseable's prefix.
 */
import { prefixOfParseableStream } from '../bucket-layout/parseable/prefix.js';
import type { SextonClient, StreamAnswer, Timed } from '../client/index.js';
import { SextonError } from '../shared/errors.js';

export type NameReader = Pick<SextonClient, 'getStream' | 'listStreams'>;

interface StreamName {
  readonly tenant: string;
  readonly name: string;
}

export interface NameInCatalog {
  /** The latest incarnation with Parseable's prefix, in any state. All earlier ones are PURGED (C1). */
  readonly inParseable: Timed<StreamAnswer> | undefined;
  /** The current incarnation, with any prefix. */
  readonly current: Timed<StreamAnswer> | undefined;
}

/** Linearizable. `inParseable` is read last. */
export async function readName(
  client: NameReader,
  { tenant, name }: StreamName,
  signal: AbortSignal,
): Promise<NameInCatalog> {
  const prefix = prefixOfParseableStream(tenant, name);
  const current = await read(client, { tenant, name }, signal);
  // A later incarnation with this prefix would have become the current one.
  if (current?.stream.prefix === prefix) return { inParseable: current, current };
  let incarnation: number | undefined;
  // The list is ordered by name, and then by incarnation.
  for await (const stream of client.listStreams(
    { tenant, namePrefix: name, showDeleted: true },
    { signal },
  )) {
    if (stream.name !== name) break;
    if (stream.prefix === prefix) incarnation = stream.incarnation;
  }
  if (incarnation === undefined) return { inParseable: undefined, current };
  return { inParseable: await read(client, { tenant, name, incarnation }, signal), current };
}

/** Undefined: the catalog does not have it. */
async function read(
  client: NameReader,
  selector: StreamName & { readonly incarnation?: number },
  signal: AbortSignal,
): Promise<Timed<StreamAnswer> | undefined> {
  try {
    return await client.getStream(selector, { signal });
  } catch (error) {
    if (error instanceof SextonError && ['STREAM_NOT_FOUND', 'INCARNATION_MISMATCH'].includes(error.reason))
      return undefined;
    throw error;
  }
}
