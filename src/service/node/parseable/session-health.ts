/**
 * What the holders of open sessions last said about their nodes, and when. It exists only in the memory of the leader. A new leader
 * begins with the absences that its predecessor has recorded, and only a report ends one. Pure: the monotonic time is an argument.
 */
import { SESSION_TTL_MS_MIN } from '../../catalog/limits.js';
import { isInScope } from '../../catalog/sessions/scope.js';
import type { Absences, SessionId, SessionRecord, StreamRecord } from '../../catalog/types.js';
import { holderOf, type NodeFault } from '../../../shared/vocabulary/session-holders.js';
import type { SessionReport } from '../api/session-api.js';
import type { Objection, SessionCondition } from '../leader/node-watch.js';

/** The helper and the gateway report every 5 s, whatever the TTL of their sessions is. */
export const SILENT_AFTER_MS = 30_000;
/** Limit on each list of sessions in the recorded absences. One session is enough to continue an alarm. */
const RECORDED_MAX = 1_000;

interface Health {
  readonly record: SessionRecord;
  /** Undefined: no keep-alive has reached this leader. */
  readonly report: SessionReport | undefined;
  readonly fault: NodeFault | undefined;
  /** For the alarm. */
  readonly problem: string | undefined;
  /** The last keep-alive, or when this leader learned of the session. */
  readonly heardMs: number;
  /** When a problem of the session last ended. Its node then needs one more upload deadline. */
  readonly recoveredMs: number;
}

interface UnusableNode {
  /** It names the node. */
  readonly problem: string;
  readonly nodeId: string;
  /** Undefined: the node answers, and the problem is another one. */
  readonly fault: NodeFault | undefined;
  /** Only the end of a purge waits for the node. */
  readonly isQueryNode: boolean;
  /** A gateway reports only one problem: that its nodes do not serve its clients. */
  readonly isGateway: boolean;
}

/** The facts for the alarms about sessions. */
export interface SessionTroubles {
  readonly unusableNodes: readonly UnusableNode[];
  /** Nodes with an open session that the helper no longer renews. Sorted. */
  readonly unreportedNodeIds: readonly string[];
  /** How long the helper has been silent about all nodes. Undefined: it reports, or this leader knows no helper. */
  readonly helperSilentMs: number | undefined;
  /** The same for all gateways. */
  readonly gatewaySilentMs: number | undefined;
}

export class SessionHealth {
  readonly #open = new Map<SessionId, Health>();
  /** The part of them that can keep a stream DELETED or raise an alarm. There may be thousands of others. */
  readonly #watched = new Map<SessionId, Health>();
  /** The last report of any gateway. Undefined: none is expected. */
  #gatewayHeardMs: number | undefined;
  #inheritedMs = -Infinity;

  /** Records the applied state of a session. `record` undefined: the session is gone. */
  learn(id: SessionId, record: SessionRecord | undefined, nowMs: number): void {
    if (record?.state !== 'OPEN') {
      this.#open.delete(id);
      this.#watched.delete(id);
    } else if (!this.#open.has(id)) {
      const unknown = { report: undefined, fault: undefined, problem: undefined };
      this.#set({ record, ...unknown, heardMs: nowMs, recoveredMs: nowMs });
    }
  }

  /** Call it once, when all sessions are known and before the first report. */
  inherit({ gateway, silent, troubled }: Absences, nowMs: number): void {
    this.#inheritedMs = nowMs;
    const longAgoMs = nowMs - SILENT_AFTER_MS;
    if (gateway !== 'NONE') this.#gatewayHeardMs = gateway === 'GONE' ? longAgoMs : nowMs;
    for (const [id, health] of this.#open) {
      if (silent.includes(id)) this.#set({ ...health, heardMs: longAgoMs });
      if (!troubled.includes(id)) continue;
      const problem = `${health.record.nodeId} had a problem under the previous leader, and there is no new report yet`;
      this.#set({ ...health, problem });
    }
  }

  heard(record: SessionRecord, report: SessionReport, nowMs: number): void {
    const known = this.#open.get(record.id);
    const hasRecovered =
      known === undefined || isSilent(known, nowMs) || problemsIn(report) < problemsIn(known.report);
    const holder = holderOf(record);
    const fault = report.nodeFault ?? (report.nodeDown === true ? 'AWAY' : undefined);
    // A node that is down must keep streams DELETED, even if its holder gives no reason.
    const problem =
      report.nodeProblem ?? (fault !== undefined && holder === 'helper' ? downText(record) : undefined);
    const recoveredMs = hasRecovered ? nowMs : known.recoveredMs;
    this.#set({ record, report, fault, problem, heardMs: nowMs, recoveredMs });
    if (holder === 'gateway') this.#gatewayHeardMs = nowMs;
  }

  /** A gateway gets no session during a restore, so its silence counts only afterwards. */
  excuseGateways(nowMs: number): void {
    if (this.#gatewayHeardMs !== undefined) this.#gatewayHeardMs = nowMs;
  }

  releaseGateways(): void {
    this.#gatewayHeardMs = undefined;
  }

  objects(id: SessionId, nowMs: number): boolean {
    const health = this.#watched.get(id);
    return health !== undefined && objectionOf(health, nowMs) !== undefined;
  }

  objectionTo(stream: StreamRecord, nowMs: number): Objection | undefined {
    for (const [id, health] of this.#watched) {
      const problem = objectionOf(health, nowMs) ?? unheardDelete(health, stream);
      if (problem !== undefined && isInScope(health.record.scope, stream)) return { id, problem };
    }
    return undefined;
  }

  knowsHelperOrGateway(): boolean {
    return (
      this.#gatewayHeardMs !== undefined ||
      this.#watched.values().some(({ record }) => holderOf(record) !== undefined)
    );
  }

  /** The open sessions that helpers have for this node. */
  helperSessionsOf(nodeId: string): readonly Pick<Health, 'record' | 'heardMs'>[] {
    return [...this.#watched.values()].filter(
      ({ record }) => record.nodeId === nodeId && holderOf(record) === 'helper',
    );
  }

  /** `unknown`: the previous leader knew of a problem, and the report that says which one is still to come. */
  faultOf(id: SessionId, nowMs: number): NodeFault | 'unknown' | undefined {
    const health = this.#open.get(id);
    if (health === undefined || isSilent(health, nowMs)) return undefined;
    return health.report === undefined && health.problem !== undefined ? 'unknown' : health.fault;
  }

  conditionOf(record: SessionRecord, stream: StreamRecord, nowMs: number): SessionCondition {
    const health = this.#open.get(record.id);
    if (health === undefined) {
      // A gateway's orderly stop leaves an expired session with the shortest TTL.
      const isAbandoned = holderOf(record) === 'gateway' && record.ttlMs > SESSION_TTL_MS_MIN;
      return { workingMs: 0, isStalled: false, isAbandoned, objection: undefined, whyUnconfirmed: undefined };
    }
    const { fault, problem, report, heardMs, recoveredMs } = health;
    const isInDoubt = problem !== undefined && report?.objection !== undefined;
    const isStalled = fault !== undefined || isInDoubt || isSilent(health, nowMs);
    return {
      workingMs: isStalled ? 0 : nowMs - recoveredMs,
      isInherited: recoveredMs <= this.#inheritedMs,
      isStalled,
      // A gateway never resumes a session, so the session of a crashed one stays open until its lease ends.
      isAbandoned: nowMs - heardMs >= SILENT_AFTER_MS && holderOf(record) === 'gateway',
      objection: report?.objection,
      whyUnconfirmed: stream.purge.emptied && whyUnconfirmed(health, stream),
    };
  }

  /** `isAwaited`: whether a purge waits for the session. */
  troubles(nowMs: number, isAwaited: (id: SessionId) => boolean): SessionTroubles {
    const unusable = new Map<string, UnusableNode>();
    const silent = new Set<string>();
    let helperHeardMs = -Infinity;
    let silentSinceMs = Infinity;
    for (const health of this.#watched.values()) {
      const { record, fault, heardMs } = health;
      const { id, nodeId, nodeKind } = record;
      if (holderOf(record) === 'helper') helperHeardMs = Math.max(helperHeardMs, heardMs);
      if (isSilent(health, nowMs)) {
        silent.add(nodeId);
        silentSinceMs = Math.min(silentSinceMs, heardMs);
        continue;
      }
      // Other holders were promised an alarm only while a purge waits.
      const problem = health.problem ?? (fault !== undefined && isAwaited(id) ? downText(record) : undefined);
      // Every session repeats a problem of the whole helper.
      if (problem !== undefined)
        unusable.set(problem, {
          problem,
          nodeId,
          fault,
          isQueryNode: nodeKind === 'QUERY',
          isGateway: holderOf(record) === 'gateway',
        });
    }
    const helperSilentMs = silent.size === 0 ? undefined : silentMs(helperHeardMs, nowMs);
    // The sessions of a helper that has stopped fall silent one after the other, within one interval of its reports.
    if (helperSilentMs === undefined && silentSinceMs > helperHeardMs - SILENT_AFTER_MS / 2) silent.clear();
    return {
      unusableNodes: [...unusable.values()].sort((a, b) => (a.problem < b.problem ? -1 : 1)),
      unreportedNodeIds: [...silent].sort(),
      helperSilentMs,
      gatewaySilentMs: silentMs(this.#gatewayHeardMs, nowMs),
    };
  }

  /** What the next leader needs in order to continue the alarms. */
  absences(nowMs: number): Absences {
    const idsOf = (isMeant: (health: Health) => boolean): SessionId[] =>
      [...this.#watched.values()]
        .filter((health) => holderOf(health.record) !== undefined && isMeant(health))
        .map(({ record }) => record.id)
        .sort((a, b) => a - b)
        .slice(0, RECORDED_MAX);
    const expected = silentMs(this.#gatewayHeardMs, nowMs) === undefined ? 'PRESENT' : 'GONE';
    return {
      gateway: this.#gatewayHeardMs === undefined ? 'NONE' : expected,
      silent: idsOf((health) => isSilent(health, nowMs)),
      troubled: idsOf((health) => health.problem !== undefined && !isSilent(health, nowMs)),
    };
  }

  #set(health: Health): void {
    const { record, report, fault, problem } = health;
    this.#open.set(record.id, health);
    const trouble = fault ?? problem ?? report?.objection;
    if (holderOf(record) !== undefined || trouble !== undefined) this.#watched.set(record.id, health);
    else this.#watched.delete(record.id);
  }
}

/** P14: only a fresh report of the helper is consent. A query node that is down delays no drain, because it accepts no events. */
function objectionOf(health: Health, nowMs: number): string | undefined {
  const { record, report, fault, problem } = health;
  if (holderOf(record) !== 'helper') return report?.objection;
  if (report === undefined || isSilent(health, nowMs))
    return `waits for a report of the helper about ${record.nodeId}`;
  const isWriterDown = fault !== undefined && record.nodeKind !== 'QUERY';
  return report.objection ?? (isWriterDown ? problem : undefined);
}

/** P14: a gateway accepts events without a record until it hears of the delete. Its first report after that names them. */
function unheardDelete(
  { record, report }: Health,
  { tombstoneRevision = 0 }: StreamRecord,
): string | undefined {
  if (holderOf(record) !== 'gateway' || (report?.drainedRevision ?? 0) >= tombstoneRevision) return undefined;
  return `waits for a report of ${record.nodeId} that follows the delete`;
}

function whyUnconfirmed({ report }: Health, stream: StreamRecord): string | undefined {
  return report?.takenUp.find(({ incarnation }) => incarnation === stream.incarnation)?.problem;
}

function downText({ nodeId }: SessionRecord): string {
  return `${nodeId} is down`;
}

function silentMs(heardMs: number | undefined, nowMs: number): number | undefined {
  return heardMs !== undefined && nowMs >= heardMs + SILENT_AFTER_MS ? nowMs - heardMs : undefined;
}

function isSilent({ record, heardMs }: Health, nowMs: number): boolean {
  return silentMs(heardMs, nowMs) !== undefined && holderOf(record) === 'helper';
}

function problemsIn(report: SessionReport | undefined): number {
  const streams = report?.takenUp.filter(({ problem }) => problem !== undefined) ?? [];
  return streams.length + (report?.nodeDown === true ? 1 : 0) + (report?.objection === undefined ? 0 : 1);
}
