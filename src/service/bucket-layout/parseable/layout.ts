/** Parseable's layout: `name/`, or `tenant/name/`. Every incarnation of a stream has the same prefix. Pure. */
import { DAY_MS, HOUR_MS } from '../../../shared/time-units.js';
import type { BucketLayout, DeploymentFormat } from '../bucket-layout.js';
import { parseObject } from '../json-object.js';
import type { LiveFormat } from '../live-format.js';
import { ownerOf } from '../segments.js';
import { isInternalStream } from './internal-streams.js';
import { PARSEABLE_KEYS } from './keys.js';
import { explainEdit, explainFinding } from './live-explanations.js';
import { manifestParser, snapshotParser } from './live-files.js';
import { classifyLiveKey, folderOfDay, idOf, POLICY_FILE, streamOfStatistics } from './live-keys.js';
import { schemaParser } from './live-schema.js';
import { parseableStreamOfPrefix, prefixOfParseableStream, streamNameOf } from './prefix.js';
import { isStreamJson, METADATA_KEYS_PREFIX } from './stream-metadata.js';

const REGISTERED_NODE = /^\.parseable\/(ingestor|querier|indexer|prism)\.([^/]+)\.json$/;
const NO_TENANT = 'DEFAULT_TENANT';
const DELETIONS_FOLDER = '.tombstones/';
const FIELD_STATS_STREAM = 'pstats';

/**
 * What Parseable keeps outside its users' streams. Pure.
 *
 *   .parseable/.parseable.json                  the deployment; it can contain password hashes
 *   .parseable/<type>.<node>.json               one for each node; it contains a login
 *   .tombstones/[<tenant>/]<stream>/.tombstone  written by version 3 before it deletes a stream, and removed at the end
 *
 * Parseable reads only that key. On a local disk, its empty folder stays for good.
 */
const PARSEABLE_DEPLOYMENT: DeploymentFormat = {
  key: '.parseable/.parseable.json',
  idOf(bytes) {
    const file = parseObject(bytes);
    const id = file?.['deployment_id'];
    return typeof id === 'string' && typeof file?.['server_mode'] === 'string' ? id : undefined;
  },
  registryFolder: '.parseable/',
  databaseMarkerKey: '.parseable/postgres-metastore-id',
  registeredNode(key) {
    const match = REGISTERED_NODE.exec(key);
    return match === null ? undefined : { nodeId: match[2] ?? '', ingests: match[1] === 'ingestor' };
  },
  urlOfNode(bytes) {
    const address = parseObject(bytes)?.['domain_name'];
    return typeof address === 'string' && URL.canParse(address) ? new URL(address).origin : undefined;
  },
  deletionsFolder: DELETIONS_FOLDER,
  deletionMarkerKeys(prefix) {
    // On a local disk, Parseable does not encode names.
    const stream = parseableStreamOfPrefix(prefix);
    const plain = stream === undefined ? prefix : `${stream.tenant && `${stream.tenant}/`}${stream.name}/`;
    return Array.from(new Set([prefix, plain]), (folder) => `${DELETIONS_FOLDER}${folder}.tombstone`);
  },
  stuckDeletionAdvice:
    "A large stream takes time. If this lasts, Parseable's log has the cause. A query node tries again only when it starts, so restart it. " +
    "On a local disk, give all of the stream's folder to Parseable's user with chown -R. " +
    'See docs/parseable/alarms.md#a-delete-that-parseable-does-not-finish',
  isInternalStream,
  fieldStatsStream: FIELD_STATS_STREAM,
  checkpointKey: ({ tenant, prefix }) =>
    `${prefixOfParseableStream(tenant, FIELD_STATS_STREAM)}.stream/checkpoints/${prefix.split('/').at(-2)}.json`,
};

/** The files of a live Parseable stream, and the rules of its retention, in versions 2.9.5 to 3.2.10. Pure. */
const PARSEABLE_LIVE_FORMAT: LiveFormat = {
  classify: classifyLiveKey,
  folderOf: folderOfDay,
  baseOf: idOf,
  mayBeOnDisk: (deployment) => ((deployment && parseObject(deployment)?.['mode']) ?? 'drive') === 'drive',
  snapshots: { keysPrefix: METADATA_KEYS_PREFIX, policyKey: POLICY_FILE, makesStream: isStreamJson },
  schema: { key: '.stream/.schema', blankBytes: '{"fields":[],"metadata":{}}'.length },
  foldersWithoutSnapshot: (deployment) =>
    (deployment && parseObject(deployment)?.['mode']) === 'drive'
      ? [
          '.parseable',
          '.users',
          '.alerts',
          '.settings',
          '.targets',
          '.keystone',
          '.tombstones',
          'lost+found',
          NO_TENANT,
        ]
      : undefined,
  snapshotParser,
  manifestParser,
  schemaParser,
  // A run keeps the current day in UTC, and as many days before it as the policy says.
  expiryMs: (day, retentionDays) => Date.parse(day) + (retentionDays + 1) * DAY_MS,
  // Runs begin at local midnight. The longest day has 25 hours, and a run gets two more.
  retentionPeriodMs: 27 * HOUR_MS,
  explain: explainFinding,
  statistics: {
    prefixOf: (tenant) => prefixOfParseableStream(tenant, PARSEABLE_DEPLOYMENT.fieldStatsStream),
    streamOf: streamOfStatistics,
  },
  repair: {
    fileName: 'sexton-repair.txt',
    obstacle: (tenant) =>
      tenant === ''
        ? undefined
        : "before 3.2.7, Parseable's retention deletes in the wrong folder if a stream has a tenant, and the bucket does not show the version",
    nextStep:
      "Parseable's next retention run removes the entries: at local midnight, or when the query or standalone node starts. Every ingest node must be up at that run and must hold the stream (GET /api/v1/logstream/NAME/info answers 200 on it): a node that has forgotten the stream writes an empty snapshot. Then run the check again.",
    editOf: explainEdit,
  },
};

export const PARSEABLE_LAYOUT = {
  name: 'parseable',
  writer: 'Parseable',
  defaultPrefix: prefixOfParseableStream,
  streamAt: (prefix) => ownerOf(prefix, prefix.slice(0, -1).split('/'), streamNameOf),
  keys: PARSEABLE_KEYS,
  deployment: PARSEABLE_DEPLOYMENT,
  liveFormat: PARSEABLE_LIVE_FORMAT,
} satisfies BucketLayout;
