/**
 * P3: decides which purges have to wait for which sessions. Each session has one number, its *drain watermark*: the revision at
 * which it was opened, 0 if it covers earlier drains, or the highest revision that it has reported as drained. A purge waits for
 * every session that has the stream in its scope and whose watermark is below the revision that the purge needs:
 *
 * - the stream's tombstone, if the session's reports cover every deleted stream. A draining stream cannot be undeleted, so this is
 *   its last tombstone, and a report from before an undelete is below it.
 * - otherwise the beginning of the stream's drain. The session's node may keep a deleted stream until then.
 *
 * A session also names the streams that its node has loaded again after it had released them. Only the purges of these
 * streams wait. One stream whose clients never stop must not delay the purges of all later ones (P5). An operator can decide
 * to discard what such clients write. That removes this second condition, but never the first. A session may also name a stream
 * that has not drained at all, for example a held one, in order to report later drains. That counts as the first condition.
 *
 * A purge must not begin if its drain is beyond `coveredIndex`: a session may have been opened just before the drain and not
 * be known here yet. Pure bookkeeping without a clock. `SessionLeases` decides when a session ends.
 */
import { drainRevisionOf } from '../../catalog/streams/milestones.js';
import type { Incarnation, Revision, SessionId, SessionRecord, StreamRecord } from '../../catalog/types.js';
import type { LogIndex } from '../../../shared/ids.js';
import { countUpTo } from '../../../shared/sorted.js';
import type { TakenUpStream, WaitingSessions } from '../api/session-api.js';
import { type DrainingPurge, type SessionDrain, SessionGroup } from './session-group.js';

/** Limit of waiting purges that are remembered. Further ones wait too; the purger's regular poll checks them again. */
const WAITING_PURGES_MAX = 100_000;
export const NODE_IDS_MAX = 20;

/** A session that names a stream. */
interface Naming extends TakenUpStream {
  readonly id: SessionId;
  readonly nodeId: string;
}

export interface AwaitedSession {
  readonly id: SessionId;
  /** Why it delays the stream, if its holder knows. */
  readonly problem?: string | undefined;
}

export class SessionBarrier {
  /** By the scope and the meaning of reports. No group is empty. */
  readonly #groups = new Map<string, SessionGroup>();
  readonly #members = new Map<SessionId, { readonly key: string; readonly group: SessionGroup }>();
  /** The members that an alarm may name: all but the expired sessions of writers, of which a crash loop leaves tens of thousands. */
  readonly #examined = new Map<SessionId, SessionGroup>();
  readonly #waiting = new Map<Incarnation, DrainingPurge>();
  /** The sessions that name each stream. */
  readonly #takenUp = new Map<Incarnation, Map<SessionId, Naming>>();
  /** What the waiting purges need from a group, ascending. Computed when it is asked for. */
  readonly #needed = new Map<SessionGroup, readonly Revision[]>();
  #coveredIndex: LogIndex = 0;
  /** The highest drain of a purge that had to wait. */
  #latestDrain: Revision = 0;
  /** A waiting purge may have become ready since the last {@link takeFreed}. */
  #mayHaveFreed = false;

  /** All sessions opened at or before this index are known here. 0: the sessions are not loaded yet. */
  get coveredIndex(): LogIndex {
    return this.#coveredIndex;
  }

  cover(index: LogIndex): void {
    this.#mayHaveFreed ||= this.#coveredIndex < this.#latestDrain;
    this.#coveredIndex = Math.max(this.#coveredIndex, index);
  }

  /**
   * Adds or updates a session. `takenUp`: the streams that it names although the watermark covers them. `countsDeletes`:
   * the watermark covers every stream that was deleted by then, not only those that were draining. `isWriter`: the wait for it
   * is routine once it has expired.
   */
  set(
    { id, nodeId, state, scope }: Pick<SessionRecord, 'id' | 'nodeId' | 'state' | 'scope'>,
    drainWatermark: Revision,
    takenUp: readonly TakenUpStream[] = [],
    countsDeletes = false,
    isWriter = false,
  ): void {
    const key = JSON.stringify([countsDeletes, scope?.tenants, scope?.namePrefixes]);
    if (this.#members.get(id)?.key !== key) this.delete(id);
    const group = this.#groups.get(key) ?? new SessionGroup(scope, countsDeletes);
    const before = group.get(id);
    const isExpired = state === 'EXPIRED';
    const isSame = before?.drainWatermark === drainWatermark && before.isExpired === isExpired;
    if (isSame && before.takenUp.length === 0 && takenUp.length === 0) return;
    // The lowest watermark may cost a pass over the group, so it is not read while no purge waits.
    const lowest = this.#waiting.size > 0 ? group.lowestWatermark : Infinity;
    this.#name(id, nodeId, before?.takenUp ?? [], takenUp);
    this.#groups.set(key, group);
    this.#members.set(id, { key, group });
    if (isExpired && isWriter) this.#examined.delete(id);
    else this.#examined.set(id, group);
    group.set(id, { id, nodeId, isExpired, drainWatermark, takenUp });
    this.#mayHaveFreed ||= lowest < this.#latestDrain && group.lowestWatermark > lowest;
  }

  delete(id: SessionId): void {
    const member = this.#members.get(id);
    if (member === undefined) return;
    const { key, group } = member;
    this.#name(id, '', group.get(id)?.takenUp ?? [], []);
    this.#members.delete(id);
    this.#examined.delete(id);
    group.delete(id);
    this.#mayHaveFreed = true;
    if (group.size > 0) return;
    this.#groups.delete(key);
    this.#needed.delete(group);
  }

  /** True if the purge of a DRAINING stream may begin. If not, {@link takeFreed} returns the stream later. */
  readyToBegin(stream: StreamRecord): boolean {
    const { incarnation } = stream;
    const wanted = drainingPurge(stream);
    if (this.#isFree(incarnation, wanted)) {
      this.#forget(incarnation);
      return true;
    }
    const known = this.#waiting.get(incarnation);
    if (known?.discardNewWrites === wanted.discardNewWrites) return false;
    if (this.#waiting.size < WAITING_PURGES_MAX || known !== undefined) {
      this.#waiting.set(incarnation, wanted);
      this.#needed.clear();
      this.#latestDrain = Math.max(this.#latestDrain, wanted.drainRevision);
    }
    return false;
  }

  /** The stream was paused or changed in another way. If its purge still has to wait, the purger asks again. */
  streamChanged({ incarnation }: StreamRecord): void {
    this.#forget(incarnation);
  }

  /** The sessions that have not drained a DRAINING stream, and that an alarm may name. Those that give a cause come first. */
  undrainedBy(stream: StreamRecord): readonly AwaitedSession[] {
    const purge = drainingPurge(stream);
    const sessions: AwaitedSession[] = this.#undrained(stream.incarnation, purge);
    for (const [id, group] of this.#examined) {
      const session = group.get(id);
      if (session !== undefined && session.drainWatermark < group.needs(purge)) sessions.push({ id });
    }
    return sessions;
  }

  /** Returns the purges that no longer have to wait. Each is returned once. */
  takeFreed(): readonly Incarnation[] {
    if (!this.#mayHaveFreed) return [];
    this.#mayHaveFreed = false;
    const freed: Incarnation[] = [];
    for (const [incarnation, waiting] of this.#waiting) {
      if (this.#isFree(incarnation, waiting)) freed.push(incarnation);
    }
    for (const incarnation of freed) this.#forget(incarnation);
    return freed;
  }

  get waitingPurges(): number {
    return this.#waiting.size;
  }

  /** The streams of {@link waitingPurges} that still get events, whatever else they wait for. */
  get stillSentTo(): readonly Incarnation[] {
    const streams: Incarnation[] = [];
    for (const [incarnation, waiting] of this.#waiting)
      if (this.#naming(incarnation, waiting).some(({ isUndrained }) => isUndrained !== true))
        streams.push(incarnation);
    return streams;
  }

  /** The number of purges that wait for a session: it has not drained them, or it names their streams. */
  waitingOn(id: SessionId): number {
    const group = this.#members.get(id)?.group;
    const session = group?.get(id);
    if (group === undefined || session === undefined) return 0;
    const { drainWatermark } = session;
    const named = session.takenUp.filter(({ incarnation, isUndrained }) => {
      const waiting = this.#waiting.get(incarnation);
      if (waiting === undefined || (waiting.discardNewWrites && isUndrained !== true)) return false;
      return group.isAbout(waiting) && group.needs(waiting) <= drainWatermark;
    });
    const needed = this.#neededFrom(group);
    return needed.length - countUpTo(needed, (revision) => revision <= drainWatermark) + named.length;
  }

  /** The highest revision that a waiting purge needs from this session. Undefined: the session has reached them all. */
  awaitedRevision(id: SessionId): Revision | undefined {
    const group = this.#members.get(id)?.group;
    const highest = group && this.#neededFrom(group).at(-1);
    return highest !== undefined && highest > (group?.get(id)?.drainWatermark ?? 0) ? highest : undefined;
  }

  /** The number of sessions that at least one purge waits for. */
  get awaitedSessions(): number {
    let count = 0;
    for (const group of this.#groups.values()) count += group.countBelow(this.#neededFrom(group).at(-1) ?? 0);
    return count;
  }

  /** The sessions that a purge waits for: they have not drained the stream, or they name it. `ids`: those of `nodeIds`. */
  waitingFor(stream: StreamRecord): WaitingSessions & { readonly ids: readonly SessionId[] } {
    const purge = drainingPurge({ ...stream, drainRevision: stream.drainRevision ?? 0 });
    let count = 0;
    const behind: SessionDrain[] = [];
    for (const group of this.#groups.values()) {
      const below = group.countBelow(Math.min(group.needs(purge), purge.drainRevision));
      count += below;
      for (const session of ofFirstNodes(group.sorted, below)) behind.push(session);
    }
    for (const { id } of this.#undrained(stream.incarnation, purge)) {
      const group = this.#members.get(id)?.group;
      const session = group?.get(id);
      if (group === undefined || session === undefined || session.drainWatermark < group.needs(purge))
        continue;
      count += 1;
      behind.push(session);
    }
    behind.sort((a, b) => a.drainWatermark - b.drainWatermark);
    const shown = ofFirstNodes(behind, behind.length);
    const nodeIds = [...new Set(shown.map(({ nodeId }) => nodeId))];
    const silentNodeIds = nodeIds.filter((id) => shown.every((one) => one.nodeId !== id || one.isExpired));
    const takenUp = this.#naming(stream.incarnation, purge)
      .filter(({ isUndrained }) => isUndrained !== true)
      .map(({ nodeId, lastSeenTimeMs }) => ({ nodeId, lastSeenTimeMs }))
      .sort((a, b) => b.lastSeenTimeMs - a.lastSeenTimeMs)
      .slice(0, NODE_IDS_MAX);
    return { count, nodeIds, silentNodeIds, takenUp, ids: shown.map(({ id }) => id) };
  }

  /** The number of streams that a session names. */
  takenUpBy(id: SessionId): number {
    return this.#members.get(id)?.group.get(id)?.takenUp.length ?? 0;
  }

  #isFree(incarnation: Incarnation, purge: DrainingPurge): boolean {
    return this.#isDrained(purge) && this.#naming(incarnation, purge).length === 0;
  }

  #isDrained(purge: DrainingPurge): boolean {
    if (purge.drainRevision > this.#coveredIndex) return false;
    for (const group of this.#groups.values()) if (group.lowestWatermark < group.needs(purge)) return false;
    return true;
  }

  /** The sessions that delay the purge by naming its stream. A session cannot name a stream outside its scope. */
  #naming(incarnation: Incarnation, purge: DrainingPurge): Naming[] {
    return [...(this.#takenUp.get(incarnation)?.values() ?? [])].filter(
      ({ id, isUndrained }) =>
        (isUndrained === true || !purge.discardNewWrites) &&
        this.#members.get(id)?.group.isAbout(purge) === true,
    );
  }

  #undrained(incarnation: Incarnation, purge: DrainingPurge): Naming[] {
    return this.#naming(incarnation, purge)
      .filter(({ isUndrained }) => isUndrained === true)
      .sort((a, b) => Number(a.problem === undefined) - Number(b.problem === undefined));
  }

  #name(
    id: SessionId,
    nodeId: string,
    before: readonly TakenUpStream[],
    after: readonly TakenUpStream[],
  ): void {
    for (const stream of after) {
      const naming = this.#takenUp.get(stream.incarnation) ?? new Map<SessionId, Naming>();
      this.#mayHaveFreed ||= naming.get(id)?.isUndrained === true && stream.isUndrained !== true;
      this.#takenUp.set(stream.incarnation, naming.set(id, { ...stream, id, nodeId }));
    }
    if (before.length === 0) return;
    const stays = new Set(after.map(({ incarnation }) => incarnation));
    for (const { incarnation } of before) {
      if (stays.has(incarnation)) continue;
      const naming = this.#takenUp.get(incarnation);
      naming?.delete(id);
      if (naming?.size === 0) this.#takenUp.delete(incarnation);
      this.#mayHaveFreed = true;
    }
  }

  #forget(incarnation: Incarnation): void {
    if (this.#waiting.delete(incarnation)) this.#needed.clear();
  }

  #neededFrom(group: SessionGroup): readonly Revision[] {
    let needed = this.#needed.get(group);
    if (needed === undefined) {
      needed = Array.from(this.#waiting.values(), (purge) => group.needs(purge))
        .filter((revision) => revision > 0)
        .sort((a, b) => a - b);
      this.#needed.set(group, needed);
    }
    return needed;
  }
}

function drainingPurge(stream: StreamRecord): DrainingPurge {
  const drainRevision = drainRevisionOf(stream);
  const { tenant, name, tombstoneRevision = drainRevision, purge } = stream;
  return { tenant, name, tombstoneRevision, drainRevision, discardNewWrites: purge.discardNewWrites };
}

/** The first of `count` sessions, up to the one that completes the limit of nodes. */
function ofFirstNodes(sessions: readonly SessionDrain[], count: number): readonly SessionDrain[] {
  const nodeIds = new Set<string>();
  let end = 0;
  while (end < count && nodeIds.size < NODE_IDS_MAX) nodeIds.add(sessions[end++]?.nodeId ?? '');
  return sessions.slice(0, end);
}
