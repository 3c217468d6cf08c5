/**
 * The helper's sessions are the list of Parseable's nodes, and never expire. This file has the two ways in which one ends: a person
 * releases its node, or another session for the node replaces it. It also records which parts are missing, for the next leader.
 */
import { isDeepStrictEqual } from 'node:util';
import { givenUpNodeIds } from '../../catalog/purges/given-up-nodes.js';
import { readAbsences } from '../../catalog/sessions/absences.js';
import { refuseForeign } from '../../catalog/sessions/commands.js';
import { isWithinScope } from '../../catalog/sessions/scope.js';
import type { CloseSession, ExpireSession, SessionRecord } from '../../catalog/types.js';
import { invalidArgument, SextonError } from '../../../shared/errors.js';
import { holderOf } from '../../../shared/vocabulary/session-holders.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import type { NodeReleases } from '../api/session-api.js';
import { refusalError } from '../driver/refusals.js';
import type { NodeWatchDeps } from '../leader/node-watch.js';
import type { HotTierSettings } from './hot-tier-settings.js';
import { type SessionHealth, SILENT_AFTER_MS } from './session-health.js';

/** An opening with an unknown outcome can leave a session that nobody holds. It is closed before it would raise an alarm. */
const ORPHANED_AFTER_MS = SILENT_AFTER_MS / 2;

export interface NodeRosterDeps extends NodeWatchDeps {
  readonly health: SessionHealth;
  readonly hotTiers: HotTierSettings;
}

export class NodeRoster implements NodeReleases {
  readonly #deps: NodeRosterDeps;

  constructor(deps: NodeRosterDeps) {
    this.#deps = deps;
  }

  /**
   * Closes the sessions that a reporting session of the helper replaces. The report is answered only afterwards, so its holder knows
   * that no other helper begins a request to the node. `by`: as in the report.
   */
  async replaceOthers(held: SessionRecord, by: string | undefined): Promise<void> {
    const { health, leases, clock, logger, propose } = this.#deps;
    if (holderOf(held) !== 'helper') return;
    // Two sessions must never close each other. A revoked one stays so even if the outcome of its closing is unknown.
    if (!leases.isHeld(held.id, clock.monotonicMs())) return;
    const replaced = health
      .helperSessionsOf(held.nodeId)
      .filter(
        ({ record, heardMs }) => record.id < held.id || clock.monotonicMs() - heardMs >= ORPHANED_AFTER_MS,
      )
      .map(({ record }) => record)
      .filter((other) => other.id !== held.id && mayReplace(held, other, by));
    for (const { id } of replaced) leases.revoke(id);
    for (const { id, nodeId } of replaced) {
      await propose({ kind: 'closeSession', sessionId: id, settled: true });
      logger.info(
        { session: id, nodeId, replacedBy: held.id },
        'session replaced by another one for its node',
      );
    }
  }

  endingOf(close: CloseSession): CloseSession | ExpireSession {
    const { health, hotTiers, leases, clock } = this.#deps;
    const { sessionId, settled, by } = close;
    const record = leases.get(sessionId);
    if (record?.state !== 'OPEN' || holderOf(record) !== 'helper') return close;
    const refusal = refuseForeign(record, by);
    if (refusal !== undefined) throw refusalError(refusal);
    const fault = health.faultOf(sessionId, clock.monotonicMs());
    if (fault === 'unknown') {
      const text = `the new leader has no report about ${record.nodeId} yet; try again in half a minute`;
      throw new SextonError('NO_LEADER', text, { retryAfterMs: SECOND_MS });
    }
    // Only the session of such a node keeps deleted streams from their point of no return.
    if (fault === 'OTHER_STORE') {
      const text = `${record.nodeId} cannot be released, because it uses another store than Sexton; 'sexton status' says what to do`;
      throw invalidArgument('node_id', text);
    }
    if (settled) return close;
    const keepsNoData = record.nodeKind === 'QUERY' && hotTiers.nodesWithout.includes(record.nodeId);
    // An unsettled close would add the TTL to the wait, although the node knows nothing of a lease.
    return { kind: 'expireSession', sessionId, ...(keepsNoData && { keepsNoData }) };
  }

  releasedNodeIds(): readonly string[] {
    return givenUpNodeIds(this.#deps.storage.catalog);
  }

  releaseGateways(): Promise<void> {
    this.#deps.health.releaseGateways();
    return this.recordAbsences();
  }

  /** Proposes nothing while nothing has changed. Rejects with SextonError. */
  async recordAbsences(): Promise<void> {
    const { storage, health, hotTiers, clock, propose } = this.#deps;
    const withoutHotTier = hotTiers.nodesWithout;
    const absences = {
      ...health.absences(clock.monotonicMs()),
      ...(withoutHotTier.length > 0 && { withoutHotTier }),
    };
    if (isDeepStrictEqual(absences, readAbsences(storage.catalog))) return;
    await propose({ kind: 'recordAbsences', ...absences });
  }
}

/** The caller may close the other session, and its own session delays every purge that the other one delayed. */
function mayReplace(held: SessionRecord, other: SessionRecord, by: string | undefined): boolean {
  const losesKind = held.nodeKind === undefined && other.nodeKind !== undefined;
  return !losesKind && refuseForeign(other, by) === undefined && isWithinScope(other.scope, held.scope);
}
