/** The reads and the deletes in the catalog that the gateway and the helper share. */
import type { DeleteStreamInput, SextonClient, Stream, StreamAnswer, Timed } from '../../client/index.js';
import { assert } from '../../shared/assert.js';
import { clearStream, type Clearance, type Denial } from '../../service/gate/destruction-gate.js';
import { ignoreReasons } from '../../shared/errors.js';
import { quoted, streamWord } from '../../shared/text.js';
import { prefixOf, type StreamKey } from './stream-key.js';

export type NameReader = Pick<SextonClient, 'getStream' | 'listStreams'>;

/** A name may have several incarnations, and the current one may have another prefix than Parseable's data. */
export interface NameInCatalog {
  /** The latest incarnation with Parseable's prefix, in any state. All earlier ones are PURGED: a prefix has one owner at a time. */
  readonly inParseable: Timed<StreamAnswer> | undefined;
  /** The current incarnation, with any prefix. */
  readonly current: Timed<StreamAnswer> | undefined;
}

/** Linearizable. `inParseable` is read last. */
export async function readName(
  client: NameReader,
  { tenant, name }: StreamKey,
  signal: AbortSignal,
): Promise<NameInCatalog> {
  const prefix = prefixOf({ tenant, name });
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

/** For a stream that has the name of one of Parseable's, but another prefix. The incarnation keeps the commands away from its successor. */
export function otherPrefixText(stream: Stream): string {
  const word = quoted(streamWord(stream));
  const target = `${word} --incarnation ${stream.incarnation}`;
  const deleteStep = stream.state === 'ACTIVE' ? `\`sexton stream delete ${target}\` and ` : '';
  const closesName = stream.prefix !== `${prefixOf(stream)}${stream.incarnation}/`;
  const stopStep = closesName
    ? 'pause its shippers until the adoption, because the gateway refuses their events meanwhile, and '
    : '';
  return (
    `stream ${word} of the catalog owns '${stream.prefix}' and not '${prefixOf(stream)}', where Parseable keeps it: ` +
    `deleting it would remove nothing of Parseable's. If you need nothing below '${stream.prefix}', ` +
    `${stopStep}run ${deleteStep}\`sexton purge now ${target} --wait\` (which may need a second admin). The helper adopts Parseable's stream a few minutes later, or else \`sexton adopt ${word}\` does`
  );
}

/** Undefined: the catalog does not have it. */
function read(
  client: NameReader,
  selector: StreamKey & { readonly incarnation?: number },
  signal: AbortSignal,
): Promise<Timed<StreamAnswer> | undefined> {
  return client
    .getStream(selector, { signal })
    .catch(ignoreReasons('STREAM_NOT_FOUND', 'INCARNATION_MISMATCH'));
}

/**
 * Passes a delete through the gate, as every destructive act must (P13). `stream`: from a linearizable read. `prefix`: where Parseable
 * keeps the stream that the caller means.
 */
export function clearOrder(stream: Stream, prefix: string): Clearance<'order'> | Denial {
  const target = { prefix, incarnation: stream.incarnation };
  // A tombstone removes nothing. The purge checks the pause and the contents of the prefix itself.
  return clearStream('order', {
    target,
    stream,
    isClusterPaused: false,
    isBucketInDoubt: false,
    knowledge: 'none',
    ownsPrefix: true,
    occupant: 'none',
  });
}

/** Deletes exactly this incarnation. */
export function orderDelete(
  clearance: Clearance<'order'>,
  client: Pick<SextonClient, 'deleteStream'>,
  { tenant, name, incarnation, prefix }: Stream,
  terms: Pick<DeleteStreamInput, 'etag' | 'gracePeriodMs' | 'note'>,
  signal: AbortSignal,
): Promise<Stream | undefined> {
  assert(clearance.scope === prefix, 'the clearance is for another stream');
  return client.deleteStream({ tenant, name, incarnation, ...terms }, { signal });
}
