/**
 * Tells people what a delete leaves in Parseable. By default, Parseable copies up to 50 values of each field of each uploaded file into
 * its own stream `pstats`, and keeps them when the stream is deleted. Sexton changes no setting of Parseable, and only prints the commands.
 */
import { WRITER_LAYOUT } from '../bucket-layout/layouts.js';
import type { SextonClient, Stream } from '../client/index.js';
import { SextonError } from '../shared/errors.js';
import { holderOf } from '../shared/session-holders.js';
import { counted, quoted, streamWord } from '../shared/text.js';
import { DAY_MS } from '../shared/time-units.js';
import { prefixOf } from './stream-key.js';

const STREAM = WRITER_LAYOUT.deployment.fieldStatsStream;
/** Retention deletes whole days, at the first local midnight after a day has expired in UTC. */
const RETENTION_LAG_DAYS = 2;

export interface FieldStatistics {
  readonly exists: boolean;
  /** Undefined: they are kept for ever. */
  readonly retentionDays: number | undefined;
  /** The retention that matches the grace period, if the present one is longer. */
  readonly advisedDays: number | undefined;
}

/** Reads the bucket, because asking a query node can make it overwrite the retention. Rejects with SextonError. */
export async function readFieldStatistics(
  client: Pick<SextonClient, 'storage' | 'guards'>,
  tenant: string,
  signal: AbortSignal,
): Promise<FieldStatistics> {
  const { policy } = await client.guards.getPolicy({ signal });
  // Without a policy, the grace period is a day unless a flag changes it. Parseable has no shorter retention.
  const graceDays = Math.max(1, Math.floor((policy?.defaultGracePeriodMs ?? DAY_MS) / DAY_MS));
  const input = { streams: [{ tenant, name: STREAM }], retentionOnly: true };
  for await (const item of client.storage.check(input, { signal })) {
    if (item.kind !== 'stream') continue;
    if (!item.complete) throw new SextonError('STORAGE_NOT_READY', item.incompleteReasons.join('; '));
    const { hasMetadata: exists, retentionDays } = item;
    const advisedDays = (retentionDays ?? Infinity) > graceDays ? graceDays : undefined;
    if (exists !== undefined) return { exists, retentionDays, advisedDays };
  }
  throw new SextonError('UNIMPLEMENTED', 'the member runs version 1.0.0 or older');
}

/** The nodes that take requests about `pstats`, or a placeholder if the helper has none. Rejects with SextonError. */
export async function statisticsNodes(
  client: Pick<SextonClient, 'sessions'>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const urls = new Set<string>();
  for await (const session of client.sessions.list({}, { signal })) {
    const { state, nodeKind, nodeId } = session;
    if (state === 'OPEN' && holderOf(session) === 'helper' && nodeKind !== 'INGEST') urls.add(nodeId);
  }
  return urls.size === 0 ? ['http://PARSEABLE:8000'] : [...urls];
}

/** A sentence without a full stop. */
export function statisticsText({ retentionDays }: FieldStatistics): string {
  const until =
    retentionDays === undefined
      ? `for ever, because ${STREAM} has no retention`
      : `until ${counted(retentionDays + RETENTION_LAG_DAYS, 'day')} after their events at the latest`;
  return `Parseable keeps up to 50 values of each field of each file in its stream ${STREAM}. A purge does not remove them, and SQL returns them ${until}`;
}

/** Each query node needs the request: one that loads `pstats` later would overwrite the retention. */
export function retentionCommand(nodeUrls: readonly string[], days: number): `curl ${string}` {
  const policy = JSON.stringify([{ description: 'statistics', action: 'delete', duration: `${days}d` }]);
  return `curl -u admin -X PUT -H 'Content-Type: application/json' -d '${policy}' ${urlsOf(nodeUrls, '/retention')}`;
}

/** Each query node needs the request, because it also clears that node's hot tier. */
export function deleteCommand(nodeUrls: readonly string[]): `curl ${string}` {
  return `curl -u admin -X DELETE ${urlsOf(nodeUrls, '')}`;
}

function urlsOf(nodeUrls: readonly string[], below: string): string {
  return nodeUrls.map((url) => quoted(`${url}/api/v1/logstream/${STREAM}${below}`)).join(' ');
}

/** Whether the stream is one that Parseable would write. */
export function isParseableStream(stream: Stream): boolean {
  return stream.prefix === prefixOf(stream);
}

/** For the answer to a delete, because its caller may be removing a leaked secret. */
export function afterDeleteLines(
  stream: Stream,
  withFlags = (command: string): string => command,
): readonly string[] {
  if (stream.state !== 'DELETED' || !isParseableStream(stream)) return [];
  const due = new Date(stream.purgeAfterMs ?? 0).toISOString();
  return [
    `Parseable's SQL can read the stream until its purge, which is due at ${due}. An admin can purge it at once (with access control, not the one who deleted it): ${withFlags(`sexton purge now ${streamWord(stream)}`)}`,
    `By default, Parseable also keeps values of the events in its stream ${STREAM}, even after the purge. That command shows how to remove them.`,
  ];
}
