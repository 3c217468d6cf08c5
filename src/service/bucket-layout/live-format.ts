/**
 * What a check must know about the files of a live stream. Pure.
 *
 * Data files lie in one folder for each day. A manifest lists data files. A snapshot has entries, and each entry names a
 * manifest. A query returns the rows of a data file once for each way that leads to it from a snapshot.
 *
 * A writer stores the data file first, then the manifest, then the snapshot. Retention removes the entries of a day first,
 * and then its folder. Listings have the snapshots before the days.
 */

/** A day in UTC, as `YYYY-MM-DD`. */
export type Day = string;

/** A file in the folder of a day. */
export interface DayPath {
  readonly day: Day;
  /** Equal for the key of a file and for every way in which metadata spells it. */
  readonly id: string;
}

/** A path as metadata has it. */
export interface NamedPath extends DayPath {
  /** What comes before the folder of the day. See {@link LiveFormat.baseOf}. */
  readonly base: string;
}

export type LiveKey =
  /** `nodeId`: the ingest node that owns the snapshot. Only that node removes its entries. */
  | { readonly kind: 'snapshot'; readonly hasPolicy: boolean; readonly nodeId: string | undefined }
  | ({ readonly kind: 'manifest' | 'data' | 'otherInDay' } & DayPath)
  /** The columns of the stream, as one node knows them. Queries merge all schemas. */
  | { readonly kind: 'schema' }
  /** In a folder that makes every retention run of the stream fail. */
  | { readonly kind: 'blocksRetention' }
  | { readonly kind: 'other' };

export interface SnapshotEntry extends NamedPath {
  /** Exactly as in the snapshot. */
  readonly path: string;
  /** The writer's own statistics. They need not agree with the manifest. */
  readonly events: number;
  readonly storedBytes: number;
}

export interface Snapshot {
  readonly entries: readonly SnapshotEntry[];
  /** `off`: a user has removed the policy. `absent`: the file says nothing about a policy. */
  readonly retention: { readonly days: number } | 'off' | 'absent';
  /** It has a format whose writers are known to keep a schema beside it. */
  readonly needsSchema?: true;
  /** When the writer created the stream, by its own clock. Absent: unknown. */
  readonly createdMs?: number;
  /** The same, but also absent if the events choose their own time, which may be earlier. */
  readonly eventsFromMs?: number;
}

export interface ManifestFile extends NamedPath {
  readonly rows: number;
  readonly sizeBytes: number;
}

/** A column of a schema, or a part of a nested column. Two schemas conflict if they have different types for one path. */
export interface Column {
  /** The top-level column that `path` begins with. */
  readonly name: string;
  readonly path: string;
  readonly type: string;
}

/** Thrown by a {@link FileParser}. The message completes the sentence "The file …". */
export class UnreadableFile extends Error {
  override readonly name = 'UnreadableFile';
  /** `oversized`: the file may be valid, but it exceeds a limit. */
  readonly fault: 'corrupt' | 'oversized';

  constructor(fault: 'corrupt' | 'oversized', message: string) {
    super(message);
    this.fault = fault;
  }
}

/** Parses a file piece by piece, after decompression. Both methods throw {@link UnreadableFile}. */
export interface FileParser<T> {
  push(piece: Uint8Array): void;
  end(): T;
}

/**
 * The kinds of findings, in the order in which they are reported. DAMAGE: queries are wrong or fail, or data is kept or deleted against
 * the operator's will. NOTICE: worth knowing.
 */
export const SEVERITIES = {
  DELETE_PENDING: 'DAMAGE',
  CONFLICTING_SCHEMAS: 'DAMAGE',
  MISSING_DATA: 'DAMAGE',
  MISSING_SNAPSHOT: 'DAMAGE',
  PATH_OUTSIDE_STREAM: 'DAMAGE',
  FILE_IN_NO_MANIFEST: 'DAMAGE',
  MANIFEST_IN_NO_SNAPSHOT: 'DAMAGE',
  DANGLING_ENTRY: 'DAMAGE',
  DUPLICATE_ENTRY: 'DAMAGE',
  DUPLICATE_FILE: 'DAMAGE',
  MISSING_FILE: 'DAMAGE',
  WRONG_SIZE: 'DAMAGE',
  CORRUPT_METADATA: 'DAMAGE',
  RETENTION_STALLED: 'DAMAGE',
  RETENTION_BLOCKED: 'DAMAGE',
  RETENTION_LOST: 'DAMAGE',
  RETENTION_ON_HOLD: 'DAMAGE',
  DATA_OLDER_THAN_STREAM: 'NOTICE',
  OVERSIZED_METADATA: 'NOTICE',
  DAY_WITHOUT_MANIFESTS: 'NOTICE',
  PAST_RETENTION: 'NOTICE',
  STATISTICS_OF_PURGED: 'NOTICE',
  OLD_VERSIONS: 'NOTICE',
  UNFINISHED_UPLOADS: 'NOTICE',
} as const;

/** The findings whose effect, cause and remedy depend on the program that writes the stream. */
export type FormatFindingKind = Exclude<
  keyof typeof SEVERITIES,
  'MISSING_DATA' | 'OLD_VERSIONS' | 'UNFINISHED_UPLOADS'
>;

/**
 * What changes the explanation of a finding. `emptied`: the stream has no object left. `waiting`: the next retention run
 * removes the entry. `goneNode`: no retention run removes it. `schema`: the file is a schema. `othersRemain`: only the
 * snapshot with the policy is missing.
 */
export type Circumstance = 'emptied' | 'recreated' | 'waiting' | 'goneNode' | 'schema' | 'othersRemain';

export interface FindingFacts {
  /** Of the stream. '' = no tenant. */
  readonly tenant: string;
  readonly name: string;
  /** How many of the objects have each circumstance. */
  readonly circumstances: Readonly<Partial<Record<Circumstance, number>>>;
  readonly objects: number;
  readonly rows: number;
  readonly surplusRows: number;
  readonly dayCount: number;
  /** The policy that the finding is about. */
  readonly retentionDays: number | undefined;
  /** One of the days is older than every entry. */
  readonly isBeforeEntries: boolean;
  /** The top-level columns whose types conflict. */
  readonly columns: readonly string[];
}

/** Whole sentences for an operator. They contain no text from the bucket, except escaped names of columns. */
export interface Explanation {
  /** What a user sees. */
  readonly effect: string;
  readonly cause: string;
  readonly remedy: string;
}

/** For an explanation whose remedy makes Parseable load an old `.stream.json`. */
export const OLD_RETENTION =
  'A restored or copied .stream/.stream.json brings back its old retention policy, which runs at the next start, even under a hold: correct or remove its field "retention" first.';

/** For an explanation: how to restore `what`. Every remedy that brings back metadata has these steps. */
export const restoreSteps = (what: string): string =>
  `Stop all nodes of Parseable, because a running node overwrites restored metadata. If the stream has a marker below .tombstones/, remove that first, or Parseable erases the stream again. Restore ${what} from old versions, a replica or a backup. ${OLD_RETENTION} Then start the nodes. A restored .schema hides newer columns until you send an event that has them.`;

/** For an explanation: the check of its stream with one flag. */
export function checkCommand({ tenant, name }: FindingFacts, flag: string): string {
  const stream = tenant === '' ? name : `${tenant}/${name}`;
  return `\`sexton check ${stream.startsWith('-') ? `${flag} -- ${stream}` : `${stream} ${flag}`}\``;
}

export interface LiveFormat {
  /** `relative`: the key without the prefix of the stream. */
  classify(relative: string): LiveKey;
  /** Below the prefix of the stream. Ends in `/`. */
  folderOf(day: Day): string;
  /** The `base` of a path that begins with the prefix of a stream. */
  baseOf(prefix: string): string;
  /** Whether paths may begin with a directory, by the object that describes the deployment. */
  mayBeOnDisk(deployment: Uint8Array | undefined): boolean;
  /** All keys are below the prefix of the stream. */
  readonly snapshots: {
    /** The common beginning of their keys. */
    readonly keysPrefix: string;
    /** The one that has the retention policy. */
    readonly policyKey: string;
    /** Also true for the keys of old versions, which the check does not read. */
    makesStream(relative: string): boolean;
  };
  /** `key`: below the prefix of the stream. `blankBytes`: the size of a schema without columns. */
  readonly schema: { readonly key: string; readonly blankBytes: number };
  /** The top-level folders that may lack a snapshot. Undefined: any may, because the deployment does not use a local disk. */
  foldersWithoutSnapshot(deployment: Uint8Array | undefined): readonly string[] | undefined;
  snapshotParser(): FileParser<Snapshot>;
  manifestParser(): FileParser<readonly ManifestFile[]>;
  schemaParser(): FileParser<readonly Column[]>;
  /** From this time on, a retention run deletes the day. */
  expiryMs(day: Day, retentionDays: number): number;
  /** A working deployment begins and finishes a retention run in every period of this length. */
  readonly retentionPeriodMs: number;
  explain(kind: FormatFindingKind, facts: FindingFacts): Explanation;
  /** The place where the writer keeps values from the events of all streams of a tenant. */
  readonly statistics: {
    prefixOf(tenant: string): string;
    /** The name of the stream that a key below that prefix describes. Undefined: none, or several. */
    streamOf(relative: string): string | undefined;
  };
  /** An object in the folder of an expired day makes the next retention run remove the entries of that day. */
  readonly repair: {
    /** The name of that object. Queries must ignore it. */
    readonly fileName: string;
    /** Why this does not work for the streams of a tenant. Undefined: it works. */
    obstacle(tenant: string): string | undefined;
    /** What the operator must do after the object is written. */
    readonly nextStep: string;
    /** Lines for an operator: how to remove entries by hand from the snapshot of a node that is gone. */
    editOf(snapshotKey: string, paths: readonly string[]): string;
  };
}
