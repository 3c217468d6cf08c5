/**
 * What a member remembers of the commands that it applies: how many changes were worth restoring, and the protections that no backup
 * has yet. A follower remembers them too, because its leader may end before it has recorded them.
 */
import { isDeepStrictEqual } from 'node:util';
import { readMeta } from '../catalog/queries.js';
import type { AppliedDecision, CatalogReader, Command, CommandKind, StreamRecord } from '../catalog/types.js';
import type { AppliedCommand } from '../node/driver/applier.js';
import { Condition } from '../../shared/condition.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import {
  type HoldOrPause,
  keyOf,
  pauseProtections,
  policyProtection,
  protectedStream,
  type Protection,
  wholePolicy,
} from './protections.js';

/** Between two backups. */
export const PROTECTIONS_MAX = 10_000;
/** Further room, of which each principal gets only a share. A busy one therefore cannot take it from the others. */
export const RESERVE = { entriesMax: 2_000, shareMax: 500 };
/** A follower does not learn of backups. */
const FOLLOWER_KEEPS_MS = 10 * MINUTE_MS;

const UNNAMED_KEY = keyOf({ kind: 'unnamed' });

/** A restored cluster repeats these by itself, or has no use for them. */
const ROUTINE: ReadonlySet<CommandKind> = new Set([
  'openSession',
  'closeSession',
  'expireSession',
  'recordAbsences',
  'raiseGeneration',
  'recordPurgeProgress',
  'markEmptied',
  'beginSweep',
  'recordSweep',
  'forgetStream',
]);

interface Entry {
  readonly protection: Protection;
  readonly sequence: number;
  /** Committed time. */
  readonly addedMs: number;
  /** The principal whose command has taken the place. Undefined: there is no access control, or Sexton itself. */
  readonly by: string | undefined;
}

export class ChangeRecord {
  /** Notified when {@link sequence} rises. */
  readonly changed = new Condition();
  /** By key, in the order of their sequence. */
  readonly #entries = new Map<string, Entry>();
  /** How many entries each principal has. */
  readonly #counts = new Map<Entry['by'], number>();
  #changeCount = 0;
  #sequence = 0;

  /** Of the changes that are worth restoring. */
  get changeCount(): number {
    return this.#changeCount;
  }

  /** Rises with each of those, and with each protection. A repeated call changes nothing, but its first try may not be recorded. */
  get sequence(): number {
    return this.#sequence;
  }

  /** `catalog`: after these commands. */
  add(commands: readonly AppliedCommand[], catalog: CatalogReader): void {
    const sequence = this.#sequence;
    for (const { envelope, result, decision } of commands) {
      if (!result.ok) continue;
      const { command } = envelope;
      if (result.changed && isWorthRestoring(command, result.stream)) {
        this.#changeCount++;
        this.#sequence++;
      }
      if (decision === undefined) continue;
      for (const protection of this.#protectionsOf(decision, result.stream))
        this.#put(protection, 'by' in command ? command.by : undefined, catalog);
    }
    if (this.#sequence > sequence) this.changed.notify();
  }

  after(sequence: number): readonly Protection[] {
    return [...this.#entries.values()].flatMap((each) => (each.sequence > sequence ? each.protection : []));
  }

  /** Whether the latest protections of this principal may have found no room. */
  isFullFor(by: Entry['by']): boolean {
    return this.#entries.has(UNNAMED_KEY) && !this.#hasRoomFor(by);
  }

  /** A backup has everything up to `sequence`. */
  forgetUpTo(sequence: number): void {
    this.#forgetWhile((each) => each.sequence <= sequence);
  }

  /** For a member that does not lead, or has only just begun to. */
  forgetOld(catalog: CatalogReader): void {
    if (this.#entries.size === 0) return;
    const untilMs = readMeta(catalog).committedTimeMs - FOLLOWER_KEEPS_MS;
    this.#forgetWhile(({ addedMs }) => addedMs < untilMs);
  }

  #forgetWhile(isOld: (entry: Entry) => boolean): void {
    for (const [key, entry] of this.#entries) {
      if (!isOld(entry)) return;
      this.#entries.delete(key);
      this.#count(entry.by, -1);
    }
  }

  #count(by: Entry['by'], change: 1 | -1): void {
    const count = (this.#counts.get(by) ?? 0) + change;
    if (count === 0) this.#counts.delete(by);
    else this.#counts.set(by, count);
  }

  #hasRoomFor(by: Entry['by']): boolean {
    const beyond = this.#entries.size - PROTECTIONS_MAX;
    return beyond < 0 || (beyond < RESERVE.entriesMax && (this.#counts.get(by) ?? 0) < RESERVE.shareMax);
  }

  #put(wanted: Protection, by: Entry['by'], catalog: CatalogReader): void {
    const known = this.#entries.get(keyOf(wanted));
    if (isDeepStrictEqual(known?.protection, wanted)) return;
    const addedMs = readMeta(catalog).committedTimeMs;
    const fits = known !== undefined || this.#hasRoomFor(by);
    const protection: Protection = fits ? wanted : { kind: 'unnamed', timeMs: addedMs };
    const key = keyOf(protection);
    const replaced = this.#entries.get(key);
    if (replaced === undefined) this.#count(by, 1);
    this.#entries.delete(key);
    const sequence = ++this.#sequence;
    this.#entries.set(key, { protection, sequence, addedMs, by: replaced === undefined ? by : replaced.by });
  }

  /** A delete protects nothing. But after an undelete, its deadline is later than that of the delete which a rollback brings back. */
  #protectionsOf(decision: AppliedDecision, stream: StreamRecord | undefined): readonly Protection[] {
    if (decision.kind !== 'DELETE') return protectionsOf(decision, stream);
    const undelete = this.#entries.get(keyOf({ kind: 'undelete', stream }))?.protection;
    const purgeAfterMs = stream?.purgeAfterMs;
    return undelete?.kind === 'undelete' && purgeAfterMs !== undefined ? [{ ...undelete, purgeAfterMs }] : [];
  }
}

function protectionsOf(decision: AppliedDecision, record: StreamRecord | undefined): readonly Protection[] {
  const { kind, timeMs, by, reason = '', ended, isInRecovery } = decision;
  const signature = { timeMs, ...(by !== undefined && { by }) };
  const stream = record && protectedStream(record);
  const end = (begun: HoldOrPause): Protection => ({
    ...begun,
    isEnded: true,
    ...(isInRecovery ? { isInRecovery } : signature),
  });
  const endedPause = pauseProtections(ended, stream).map(end);
  if (kind === 'PAUSE') return pauseProtections({ reason, ...signature }, stream);
  if (kind === 'RESUME') return endedPause;
  if (kind === 'SET_POLICY' || kind === 'REMOVE_POLICY')
    return [policyProtection(wholePolicy(decision), signature, isInRecovery)];
  if (stream === undefined) return [];
  if (kind === 'HOLD') return [{ kind: 'hold', stream, reason, ...signature }];
  if (kind === 'RELEASE' && ended !== undefined) return [end({ kind: 'hold', stream, ...ended })];
  return kind === 'UNDELETE' ? [...endedPause, { kind: 'undelete', stream, ...signature }] : [];
}

function isWorthRestoring({ kind }: Command, stream: StreamRecord | undefined): boolean {
  // The first report keeps the stream. The later ones only move a time.
  if (kind === 'recordLateEvents')
    return stream?.lateEvents?.firstTimeMs === stream?.lateEvents?.latestTimeMs;
  return !ROUTINE.has(kind);
}
