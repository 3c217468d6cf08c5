/**
 * What a delete leaves in Parseable. By default, Parseable copies up to 50 values of each field of each uploaded file into its own stream
 * `pstats`, and keeps them when the stream is deleted. All streams share its manifests, so the values of one cannot be removed safely.
 * The helper gives `pstats` a retention instead (sync/retention-keeper.ts).
 */
import { WRITER_LAYOUT } from '../../service/bucket-layout/layouts.js';
import type { PurgeWait, SextonClient, Stream } from '../../client/index.js';
import { holderOf } from '../../shared/vocabulary/session-holders.js';
import { counted, quoted, streamWord } from '../../shared/text.js';
import { DAY_MS } from '../../shared/time-units.js';
import { readStoredRetention, type StorageReader } from './stored-retention.js';
import { prefixOf } from './stream-key.js';

export const STATISTICS_STREAM = WRITER_LAYOUT.deployment.fieldStatsStream;
/** Retention deletes whole days, at the first local midnight after a day has expired in UTC. */
const RETENTION_LAG_DAYS = 2;

export interface StatisticsReader extends StorageReader {
  readonly guards: Pick<SextonClient['guards'], 'getPolicy'>;
}

export interface FieldStatistics {
  readonly exists: boolean;
  /** Undefined: they are kept for ever. */
  readonly retentionDays: number | undefined;
  /** The longest retention that ends within the grace period, but at least Parseable's minimum of a day. */
  readonly fittingDays: number;
  /** The retention is missing, or longer than the grace period. */
  readonly outlastsGrace: boolean;
}

/** Reads the bucket, because asking a query node can make it overwrite the retention. Rejects with SextonError. */
export async function readFieldStatistics(
  client: StatisticsReader,
  tenant: string,
  signal: AbortSignal,
): Promise<FieldStatistics> {
  const { policy } = await client.guards.getPolicy({ signal });
  // Without a policy, the grace period is a day unless a flag changes it.
  const graceDays = Math.max(1, Math.floor((policy?.defaultGracePeriodMs ?? DAY_MS) / DAY_MS));
  const { hasMetadata, days } = await readStoredRetention(
    client,
    { tenant, name: STATISTICS_STREAM },
    signal,
  );
  return {
    exists: hasMetadata,
    retentionDays: days,
    fittingDays: Math.max(1, graceDays - RETENTION_LAG_DAYS),
    outlastsGrace: (days ?? Infinity) > graceDays,
  };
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

/** A sentence without a full stop. `lastEventMs`: the time of the last event of the purged streams, if the text is about some. */
export function statisticsText(
  { retentionDays, fittingDays }: FieldStatistics,
  lastEventMs?: number,
): string {
  const keptDays = (retentionDays ?? fittingDays) + RETENTION_LAG_DAYS;
  const end =
    lastEventMs === undefined
      ? `${counted(keptDays, 'day')} after their events at the latest`
      : expiryText((Math.floor(lastEventMs / DAY_MS) + keptDays) * DAY_MS);
  const until =
    retentionDays === undefined
      ? `until ${STATISTICS_STREAM} gets a retention. The helper sets one of ${counted(fittingDays, 'day')} after a delete, which keeps them until ${end}`
      : `until ${end}`;
  return `Parseable keeps up to 50 values of each field of each file in its stream ${STATISTICS_STREAM}. A purge does not remove them, and SQL returns them ${until}`;
}

/** A retention that was set only today has not run yet. */
function expiryText(expiryMs: number): string {
  const date = new Date(expiryMs).toISOString();
  return expiryMs > Date.now() + DAY_MS
    ? `${date} at the latest`
    : `${date}, or until the first midnight after the retention was set`;
}

/** Each query node needs the request: one that loads `pstats` later would overwrite the retention. */
export function retentionCommand(nodeUrls: readonly string[], days: number): `curl ${string}` {
  const policy = JSON.stringify([{ description: 'statistics', action: 'delete', duration: `${days}d` }]);
  return `curl -u admin -X PUT -H 'Content-Type: application/json' -d '${policy}' ${urlsOf(nodeUrls, '/retention')}`;
}

/**
 * Where to send the delete of `pstats`. A gateway passes it to its one query or standalone node. If there are several, each needs the
 * request, because it also clears that node's hot tier. Rejects with SextonError.
 */
export async function deleteTargets(
  client: Pick<SextonClient, 'sessions'>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const nodeUrls = await statisticsNodes(client, signal);
  if (nodeUrls.length > 1) return nodeUrls;
  for await (const session of client.sessions.list({}, { signal }))
    if (session.state === 'OPEN' && holderOf(session) === 'gateway') return [gatewayUrlOf(session.nodeId)];
  return nodeUrls;
}

/** The default id of a gateway has its host and the address at which it listens. Another id gets a placeholder. */
function gatewayUrlOf(nodeId: string): string {
  const [, hostname, host, port] = /^gateway (\S+) (\S+):([1-9]\d*)$/.exec(nodeId) ?? [];
  if (port === undefined) return 'http://GATEWAY:8080';
  return `http://${host === '0.0.0.0' || host === '[::]' ? hostname : host}:${port}`;
}

export function deleteCommand(nodeUrls: readonly string[]): `curl ${string}` {
  return `curl -u admin -X DELETE ${urlsOf(nodeUrls, '')}`;
}

function urlsOf(nodeUrls: readonly string[], below: string): string {
  return nodeUrls.map((url) => quoted(`${url}/api/v1/logstream/${STATISTICS_STREAM}${below}`)).join(' ');
}

/** Whether the stream is one that Parseable would write. */
export function isParseableStream(stream: Stream): boolean {
  return stream.prefix === prefixOf(stream);
}

/** For the answer to a delete, because its caller may be removing a leaked secret. `waits`: the leader's answer, or none if it is not known. */
export function afterDeleteLines(
  stream: Stream,
  waits: readonly PurgeWait[],
  withFlags = (command: string): string => command,
): readonly string[] {
  if (stream.state !== 'DELETED' || !isParseableStream(stream)) return [];
  // Every guard and every failure comes before the grace period.
  const [first] = waits;
  const dueMs = first?.kind === 'GRACE_PERIOD' || first?.kind === 'EXTENSION' ? first.endTimeMs : undefined;
  const details = withFlags(`sexton purge list ${streamWord(stream)}`);
  const delay = waits.some(({ needsDecision }) => needsDecision)
    ? `, which waits for a decision: ${details}`
    : `. To see what that waits for: ${details}`;
  const outlook =
    dueMs === undefined
      ? delay
      : `, which is due at ${new Date(dueMs).toISOString()}. An admin can purge it at once (with access control, not the one who deleted it): ${withFlags(`sexton purge now ${streamWord(stream)}`)}`;
  return [
    `Without the gateway, SQL can read the stream until its purge${outlook}`,
    `By default, Parseable also keeps values of the events in its stream ${STATISTICS_STREAM}, until the retention of that stream ends. 'purge now' gives the date, and shows how to remove them at once.`,
  ];
}
