/** The files of a live Parseable stream, and the rules of its retention, as of version 2.9.5. Pure. */
import { parseObject } from '../json-object.js';
import type { LiveFormat } from '../live-format.js';
import { HOUR_MS } from '../../shared/time-units.js';
import { PARSEABLE_DEPLOYMENT } from './deployment.js';
import { explainEdit, explainFinding } from './live-explanations.js';
import { manifestParser, snapshotParser } from './live-files.js';
import { classifyLiveKey, folderOfDay, idOf, POLICY_FILE, streamOfStatistics } from './live-keys.js';
import { prefixOfParseableStream } from './prefix.js';
import { isStreamJson, METADATA_KEYS_PREFIX } from './stream-metadata.js';

export const PARSEABLE_LIVE_FORMAT: LiveFormat = {
  classify: classifyLiveKey,
  folderOf: folderOfDay,
  baseOf: idOf,
  mayBeOnDisk: (deployment) => ((deployment && parseObject(deployment)?.['mode']) ?? 'drive') === 'drive',
  snapshots: { keysPrefix: METADATA_KEYS_PREFIX, policyKey: POLICY_FILE, makesStream: isStreamJson },
  snapshotParser,
  manifestParser,
  // A run keeps the current day in UTC, and as many days before it as the policy says.
  expiryMs: (day, retentionDays) => Date.parse(day) + (retentionDays + 1) * 24 * HOUR_MS,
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
        : "Parseable's retention does not delete the objects of a stream that has a tenant",
    nextStep:
      "Parseable's next retention run removes the entries: at local midnight, or when the query or standalone node starts. Every ingest node must be up at that run and must hold the stream (GET /api/v1/logstream/NAME/info answers 200 on it): a node that has forgotten the stream writes an empty snapshot. Then run the check again.",
    editOf: explainEdit,
  },
};
