/** Checks the bucket as the nodes do, with the credentials in this environment, and reports where deletes do not reach. */
import type { BucketInspection } from '../../service/objectstore/bucket-inspection.js';
import type {
  Capabilities,
  ObjectStoreError,
  StoreErrorKind,
} from '../../service/objectstore/object-store.js';
import { systemClock } from '../../shared/clock.js';
import { silentLogger } from '../../shared/logger.js';
import { DOCTOR, type NextCommand, quoted } from '../error-advice.js';
import { type Finding, error, notice, ok, warning } from './finding.js';

/** Parseable's deployment file, and the metadata of a stream that need not exist. */
const READ_KEYS = ['.parseable/.parseable.json', 'sexton-doctor/.stream/.stream.json'];

/** A wrong endpoint, bucket, region or account fails the probe in one of these ways. */
const MAY_BE_WRONG_URL: readonly StoreErrorKind[] = [
  'TRANSIENT',
  'NO_SUCH_BUCKET',
  'BAD_CREDENTIALS',
  'INVALID',
];

/** Throws INVALID_ARGUMENT if `url` is not valid. */
export async function examineBucket(
  url: string,
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
  onRequestsLeft: (count: number) => void,
): Promise<BucketInspection> {
  const [{ parseObjectStoreUrl, resolveObjectStoreConfig }, { openObjectStore }, { inspectBucket }] =
    await Promise.all([
      import('../../service/objectstore/object-store-url.js'),
      import('../../service/objectstore/open-object-store.js'),
      import('../../service/objectstore/bucket-inspection.js'),
    ]);
  const config = resolveObjectStoreConfig(parseObjectStoreUrl(url), env);
  const store = await openObjectStore(config, { clock: systemClock, logger: silentLogger });
  try {
    return await inspectBucket(store, READ_KEYS, { signal }, onRequestsLeft);
  } finally {
    await store.close();
  }
}

/**
 * The store has accepted `url`, which therefore contains no credentials. `clusterId`: the cluster that was examined; undefined = not
 * known. Only what an operator can change is a warning.
 */
export function judgeBucket(
  url: string,
  bucket: BucketInspection,
  clusterId: string | undefined,
): readonly Finding[] {
  const { description, probe, readErrors } = bucket;
  const isUrlInDoubt = probe instanceof Error && MAY_BE_WRONG_URL.includes(probe.kind);
  const again: NextCommand = `${DOCTOR} --object-store ${isUrlInDoubt ? 'URL' : quoted(url)}`;
  const failed = ({ problem, remedy }: ObjectStoreError): Finding =>
    error(
      `${description}: ${problem}`,
      remedy ?? 'correct this cause; the nodes send the same request, with their own credentials and network',
      again,
    );
  const findings = [
    ...(probe instanceof Error ? [failed(probe)] : judgeCapabilities(description, probe, again)),
    ...readErrors.map(failed),
    ...judgeOwner(bucket, clusterId),
    ...judgeLifecycle(bucket, again),
    ...judgeCopies(bucket, again),
  ];
  const passes =
    !(probe instanceof Error) &&
    probe.writeProblem === undefined &&
    findings.every(({ severity }) => severity !== 'error');
  return passes ? [ok(`${description} passes the probe of the nodes`), ...findings] : findings;
}

function judgeCapabilities(
  description: string,
  { limits = [], writeProblem }: Capabilities,
  again: NextCommand,
): readonly Finding[] {
  if (writeProblem === undefined) return limits.map(ok);
  const lost = ['scans are not saved', ...limits].join('; ');
  return [
    warning(`${description} accepts no writes: ${writeProblem}`, `purges need no writes, but ${lost}`, again),
  ];
}

function judgeOwner(
  { description, marker }: BucketInspection,
  clusterId: string | undefined,
): readonly Finding[] {
  if (marker === undefined) return [];
  const owner = marker.clusterId;
  if (owner === undefined)
    return [
      error(
        `the ownership marker of ${description} is damaged, or a newer version wrote it`,
        'nodes that cannot read the marker purge nothing: upgrade them, or restore the marker',
        'sexton status',
      ),
    ];
  if (clusterId === undefined || owner === clusterId) return [];
  return [
    error(
      `${description} belongs to the cluster ${owner}, and this one is ${clusterId}`,
      'give each cluster its own bucket, and check which one the nodes use',
      'sexton status',
    ),
  ];
}

function judgeLifecycle(
  { markerExpiresBy, commandToShow }: BucketInspection,
  again: NextCommand,
): readonly Finding[] {
  const show = commandToShow('lifecycle') ?? again;
  if (!(markerExpiresBy instanceof Error))
    return markerExpiresBy.map(({ id, prefix }) =>
      error(
        `the lifecycle rule '${id}' removes objects below '${prefix}', also the ownership marker`,
        'limit the rule to other prefixes: without the marker, another cluster can take the bucket',
        show,
      ),
    );
  const { kind, problem, remedy, command } = markerExpiresBy;
  const message = `the lifecycle rules are not known: ${problem}`;
  const advice = `check that no rule removes objects below .sexton/${remedy === undefined ? '' : `, and ${remedy}`}`;
  if (kind !== 'UNSUPPORTED' && kind !== 'INVALID') return [warning(message, advice, show)];
  if (command !== undefined) return [notice(message, advice, command)];
  return [ok('the lifecycle rules are not known: the store does not show them')];
}

function judgeCopies({ copies, commandToShow }: BucketInspection, again: NextCommand): readonly Finding[] {
  if (copies === undefined) return [];
  const { replicatedPrefixes, softDelete, failure } = copies;
  const found: Finding[] = [];
  if (failure !== undefined)
    found.push(
      warning(`it is not known whether the store keeps copies: ${failure}`, 'repeat the check', again),
    );
  else if (replicatedPrefixes === undefined)
    found.push(
      ok(
        'the store does not show this identity whether the bucket is replicated; purge receipts record that',
      ),
    );
  else if (replicatedPrefixes.length > 0)
    found.push(
      warning(
        `${replicatedPrefixes.includes('') ? 'all objects' : `the objects below ${replicatedPrefixes.map(quoted).join(', ')}`} are replicated: the replicas keep a purged stream, unless the rule also replicates the deletes of versions, as MinIO does by default`,
        "if a purge must be final, check the replicas after it; if they must survive a purge, replicate no deletes ('mc replicate export' shows MinIO's rules)",
        commandToShow('replication') ?? again,
      ),
    );
  if (softDelete === 'unknown') {
    const message =
      'Sexton cannot read the setting for soft delete, which keeps purged objects; purge receipts record it as unknown';
    const show = commandToShow('softDelete');
    found.push(show === undefined ? ok(message) : notice(message, 'check it if a purge must be final', show));
  }
  if (softDelete === 'enabled')
    found.push(
      notice(
        'soft delete keeps purged objects for a while',
        'if a purge must be final, switch it off, and wait until its period has passed',
        commandToShow('softDelete') ?? again,
      ),
    );
  if (softDelete === 'default')
    found.push(
      warning(
        'soft delete keeps purged objects for a while, unless it has been switched off for this bucket',
        'add soft-delete=true to the URL of the bucket; or, if a purge must be final, switch it off, wait until its period has passed, and add soft-delete=false',
        commandToShow('softDelete') ?? again,
      ),
    );
  return found;
}
