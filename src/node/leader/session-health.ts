/**
 * What the holders of open sessions last said about their nodes, and when. It exists only in the memory of the leader.
 * Pure: the monotonic time is an argument.
 */
import { isInScope } from '../../catalog/sessions/scope.js';
import type { SessionId, SessionRecord, StreamRecord } from '../../catalog/types.js';
import { type HolderKind, holderOf } from '../../shared/session-holders.js';
import { DAY_MS } from '../../shared/time-units.js';
import type { SessionReport, SessionTroubles, UnusableNode } from '../api/session-api.js';

/** The helper and the gateway report every 5 s, whatever the TTL of their sessions is. */
export const SILENT_AFTER_MS = 30_000;
/** A program that has been gone for this long was probably removed on purpose. */
const REMEMBERED_MS = DAY_MS;

interface Health {
  readonly record: SessionRecord;
  /** Undefined: no keep-alive has reached this leader. */
  readonly report: SessionReport | undefined;
  /** The last keep-alive, or when this leader learned of the session. */
  readonly heardMs: number;
  /** When a problem of the session last ended. Its node then needs one more upload deadline. */
  readonly recoveredMs: number;
}

export class SessionHealth {
  readonly #open = new Map<SessionId, Health>();
  /** The sessions that keep streams DELETED, with their reasons. */
  readonly #objections = new Map<SessionId, string>();
  /** The last sign of life of each program. It outlasts the program's sessions. */
  readonly #aliveMs = new Map<HolderKind, number>();

  /** Records the applied state of a session. `record` undefined: the session is gone. */
  learn(id: SessionId, record: SessionRecord | undefined, nowMs: number): void {
    const known = this.#open.get(id);
    if (record?.state !== 'OPEN') {
      this.#open.delete(id);
      this.#objections.delete(id);
      // A session of the helper ends before its lease only if somebody has released its node.
      if (known && holderOf(known.record) === 'helper' && nowMs - known.heardMs < known.record.ttlMs)
        this.#aliveMs.delete('helper');
    } else if (known === undefined) {
      this.#set({ record, report: undefined, heardMs: nowMs, recoveredMs: nowMs });
      // The helper may have objected to the previous leader.
      if (holderOf(record) === 'helper')
        this.#objections.set(id, `the helper has not yet reported which store ${record.nodeId} uses`);
    }
  }

  heard(record: SessionRecord, report: SessionReport, nowMs: number): void {
    const known = this.#open.get(record.id);
    const hasRecovered =
      known === undefined || isSilent(known, nowMs) || problemsIn(report) < problemsIn(known.report);
    this.#set({ record, report, heardMs: nowMs, recoveredMs: hasRecovered ? nowMs : known.recoveredMs });
    if (report.objection === undefined) this.#objections.delete(record.id);
    else this.#objections.set(record.id, report.objection);
  }

  objects(id: SessionId): boolean {
    return this.#objections.has(id);
  }

  objectionTo(stream: Pick<StreamRecord, 'tenant' | 'name'>): string | undefined {
    for (const [id, objection] of this.#objections)
      if (isInScope(this.#open.get(id)?.record.scope, stream)) return objection;
    return undefined;
  }

  /** For how long an open session has been able to drain. 0: its node is down, or its helper is silent. */
  workingForMs(id: SessionId, nowMs: number): number {
    const health = this.#open.get(id);
    if (health === undefined || this.isStalled(id, nowMs)) return 0;
    return nowMs - health.recoveredMs;
  }

  /** An open session cannot drain, because its node is down or its helper is silent. */
  isStalled(id: SessionId, nowMs: number): boolean {
    const health = this.#open.get(id);
    return health !== undefined && (health.report?.nodeDown === true || isSilent(health, nowMs));
  }

  /** A gateway never resumes a session, so the session of a crashed one stays open until its lease ends. */
  isSilentGateway(id: SessionId, nowMs: number): boolean {
    const health = this.#open.get(id);
    return (
      health !== undefined &&
      holderOf(health.record) === 'gateway' &&
      nowMs - health.heardMs >= SILENT_AFTER_MS
    );
  }

  /** `isAwaited`: whether a purge waits for the session. */
  troubles(nowMs: number, isAwaited: (id: SessionId) => boolean): Omit<SessionTroubles, 'overdue'> {
    const unusable = new Map<string, UnusableNode>();
    const silent = new Set<string>();
    const reporting = new Set<string>();
    for (const health of this.#open.values()) {
      const { record, report } = health;
      const { id, nodeId } = record;
      if (isSilent(health, nowMs)) {
        silent.add(nodeId);
        continue;
      }
      if (holderOf(record) === 'helper') reporting.add(nodeId);
      const isDown = report?.nodeDown === true;
      const delaysPurges = isDown && isAwaited(id);
      // An older helper gives no reason. Other holders were promised an alarm only while a purge waits.
      const isShown = delaysPurges || (isDown && holderOf(record) === 'helper');
      const problem = report?.nodeProblem ?? (isShown ? `${nodeId} is down` : undefined);
      // Every session repeats the problem of a query node.
      if (problem !== undefined) unusable.set(problem, { problem, nodeId: isDown ? nodeId : undefined });
    }
    return {
      unusableNodes: [...unusable.values()].sort((a, b) => (a.problem < b.problem ? -1 : 1)),
      unreportedNodeIds: [...silent].filter((nodeId) => !reporting.has(nodeId)).sort(),
      helperSilentMs: reporting.size > 0 ? undefined : this.#silentMs('helper', nowMs),
      gatewaySilentMs: this.#silentMs('gateway', nowMs),
    };
  }

  #set(health: Health): void {
    this.#open.set(health.record.id, health);
    const holder = holderOf(health.record);
    if (holder !== undefined) this.#aliveMs.set(holder, health.heardMs);
  }

  #silentMs(holder: HolderKind, nowMs: number): number | undefined {
    const silentMs = nowMs - (this.#aliveMs.get(holder) ?? nowMs);
    return silentMs >= SILENT_AFTER_MS && silentMs < REMEMBERED_MS ? silentMs : undefined;
  }
}

function isSilent({ record, heardMs }: Health, nowMs: number): boolean {
  return holderOf(record) === 'helper' && nowMs - heardMs >= SILENT_AFTER_MS;
}

function problemsIn(report: SessionReport | undefined): number {
  const streams = report?.takenUp.filter(({ problem }) => problem !== undefined) ?? [];
  return streams.length + (report?.nodeDown === true ? 1 : 0);
}
