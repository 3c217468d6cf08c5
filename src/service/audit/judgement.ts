/**
 * Judges a prefix by its contents and its owner. Pure.
 *
 * Residue is the exception. Whatever the catalog owns, a complete stream, and everything that is not log data is
 * never residue, however old it is. Residue needs a proof: a record, a receipt, or Parseable's own file names. The name of
 * a folder proves nothing, because years, shards and account numbers look like incarnations.
 */
import { DEFAULT_LAYOUT, endsInIncarnation, incarnationAt } from '../bucket-layout/default-layout.js';
import { nameOfPrefix, WRITER_LAYOUT } from '../bucket-layout/layouts.js';
import { mayHaveLostSuccessor } from '../catalog/cluster/after-restore.js';
import { prefixViolations } from '../catalog/names.js';
import { tombstoneOf } from '../catalog/streams/milestones.js';
import type { StreamRecord } from '../catalog/types.js';
import { joinNotes, quoted, streamWord } from '../../shared/text.js';
import type { BucketFacts } from './bucket-facts.js';
import type { PrefixView } from './catalog-port.js';
import type { Contents } from './contents.js';
import { type Finding, type FindingKind, type Totals, RESIDUE_KINDS } from './findings.js';
import type { TallyByAge } from './tally.js';

/** The store's time, and the limits that are measured by it. */
export interface Ages {
  /** The current time of the store. */
  readonly storeNowMs: number;
  /** The store's clock minus this cluster's time. */
  readonly clockOffsetMs: number;
  /** The maximum error of the offset. */
  readonly clockErrorMs: number;
  readonly minimumAgeMs: number;
}

/** Times of objects have a resolution of one second, and synchronised clocks still differ slightly. */
const LATE_MARGIN_MS = 2_000;

/** An object with a later time, in the store's time, was certainly written after the stream's tombstone. */
export function lateAfterMs(stream: StreamRecord, { clockOffsetMs, clockErrorMs }: Ages): number {
  return tombstoneOf(stream).deleteTimeMs + clockOffsetMs + clockErrorMs + LATE_MARGIN_MS;
}

export function youngAfterMs({ storeNowMs, minimumAgeMs }: Ages): number {
  return storeNowMs - minimumAgeMs;
}

export function isTooYoung(newestMs: number, ages: Ages): boolean {
  return newestMs > youngAfterMs(ages);
}

export function isLive(stream: StreamRecord | undefined): stream is StreamRecord {
  return stream !== undefined && stream.state !== 'PURGED';
}

/**
 * Whether this is a prefix of the default layout that no record has and no stream will get, because its incarnation is a
 * past log index. That does not show that a stream ever owned it.
 */
export function isPastIncarnation(prefix: string, view: PrefixView): boolean {
  const incarnation = defaultIncarnationOf(prefix);
  return (
    view.owner === undefined && incarnation > 0 && incarnation <= view.revision && !isLost(incarnation, view)
  );
}

/** The stream was created after the backup from which this catalog was restored. Nothing is known about it. */
function isLost(incarnation: number, { lostRevisions }: PrefixView): boolean {
  return lostRevisions.some(({ after, upTo }) => incarnation > after && incarnation <= upTo);
}

/** Whether the old cluster may have given this default prefix to a stream that the restored catalog does not contain. */
export function isLostPrefix(prefix: string, view: PrefixView): boolean {
  return isLost(defaultIncarnationOf(prefix), view);
}

/** 0: not a prefix of the default layout. */
function defaultIncarnationOf(prefix: string): number {
  return DEFAULT_LAYOUT.streamAt(prefix) === undefined ? 0 : (incarnationAt(prefix) ?? 0);
}

/** Why the objects may belong to a live stream, although it has no `stream.json`. Undefined: they cannot. */
export function aliveNote(
  contents: Contents,
  view: PrefixView,
  facts: Pick<BucketFacts, 'hasMetadata'>,
): string | undefined {
  const { prefix, hasCertainData } = contents;
  const { owner, lostRevisions } = view;
  const question =
    'this catalog has lost some of its history: is the stream alive? Ask its owner whether it was deleted, and check whether objects still arrive';
  if (owner === undefined && isLostPrefix(prefix, view))
    return `its incarnation is ${defaultIncarnationOf(prefix)}, and ${question}`;
  if (owner !== undefined && mayHaveLostSuccessor(owner, lostRevisions))
    return `the prefix may have been assigned again, and ${question}`;
  const isParseableStream = hasCertainData && !endsInIncarnation(prefix) && WRITER_LAYOUT.streamAt(prefix);
  return isParseableStream && !facts.hasMetadata
    ? 'Parseable wrote these files, but it does not keep its metadata in this bucket: is the stream alive?'
    : undefined;
}

/** Why apparent residue may be alive: its incarnation is higher than this catalog's revision. */
export function futureNote(prefix: string, view: PrefixView): string | undefined {
  const incarnation = defaultIncarnationOf(prefix);
  return incarnation > view.revision
    ? `its incarnation is ${incarnation}, but the catalog is only at revision ${view.revision}: was a backup restored?`
    : undefined;
}

export type Nature =
  | 'NOTHING'
  | 'COMPLETE_STREAM'
  | 'POSSIBLE_STREAM'
  | 'FORMER_INCARNATION'
  | 'RESIDUE'
  | 'FOREIGN';

/**
 * Classifies a prefix without a living owner. `contents` covers the whole prefix, or only the metadata for a complete
 * stream. `hasReceipt`: see `AuditCatalog.hasReceipt`.
 */
export function natureOf(
  contents: Contents,
  view: PrefixView,
  facts: BucketFacts,
  hasReceipt: boolean,
): Nature {
  if (contents.hasStreamJson) return 'COMPLETE_STREAM';
  if (contents.everything.isEmpty) return 'NOTHING';
  if (aliveNote(contents, view, facts) !== undefined) return 'POSSIBLE_STREAM';
  if (view.owner !== undefined || hasReceipt) return 'FORMER_INCARNATION';
  return hasLogData(contents, facts.isParseable) && nameOfPrefix(contents.prefix) !== undefined
    ? 'RESIDUE'
    : 'FOREIGN';
}

function hasLogData({ hasOwnName, hasCertainData }: Contents, isParseable: boolean): boolean {
  return hasCertainData || (hasOwnName && isParseable);
}

/** Why only a person can decide that a numbered folder is a stream from after the backup. Undefined: there is a proof. */
export function unprovenNote(
  contents: Contents,
  { owner }: PrefixView,
  isParseable: boolean,
): string | undefined {
  if (owner !== undefined || hasLogData(contents, isParseable)) return undefined;
  return `this numbered folder has no sign of log data, and may belong to another program. If it is a stream, run: ${adoptCommand(contents.prefix)}`;
}

/**
 * Why only a person can decide that a folder without a record or receipt may be purged. A stream in Sexton's own layout has no
 * metadata, even while it is alive. Undefined: the folder is not in that layout.
 */
export function numberedNote(prefix: string): string | undefined {
  return defaultIncarnationOf(prefix) === 0
    ? undefined
    : `another Sexton cluster may have assigned this numbered folder, and nothing shows that it was deleted. If it may be purged, run: ${adoptCommand(prefix)} --as deleted`;
}

function adoptCommand(prefix: string, named = nameOfPrefix(prefix)): string {
  const { tenant = '', name = 'NAME' } = named ?? {};
  return `sexton adopt ${quoted(streamWord({ tenant, name }))} --prefix ${quoted(prefix)}`;
}

/** Why AdoptStream would refuse the prefix, whatever it contains; undefined: it would not. */
export function ownershipObstacle(
  prefix: string,
  view: PrefixView,
  current: StreamRecord | undefined,
  nowMs: number,
): string | undefined {
  const violation = prefixViolations(prefix)[0];
  if (violation !== undefined) return `the prefix ${violation.description}`;
  if (isLive(view.above)) return `it lies inside the prefix of '${view.above.name}'`;
  if (view.ownedBelow > 0) return 'live streams own prefixes below it';
  if (view.fencedUntilMs !== undefined && view.fencedUntilMs > nowMs)
    return `after a purge, this prefix cannot be used again before ${new Date(view.fencedUntilMs).toISOString()}`;
  if (current?.state !== 'ACTIVE') return undefined;
  const taken = `the name has an ACTIVE stream, incarnation ${current.incarnation}`;
  // Once writers are admitted, the ACTIVE stream may have new data, which a delete would destroy.
  return view.areWritersWaiting === true && defaultIncarnationOf(prefix) > current.incarnation
    ? `${taken}. If the catalog has lost the delete of that stream, delete it again and repeat this command; otherwise adopt this folder under another name`
    : `${taken}; adopt it under another name: sexton adopt NEW_NAME --prefix ${quoted(prefix)}`;
}

/** Names an object that is not log data and that a purge of the prefix would delete; undefined: there is none. */
export function mixedNote(contents: Contents): string | undefined {
  if (contents.hiddenKey !== undefined)
    return `it contains ${JSON.stringify(contents.hiddenKey)}, which must never be touched`;
  const key = contents.other.totals().sampleKeys[0];
  return key === undefined
    ? undefined
    : `it also contains objects that are not log data, such as ${JSON.stringify(key)}`;
}

/** Why no stream may own the prefix, in any state. Undefined: nothing that was listed shows it. */
export function foreignNote({ foreign, dotFolderKey, hasStreamJson, prefix }: Contents): string | undefined {
  if (foreign !== undefined) return `it contains ${JSON.stringify(foreign.key)}, which is ${foreign.sign}`;
  // A live stream must not stay outside the catalog because of a stray folder. Its purge stops there.
  if (dotFolderKey === undefined || hasStreamJson || endsInIncarnation(prefix)) return undefined;
  return `it contains ${JSON.stringify(dotFolderKey)}, which must never be touched`;
}

/** The note for a complete stream below the prefix of a purged one. It applies unless its metadata shows that it is a new incarnation. */
export function returnedNote(stream: StreamRecord): string {
  const command = adoptCommand(stream.prefix, stream);
  return (
    'this stream was purged. Either somebody copied it back, or a node uploaded it late. ' +
    `To keep it, run: ${command}. To have it purged, add --as deleted --force`
  );
}

export function internalNote(name: string | undefined): string | undefined {
  return name !== undefined && WRITER_LAYOUT.deployment.isInternalStream(name)
    ? 'an internal stream of Parseable'
    : undefined;
}

interface Details {
  readonly stream?: StreamRecord | undefined;
  readonly obstacle: string | undefined;
  readonly note?: string | undefined;
  /** When Parseable began to delete the prefix itself, in the store's time. */
  readonly deletionBeganMs?: number | undefined;
}

const STILL_WRITTEN =
  "the folder also has recent data, so a node may still write to it. Stop that node. Once all data is old enough, 'sexton adopt --all --as deleted' offers the folder for a purge";

/** Old residue counts whatever lies beside it. A prefix with old and young data therefore gets a finding for each, like its uploads. */
export function residueFindings(
  kind: 'RESIDUE' | 'PURGED_PREFIX',
  prefix: string,
  tally: TallyByAge,
  ages: Ages,
  more: Details,
): Finding[] {
  const whole = finding(kind, prefix, tally.totals(), ages, more);
  if (!whole.tooYoung || tally.old.isEmpty) return [whole];
  const old = finding(kind, prefix, tally.old.totals(), ages, {
    ...more,
    obstacle: more.obstacle ?? STILL_WRITTEN,
  });
  return [
    more.obstacle === undefined ? { ...old, isAdoptableLater: true } : old,
    finding(kind, prefix, tally.young.totals(), ages, more),
  ];
}

/** Makes a finding. Tenant and name come from the stream, or otherwise from the prefix. */
export function finding(
  kind: FindingKind,
  prefix: string,
  totals: Totals,
  ages: Ages,
  more: Details,
): Finding {
  const { stream, obstacle, note, deletionBeganMs = -Infinity } = more;
  const { tenant, name } = stream ?? nameOfPrefix(prefix) ?? { tenant: '', name: undefined };
  const tooYoung = kind !== 'USAGE' && totals.newestMadeMs > 0 && isTooYoung(totals.newestMadeMs, ages);
  // A young prefix cannot be adopted as DELETED, but as ACTIVE.
  const adoptable = obstacle === undefined && (kind === 'UNKNOWN_STREAM' || !tooYoung);
  const text = joinNotes([note, obstacle]);
  // Nobody has work to do below a purged prefix. The helper relies on that to find a node that still writes there.
  const isInProgress = stream?.state !== 'PURGED' && (tooYoung || isTooYoung(deletionBeganMs, ages));
  const leftover = RESIDUE_KINDS.has(kind) && !isInProgress;
  return { kind, prefix, tenant, name, stream, ...totals, tooYoung, adoptable, leftover, note: text };
}

/** An undelete may still restore the objects, or the purge has not listed them yet. */
export function waitsForPurge(stream: StreamRecord | undefined): boolean {
  return stream !== undefined && !PURGE_HAS_BEGUN.has(stream.purge.phase) && stream.state !== 'PURGED';
}

const PURGE_HAS_BEGUN: ReadonlySet<StreamRecord['purge']['phase']> = new Set([
  'RUNNING',
  'RETRYING',
  'BLOCKED',
]);
