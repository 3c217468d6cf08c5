/**
 * Whose object is this? An object below the prefix of a deleted stream is taken for that stream's, unless there is evidence against it.
 * {@link EVIDENCE} says which evidence counts in which phase, and {@link Rules} recognises it. `findings.ts` collects it from listings,
 * and words it for the operator. This folder is pure.
 *
 * Two rules are shared with the audit, and therefore lie in `bucket-layout/`: `foreign-data.ts` and `incarnation-of-metadata.ts`.
 *
 * `relative` is a key without the prefix of its stream. `writtenMs` is real time, not the store's.
 */
import type { BucketLayout } from '../../bucket-layout/bucket-layout.js';
import { backupSignOf, foreignSignOf, isInDotFolder } from '../../bucket-layout/foreign-data.js';
import { SKEW_MS } from '../../bucket-layout/incarnation-of-metadata.js';
import { endsInIncarnation, layoutOf } from '../../bucket-layout/layouts.js';
import {
  mayHaveLostSuccessor,
  mayHaveLostUndelete,
  type LostRevisions,
} from '../../catalog/cluster/after-restore.js';
import { firstDeadlineOf, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { StreamRecord } from '../../catalog/types.js';
import { HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';

/** Events still arrive for a moment after a delete, and the clocks of nodes differ. */
export const EVENT_MARGIN_MS = MINUTE_MS;
/** An object gets its time when its upload begins, or before its file is moved. The events in it may be this much older or newer. */
const UPLOAD_MARGIN_MS = HOUR_MS;
/** The store's clock may have been this much further behind at a create than it is now. */
const CREATE_MARGIN_MS = MINUTE_MS;
/** One writer without a session can have so many uploads in flight. */
export const LATE_OBJECTS_MAX = 9;

const NUMBERED_FOLDER = /^\d+\//;

/**
 * `stops`: nothing more is deleted. `asks`: the same, until an operator chooses `--discard-new-writes`. That answer covers every
 * `asks` until the prefix is first emptied (`service/catalog/purges/commands.ts`). `-`: the phase does not look for this evidence. To fill such
 * a cell, also let the phase run the collector in `findings.ts` that has the evidence.
 */
type Effect = 'stops' | 'asks' | '-';
/** `chosen`: only below a prefix that a caller chose. `refill`: a purge whose prefix has already been empty. */
type Row = readonly [
  prefixes: 'all' | 'chosen',
  lastLook: Effect,
  purge: Effect,
  refill: Effect,
  sweep: Effect,
];

/* oxfmt-ignore */ // -- the columns must stay aligned
const EVIDENCE = {
  //                     prefixes  last look  purge    refill   sweep
  // Somebody else has data here (P13).
  prefixInsideOthers:   ['all',    'stops',   'stops', 'stops', 'stops'],
  foreignName:          ['chosen', 'stops',   'stops', 'stops', 'stops'],
  backupName:           ['all',    'stops',   'stops', 'stops', 'stops'],
  internalStream:       ['all',    'stops',   '-',     '-',     '-'],
  symbolicLink:         ['all',    'stops',   '-',     '-',     '-'],
  olderDotFolder:       ['chosen', 'asks',    'asks',  'asks',  'stops'],
  olderNumberedFolder:  ['all',    'asks',    'asks',  'asks',  'stops'],
  olderObject:          ['chosen', 'asks',    '-',     '-',     '-'],
  strayObject:          ['all',    'asks',    '-',     '-',     '-'],
  // A later incarnation has the prefix (P12, P10).
  newIncarnation:       ['chosen', 'asks',    'asks',  'asks',  'stops'],
  lostSuccessor:        ['chosen', '-',       'asks',  'asks',  'stops'],
  // The stream is still in use (P14, P10).
  lostUndelete:         ['all',    'asks',    '-',     '-',     '-'],
  lateObject:           ['all',    'asks',    '-',     '-',     '-'],
  newEvents:            ['all',    'asks',    '-',     'asks',  'asks'],
  // The stream was put back (P8). Until the prefix has been empty, its own objects look the same.
  writtenBeforeDelete:  ['all',    '-',       '-',     'asks',  'stops'],
  dataBesideMetadata:   ['all',    '-',       '-',     'asks',  'stops'],
  manyObjects:          ['all',    '-',       '-',     'asks',  'stops'],
} as const satisfies Record<string, Row>;
type Evidence = keyof typeof EVIDENCE;

/** Whether this evidence keeps the objects of the stream in its present phase. */
export function counts(evidence: Evidence, stream: StreamRecord): boolean {
  const row = EVIDENCE[evidence];
  if (row[0] === 'chosen' && !stream.prefixReusable) return false;
  const effect = effectOf(row, stream);
  if (effect !== 'asks') return effect === 'stops';
  // Below the level of `keptObjects`, the answer promised to spare dot folders.
  return evidence === 'olderDotFolder' ? !stream.purge.discardsDotFolders : !stream.purge.discardNewWrites;
}

function effectOf([, lastLook, purge, refill, sweep]: Row, stream: StreamRecord): Effect {
  if (stream.state === 'DELETED') return lastLook;
  if (stream.state === 'PURGED') return sweep;
  return stream.purge.wasEmptied ? refill : purge;
}

/**
 * Whether to read the metadata for a new incarnation. `latest`: the record as it is now, so that an answer reaches a running purge.
 * There is one exception to the table: while the nodes confirm an empty prefix (P15), a new incarnation counts despite the answer.
 */
export function readsMetadata(stream: StreamRecord, latest: StreamRecord | undefined): boolean {
  if (stream.state !== 'PURGING') return counts('newIncarnation', stream);
  const isDeleting = latest?.state === 'PURGING' && !latest.purge.emptied;
  return stream.prefixReusable && (!isDeleting || counts('newIncarnation', latest));
}

/** For a stream that is PURGING: whether its prefix has been empty, so that only late uploads may be deleted (P8). */
export function expectsOnlyLateUploads(stream: StreamRecord): boolean {
  const signs: Evidence[] = ['newEvents', 'writtenBeforeDelete', 'dataBesideMetadata', 'manyObjects'];
  return signs.some((evidence) => counts(evidence, stream));
}

/** So soon after the delete, unclear metadata is normal for a young stream. The purge reads the metadata again before each request (P12). */
export function isTooEarlyForMetadata(stream: StreamRecord, nowMs: number): boolean {
  return nowMs < tombstoneOf(stream).deleteTimeMs + 2 * SKEW_MS;
}

/** An object from before this time cannot belong to the incarnation that was created at `createdMs`. */
export function firstWriteMsOf({ createdMs }: { readonly createdMs: number }): number {
  return createdMs - SKEW_MS;
}

interface Circumstances {
  /** The real time of the delete. */
  readonly deletedMs: number;
  /** How far committed time is ahead of real time. */
  readonly committedAheadMs: number;
  readonly lostRevisions: readonly LostRevisions[];
}

/** Recognises the evidence about one stream, in the order of the table. Evidence that does not count is never recognised. */
export class Rules {
  readonly stream: StreamRecord;
  readonly layout: BucketLayout;
  readonly mayHaveLostSuccessor: boolean;
  readonly mayHaveLostUndelete: boolean;
  readonly #deletedMs: number;
  readonly #committedAheadMs: number;

  constructor(stream: StreamRecord, { deletedMs, committedAheadMs, lostRevisions }: Circumstances) {
    this.stream = stream;
    this.layout = layoutOf(stream);
    this.mayHaveLostSuccessor =
      counts('lostSuccessor', stream) && mayHaveLostSuccessor(stream, lostRevisions);
    this.mayHaveLostUndelete = mayHaveLostUndelete(stream, lostRevisions);
    this.#deletedMs = deletedMs;
    this.#committedAheadMs = committedAheadMs;
  }

  /** What the name shows: a tenant's marker, another complete stream, or a backup. */
  foreignNameOf(relative: string): string | undefined {
    if (counts('foreignName', this.stream)) return foreignSignOf(this.layout.keys, relative);
    return counts('backupName', this.stream) ? backupSignOf(relative) : undefined;
  }

  isInOlderDotFolder(relative: string, writtenMs: number): boolean {
    const { stream, layout } = this;
    return (
      writtenMs < stream.createTimeMs - SKEW_MS &&
      isInDotFolder(layout.keys, relative) &&
      // Below an adopted prefix of the default layout, everything belonged to one stream.
      !endsInIncarnation(stream.prefix) &&
      counts('olderDotFolder', stream)
    );
  }

  /** In a bucket that has `web/2025/`, the stream `web` can get the incarnation 2025. In a writer's layout it gets all of `web/`. */
  isInOlderNumberedFolder(relative: string, writtenMs: number, isCurrent: boolean): boolean {
    const { stream, layout } = this;
    const isOlder = writtenMs < stream.createTimeMs - this.#committedAheadMs - UPLOAD_MARGIN_MS;
    if (!isOlder || !counts('olderNumberedFolder', stream)) return false;
    if (!stream.prefixReusable) return !this.#ownsOlderObject(relative, isCurrent);
    // An adoption as deleted has judged the contents.
    const wasAlive = tombstoneOf(stream).deleteTimeMs > stream.createTimeMs;
    return wasAlive && layout.writer !== undefined && NUMBERED_FOLDER.test(relative);
  }

  /**
   * The object or old version was there before the stream, and no rule above says so. The store's clock may have drifted ahead since the write, so
   * its own time must show that too. The time 0 stands for one that the store does not know.
   */
  isOlderObject(relative: string, writtenMs: number, storeTimeMs: number, isCurrent: boolean): boolean {
    const { stream } = this;
    const limitMs = stream.createTimeMs - this.#committedAheadMs - CREATE_MARGIN_MS;
    return (
      storeTimeMs > 0 &&
      Math.max(writtenMs, storeTimeMs) < limitMs &&
      !isFolderMarker(relative) &&
      counts('olderObject', stream) &&
      !this.#ownsOlderObject(relative, isCurrent) &&
      !(isCurrent && this.isInOlderDotFolder(relative, writtenMs)) &&
      !this.isInOlderNumberedFolder(relative, writtenMs, isCurrent)
    );
  }

  #ownsOlderObject(relative: string, isCurrent: boolean): boolean {
    const { origin, incarnation, tombstoneRevision } = this.stream;
    const firstRevision: number = incarnation;
    switch (origin) {
      case 'CREATED':
        return false;
      // Below a prefix that was empty, an old time shows only a copy that has kept its time, or a wrong clock.
      // The listing of the create did not show old versions and uploads.
      case 'CREATED_EMPTY':
        return isCurrent;
      case 'ADOPTED':
        return true;
      // Only an adoption gives a stream its tombstone with its first entry.
      case undefined:
        return (
          tombstoneRevision === firstRevision ||
          (this.ownsWritersObjects && this.layout.keys.isOwnName(relative))
        );
    }
  }

  /** A record without an origin is taken for an adoption of what the writer has stored, because most of its streams began so. */
  get ownsWritersObjects(): boolean {
    return this.stream.origin === undefined && this.layout.writer !== undefined;
  }

  /** The writer cannot have written this key. That is evidence only beside its metadata, which shows that the writer was here. */
  isStray(relative: string): boolean {
    const { writer, keys } = this.layout;
    return (
      writer !== undefined &&
      !keys.isInWritersPlace(relative) &&
      !isFolderMarker(relative) &&
      counts('strayObject', this.stream)
    );
  }

  /** Only metadata that was written since the delete can belong to a later incarnation. Its content decides. */
  mayBeNewMetadata(writtenMs: number): boolean {
    return writtenMs > this.#deletedMs - SKEW_MS && counts('newIncarnation', this.stream);
  }

  /** A successor begins after the fence of the prefix, which ends more than SKEW_MS after the grace period (P11). */
  showsLostSuccessor(writtenMs: number): boolean {
    return this.mayHaveLostSuccessor && writtenMs > firstDeadlineOf(this.stream) + SKEW_MS;
  }

  /** The time of creation that is assumed for such a successor. With it, {@link firstWriteMsOf} gives the limit above. */
  get successorCreatedMs(): number {
    return firstDeadlineOf(this.stream) + 2 * SKEW_MS;
  }

  /** If a restore may have lost an undelete, any newer object or upload is a sign of use. */
  showsLostUndelete(writtenMs: number): boolean {
    return (
      this.mayHaveLostUndelete && writtenMs > this.#deletedMs + SKEW_MS && counts('lostUndelete', this.stream)
    );
  }

  /** Only the time of its upload is known. The files of a node prove nothing here, because it uploads and rewrites them at every start. */
  isLateObject(relative: string, writtenMs: number): boolean {
    const { keys } = this.layout;
    return (
      writtenMs > this.#deletedMs + UPLOAD_MARGIN_MS &&
      keys.eventTimeMs(relative) === undefined &&
      !keys.recurs(relative) &&
      !keys.isOwnName(relative) &&
      !isFolderMarker(relative) &&
      counts('lateObject', this.stream)
    );
  }

  /**
   * A node that was away uploads the events that it accepted before the delete, however late. The time in the key therefore decides.
   * Events that are dated ahead count from their upload.
   */
  hasNewEvents(relative: string, writtenMs: number): boolean {
    const limitMs = this.#deletedMs + EVENT_MARGIN_MS;
    return (
      writtenMs > limitMs &&
      (this.layout.keys.eventTimeMs(relative) ?? -Infinity) > limitMs &&
      counts('newEvents', this.stream)
    );
  }

  /** In key order, every file with new events comes after this key. */
  get newEventsStartAfter(): string {
    return this.stream.prefix + this.layout.keys.eventsStartAfter(this.#deletedMs + EVENT_MARGIN_MS);
  }

  wasWrittenBeforeDelete(relative: string, writtenMs: number): boolean {
    return (
      this.isData(relative) &&
      writtenMs < this.#deletedMs - UPLOAD_MARGIN_MS &&
      counts('writtenBeforeDelete', this.stream)
    );
  }

  isData(relative: string): boolean {
    return !this.layout.keys.recurs(relative);
  }

  /** Beside data, this key shows a copy. A copy has manifests even if `cp web/*` has left out the metadata folder. */
  isMetadataOfCopy(relative: string): boolean {
    const { stream, layout } = this;
    const isMetadata =
      layout.keys.makesStream(relative) || (stream.prefixReusable && layout.keys.isManifest(relative));
    return isMetadata && counts('dataBesideMetadata', stream);
  }

  /** Any number of such objects may be late uploads. One other object among them makes their number count. */
  isFromLateNode(relative: string): boolean {
    return this.stream.prefixReusable && this.layout.keys.isFromLateNode(relative);
  }

  areManyObjects(count: number): boolean {
    return count > LATE_OBJECTS_MAX && counts('manyObjects', this.stream);
  }
}

/** The empty key is the marker of the prefix itself. */
export function isFolderMarker(relative: string): boolean {
  return relative === '' || relative.endsWith('/');
}
