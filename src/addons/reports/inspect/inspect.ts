/** One scan of Parseable's bucket without a cluster. It gets a store that cannot write. */
import { setMaxListeners } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { openLister } from '../../../service/audit/audit.js';
import { notReady, readBucketFacts } from '../../../service/audit/bucket-facts.js';
import type { Finding } from '../../../service/audit/findings.js';
import { ListingFailed, type Lister } from '../../../service/audit/lister.js';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import { CheckBudget } from '../check/budget.js';
import type { MetadataParser } from '../check/parse-file.js';
import { ParserPair } from '../check/parser-process.js';
import { ReadAhead } from '../check/read-ahead.js';
import type { ObjectReader } from '../../../service/objectstore/object-store.js';
import type { ObjectStoreConfig } from '../../../service/objectstore/object-store-url.js';
import { openReadOnlyStore } from '../../../service/objectstore/open-object-store.js';
import { parseOwnerMarker } from '../../../service/objectstore/owner-marker.js';
import { OWNERSHIP_MARKER_KEY } from '../../../service/objectstore/reserved-keys.js';
import { SCAN_LIMITS } from '../scan/options.js';
import type { ScannedStream } from '../scan/report.js';
import { scanBucket } from '../scan/scan-bucket.js';
import { NOT_LISTED } from '../scan/stream-results.js';
import { noResults } from '../scan/tally.js';
import { systemClock, type Clock } from '../../../shared/clock.js';
import { silentLogger } from '../../../shared/logger.js';
import { mapParallel } from '../../../shared/parallel.js';
import { systemRandom, type Random } from '../../../shared/random.js';
import type { InspectedPrefix, Inspection, InspectionProgress } from './inspection.js';
import { isComplete, LiveStreams, STREAMS_MAX } from './live-streams.js';
import { blankRow, rowsOf, totalsOf, type Hidden } from './rows.js';
import { findStrayFolders, withStrays } from './stray-folders.js';

/** Findings about prefixes that are not live streams. */
const FINDINGS_MAX = 100_000;

export interface InspectRequest {
  /** Younger data without metadata is not called residue. */
  readonly minimumAgeMs: number;
  /** Younger files are not compared with the manifests. */
  readonly settleMs: number;
  readonly onProgress: (progress: InspectionProgress) => void;
  readonly signal: AbortSignal;
}

export interface InspectDeps {
  readonly store: ObjectReader;
  /** Of a local store. */
  readonly directory?: string | undefined;
  readonly parser: MetadataParser;
  readonly clock: Clock;
  readonly random: Random;
}

/** Throws like {@link inspect}. */
export async function inspectLocation(
  config: ObjectStoreConfig,
  request: InspectRequest,
): Promise<Inspection> {
  const store = await openReadOnlyStore(config, { clock: systemClock, logger: silentLogger });
  const parser = new ParserPair(systemClock);
  try {
    const directory = config.kind === 'local' ? config.directory : undefined;
    return await inspect({ store, directory, parser, clock: systemClock, random: systemRandom }, request);
  } finally {
    parser.stop();
    await store.close();
  }
}

/** Throws STORAGE_NOT_READY for a bucket that cannot be read or is not Parseable's, and the signal's reason. */
export async function inspect(deps: InspectDeps, request: InspectRequest): Promise<Inspection> {
  const { store, parser, clock, random } = deps;
  const { signal } = request;
  const startedMs = clock.monotonicMs();
  let progress: InspectionProgress = { streamCount: 0, streamsDone: 0, objectsListed: 0, bytesListed: 0 };
  const advance = (change: Partial<InspectionProgress>): void =>
    request.onProgress((progress = { ...progress, ...change }));
  setMaxListeners(0, signal); // One listener for each request that is in flight or waiting.
  const { lister, capabilities } = await openLister({ store, clock, random }, signal);
  const { catalog, strays, ...bucket } = await begin(deps, lister, (streamCount) => advance({ streamCount }));
  const { clusterId } = bucket;

  const findings: Finding[] = [];
  let findingCount = 0;
  const report = await scanBucket(
    {
      store,
      catalog,
      clusterId: undefined,
      budget: new CheckBudget(parser),
      readAhead: new ReadAhead(),
      settings: { requestsPerSecondMax: 0 },
      limits: {
        ...SCAN_LIMITS,
        streamsMax: catalog.count + 1,
        memoDaysMax: 0,
        prefixesAtOnce: 16,
        residueAgeMs: request.minimumAgeMs,
        settleMs: request.settleMs,
        checkpointEveryMs: Infinity,
      },
      takeTurn: nextTurn,
      clock,
      random,
      signal,
    },
    undefined,
    noResults(1, clock.wallMs()),
    {
      found: (finding) => {
        if (finding.kind !== 'USAGE' && ++findingCount <= FINDINGS_MAX) findings.push(finding);
      },
      listed: ({ objectsListed, bytesListed }) => advance({ objectsListed, bytesListed }),
      progressed: ({ streams }) => advance({ streamsDone: streams }),
      reached: () => Promise.resolve(),
    },
  );

  const doubts = await mapParallel(report.streams, 8, (stream) => doubtAbout(lister, stream));
  const streams = report.streams.filter((_, at) => doubts[at] === undefined);
  const blanks = [
    ...catalog.unlisted.map((folder) => blankRow(folder, 'UNCLEAR', 'the folder could not be listed')),
    ...catalog.all.map((stream) => blankRow(stream, 'LIVE', NOT_LISTED)),
    ...report.streams.map((stream, at) => blankRow(stream, 'LIVE', doubts[at])),
  ];
  const prefixes = withStrays(
    rowsOf(blanks, streams, findings, clusterId !== undefined, capabilities),
    strays,
  );
  const first = prefixes.find(({ verdict }) => verdict === 'INCOMPLETE');
  const unchecked = first && `${first.prefix}: ${first.leftOut}`;
  const incompleteReasons = [
    report.incompleteReason ?? doubts.find(Boolean) ?? unchecked,
    catalog.linkKey &&
      `${catalog.linkKey} is a symbolic link, which is not followed: mount the folder instead`,
    catalog.count >= STREAMS_MAX ? `only ${STREAMS_MAX} streams are checked` : undefined,
    findingCount > FINDINGS_MAX ? `only ${FINDINGS_MAX} other prefixes are counted` : undefined,
  ].filter((reason) => reason !== undefined);
  return {
    verdict: verdictOf(prefixes, incompleteReasons, { hasStrays: strays.length > 0, ...capabilities }),
    description: store.description,
    ...bucket,
    incompleteReasons,
    unknowns: [
      ...unknownsOf(prefixes, findings, clusterId, lister.versioned),
      ...(capabilities.limits ?? []),
    ],
    totals: totalsOf(prefixes, capabilities),
    prefixes,
    requestsMade: lister.counts.requestsMade + report.requestsMade,
    elapsedMs: Math.round(clock.monotonicMs() - startedMs),
  };
}

async function begin(
  { store, directory, clock }: InspectDeps,
  lister: Lister,
  onFound: (count: number) => void,
): Promise<
  Pick<Inspection, 'clusterId' | 'distributed'> & { readonly catalog: LiveStreams; readonly strays: string[] }
> {
  try {
    const marker = await lister.get(OWNERSHIP_MARKER_KEY);
    const clusterId = marker && (parseOwnerMarker(marker)?.clusterId ?? '');
    const facts = await readBucketFacts(lister, { clusterId: undefined }, store.description);
    if (!facts.isParseable) {
      const advice =
        clusterId === undefined
          ? 'Name the bucket or directory that Parseable writes to: its P_S3_BUCKET, P_AZR_CONTAINER or P_FS_DIR'
          : "A Sexton cluster owns it, and only its catalog knows the streams: run 'sexton usage' where that cluster can be reached";
      throw notReady(store.description, `${facts.note}. ${advice}`);
    }
    const catalog = await LiveStreams.find(lister, clock.wallMs(), onFound);
    const strays =
      directory === undefined
        ? []
        : await findStrayFolders(directory, await lister.get(WRITER_LAYOUT.deployment.key));
    return { clusterId, catalog, strays, distributed: facts.registeredNodes !== undefined };
  } catch (error) {
    if (error instanceof ListingFailed) throw notReady(store.description, error.message, error);
    throw error;
  }
}

/** A stream that is deleted during its check looks damaged. Undefined: its result stands. */
async function doubtAbout(lister: Lister, { prefix, isDamaged }: ScannedStream): Promise<string | undefined> {
  try {
    return !isDamaged || (await isComplete(lister, prefix))
      ? undefined
      : `${prefix} was deleted during the inspection`;
  } catch (error) {
    if (error instanceof ListingFailed) return error.message;
    throw error;
  }
}

function verdictOf(
  rows: readonly InspectedPrefix[],
  incompleteReasons: readonly string[],
  { hasStrays, hidesVersions = false, hidesUploads = false }: Hidden & { readonly hasStrays: boolean },
): Inspection['verdict'] {
  if (rows.some(({ damaged }) => damaged)) return 'DAMAGE';
  if (incompleteReasons.length > 0) return 'INCOMPLETE';
  const unowned = (['RESIDUE', 'UNCLEAR'] as const).find((kind) => rows.some((row) => row.kind === kind));
  const isPartial = hidesVersions || hidesUploads || rows.some(({ leftOut }) => leftOut !== '');
  return unowned ?? (hasStrays ? 'UNCLEAR' : isPartial ? 'PARTIAL' : 'OK');
}

function unknownsOf(
  rows: readonly InspectedPrefix[],
  findings: readonly Finding[],
  clusterId: string | undefined,
  isVersioned: boolean,
): string[] {
  return [
    clusterId !== undefined &&
      'which streams are deleted, held or being purged, and which damage is acknowledged: only the catalog records that',
    rows.some(({ kind }) => kind === 'RESIDUE') &&
      'whether residue was deleted on purpose: a stream that lost its metadata looks the same',
    'whether whole days or streams are missing: that needs an earlier scan',
    isVersioned &&
      rows.some(({ kind }) => kind === 'RESIDUE' || kind === 'UNCLEAR') &&
      'how much space old versions take in residue and in unclear folders: the sizes of these folders include their old versions',
    findings.some(({ kind, tooYoung }) => kind === 'UNFINISHED_UPLOAD' && tooYoung) &&
      'whether the uploads that are younger than the minimum age will finish: they are not counted',
  ].filter((text) => text !== false);
}
