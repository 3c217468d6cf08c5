/**
 * Actions on one stream that Parseable has created or deleted without the catalog, and the conditions that each
 * action needs. Nothing here repeats or waits: catalog-comparison.ts does.
 *
 * - A stream whose latest incarnation is PURGED is adopted only if the audit reports a stream of its own. Metadata that a
 *   slow node left of the purged incarnation also makes Parseable list the name; the sweeps remove it.
 * - Before a stream is deleted, all nodes are asked once more, the audit must find no object of it in the bucket,
 *   and the catalog must still have the same incarnation, unchanged (etag). The server's grace period applies: until it ends,
 *   an undelete reverses the deletion.
 */
import type { AuditFinding, SextonClient, Stream } from '../../../client/index.js';
import { SextonError } from '../../../shared/errors.js';
import { DAY_MS, HOUR_MS } from '../../../shared/time-units.js';
import { streamWord } from '../../../shared/text.js';
import { isKept } from '../../../shared/vocabulary/verdict.js';
import { readName, clearOrder, orderDelete, otherPrefixText } from '../catalog-access.js';
import { NodeProblem, StreamProblem, type NodeState, type ParseableNode } from '../parseable-node.js';
import type { StreamKey } from '../stream-key.js';
import type { MissingStream } from './missing-streams.js';
import type { NewStream } from './new-streams.js';

export type ComparisonClient = Pick<
  SextonClient,
  'getStream' | 'listStreams' | 'adoptStream' | 'auditStorage' | 'deleteStream'
> & {
  readonly storage: Pick<SextonClient['storage'], 'listUsagePage' | 'startScan'>;
  readonly guards: Pick<SextonClient['guards'], 'getPolicy'>;
};

/** A node and its last known state. */
export interface ComparedNode {
  readonly node: ParseableNode;
  readonly state: NodeState;
}

/** The cluster cannot be reached at the moment. This is no statement about a stream. */
export class ClusterProblem extends Error {
  override readonly name = 'ClusterProblem';
}

/** `known`: the catalog already has this incarnation. `isShadowed`: a stream with the same name and another prefix is in the way. */
export type Adoption =
  | 'adopted'
  | 'known'
  | 'throwaway'
  | { readonly refusal: string; readonly isShadowed?: true };

type ScanOutcome = 'not kept' | 'scans are off' | 'scanning' | { readonly refusal: string };

/**
 * The minimum age in the catalog before a stream is deleted because it has no metadata. Also the audit's minimum.
 */
const AGE_MIN_MS = HOUR_MS;
/** A stream that was never listed may not have been created in Parseable yet. */
const NEVER_LISTED_AGE_MIN_MS = DAY_MS;

/** Throws {@link ClusterProblem}. */
export async function adopt(
  client: ComparisonClient,
  { tenant, name, prefix }: NewStream,
  signal: AbortSignal,
): Promise<Adoption> {
  return ofOneStream<Adoption>(
    signal,
    (refusal) => ({ refusal }),
    async () => {
      const { inParseable, current } = await readName(client, { tenant, name }, signal);
      const latest = inParseable?.stream;
      if (isOwner(latest)) return 'known';
      if (latest?.state === 'PURGED') {
        const findings = await audited(client, prefix, AGE_MIN_MS, signal);
        const living = findings.find(({ finding }) => finding === 'UNKNOWN_STREAM');
        if (living === undefined)
          return {
            refusal: `the stream was purged, and the objects below its prefix are not a later incarnation of it${notesOf(findings)}`,
          };
        if (living.throwaway === true) return 'throwaway';
        if (!living.adoptable) return { refusal: living.note };
      }
      try {
        const input = { tenant, name, prefix, as: 'ACTIVE', execute: true, unlessThrowaway: true } as const;
        if ((await client.adoptStream(input, { signal })).throwaway) return 'throwaway';
      } catch (error) {
        const isTaken = error instanceof SextonError && error.reason === 'STREAM_EXISTS';
        if (isTaken && isOwner(await latestIncarnation(client, { tenant, name }, signal))) return 'known';
        const isInTheWay = isTaken || (error instanceof SextonError && error.reason === 'PREFIX_OVERLAP');
        if (isInTheWay && current !== undefined && isOwner(current.stream))
          return { refusal: otherPrefixText(current.stream), isShadowed: true };
        throw error;
      }
      return 'adopted';
    },
  );
}

/**
 * The caller has just asked the nodes. Undefined: deleted; otherwise the reason why not. Throws {@link ClusterProblem}.
 */
export async function deleteMissing(
  client: ComparisonClient,
  { tenant, name, prefix, incarnation, wasListed }: MissingStream,
  signal: AbortSignal,
): Promise<string | undefined> {
  return ofOneStream(
    signal,
    (refusal) => refusal,
    async () => {
      const latest = await latestIncarnation(client, { tenant, name }, signal);
      if (latest?.incarnation !== incarnation || latest.state !== 'ACTIVE')
        return 'the catalog has no such incarnation any more';
      const ageMs = wasListed ? AGE_MIN_MS : NEVER_LISTED_AGE_MIN_MS;
      const findings = await audited(client, prefix, ageMs, signal);
      const missed = findings.find(
        ({ finding, stream }) => finding === 'MISSING_METADATA' && stream?.incarnation === incarnation,
      );
      if (missed === undefined) {
        const hours = ageMs / HOUR_MS;
        return `an audit does not confirm it: the stream has metadata in the bucket, or is younger than ${hours} h${notesOf(findings)}`;
      }
      const clearance = clearOrder(latest, prefix);
      if (clearance === 'held') return 'the stream is held';
      // Parseable's own delete empties the prefix. A stream that still has objects may have lost only its metadata.
      if (missed.objectCount > 0)
        return `it still has objects in the bucket; see 'sexton check ${streamWord(latest)}'`;
      if (typeof clearance === 'string') return `the stream may not be deleted: ${clearance}`;
      await orderDelete(clearance, client, latest, { etag: latest.etag }, signal);
      return undefined;
    },
  );
}

/**
 * Has the bucket scanned if a stream that Parseable has lost should be kept, because only a scan raises the alarm for the loss.
 * Whoever follows Parseable's deletes wants to keep only held streams. Throws {@link ClusterProblem}.
 */
export function scanIfKept(
  client: ComparisonClient,
  stream: StreamKey,
  followDeletes: boolean,
  signal: AbortSignal,
): Promise<ScanOutcome> {
  return ofOneStream<ScanOutcome>(
    signal,
    (refusal) => ({ refusal }),
    async () => {
      const latest = await latestIncarnation(client, stream, signal);
      if (latest === undefined || !isKept(latest)) return 'not kept';
      if (followDeletes && latest.hold === undefined) return 'not kept';
      const { scans } = await client.storage.listUsagePage({ pageSize: 1 }, { signal });
      if (scans?.intervalMs === undefined) return 'scans are off';
      await client.storage.startScan({ signal });
      return 'scanning';
    },
  );
}

/** Undefined: every known node has just identified itself and does not hold the stream. Otherwise the first obstacle. */
export async function obstacleOf(
  workers: readonly ComparedNode[],
  stream: StreamKey,
  signal: AbortSignal,
): Promise<string | undefined> {
  const away = workers.find(({ state }) => state !== 'UP');
  if (away !== undefined) return `${away.node.url} is ${away.state}, and may hold it`;
  const nodes = workers.map(({ node }) => node);
  // Query nodes come last: an ingest node answers from memory, a query node lists the bucket before it answers 404.
  for (const node of nodes.toSorted((a, b) => Number(a.kind === 'query') - Number(b.kind === 'query'))) {
    try {
      await node.identify(signal);
      if ((await node.entryOf(stream, signal)) !== undefined) return `${node.url} holds it`;
    } catch (error) {
      if (!(error instanceof NodeProblem || error instanceof StreamProblem)) throw error;
      return `${node.url} ${error.message}`;
    }
  }
  return undefined;
}

/** An operator, a sweep of the leader or another helper was faster: before the first read, or after it. */
function isOwner(latest: Stream | undefined): boolean {
  return latest !== undefined && latest.state !== 'PURGED';
}

/** Undefined: no incarnation of this name has Parseable's prefix. */
async function latestIncarnation(
  client: ComparisonClient,
  stream: StreamKey,
  signal: AbortSignal,
): Promise<Stream | undefined> {
  return (await readName(client, stream, signal)).inParseable?.stream;
}

/** The findings of an audit about exactly this prefix. Rejects unless the audit is complete. */
async function audited(
  client: ComparisonClient,
  prefix: string,
  minimumAgeMs: number,
  signal: AbortSignal,
): Promise<readonly AuditFinding[]> {
  const findings: AuditFinding[] = [];
  for await (const item of client.auditStorage({ prefix, minimumAgeMs }, { signal })) {
    if (item.kind === 'finding' && item.prefix === prefix) findings.push(item);
    if (item.kind === 'summary' && !item.complete)
      throw new SextonError('STORAGE_NOT_READY', `the audit is not complete: ${item.incompleteReason}`);
  }
  return findings;
}

/** A refusal of this stream becomes a result. A failure that affects every stream throws {@link ClusterProblem}. */
export async function ofOneStream<T>(
  signal: AbortSignal,
  refused: (refusal: string) => T,
  act: () => Promise<T>,
): Promise<T> {
  try {
    return await act();
  } catch (error) {
    if (signal.aborted || !(error instanceof SextonError)) throw error;
    if (error.advice === 'never' || error.reason === 'STORAGE_NOT_READY') return refused(error.message);
    throw new ClusterProblem(`the cluster cannot be reached: ${error.message}`, { cause: error });
  }
}

function notesOf(findings: readonly AuditFinding[]): string {
  const notes = findings.map(({ note }) => note).filter((note) => note !== '');
  return notes.length === 0 ? '' : ` (${notes.join('; ')})`;
}
