/** Metrics of sessions, and of the purges that wait for them. */
import { SESSION_STATES } from '../../catalog/types.js';
import type { SampledGauges } from '../../../shared/metric-set.js';
import type { NodeGauges } from '../../node/api/node-metrics.js';

export function sessionGauges(now: SampledGauges<NodeGauges>): void {
  now.gaugeBy(
    'sexton_sessions',
    'Sessions of ingest nodes by state; EXPIRED ones delay purges until the deadline of their last upload has passed.',
    'state',
    ({ summary }) => SESSION_STATES.map((state) => [state.toLowerCase(), summary?.sessions[state]]),
  );
  now.gauge(
    'sexton_session_lag_revisions',
    'Current revision minus drained revision, for the open session that is furthest behind; leader only.',
    ({ sessions }) => sessions?.lagMax,
  );
  now.gauge(
    'sexton_sessions_awaited',
    'Sessions that delay at least one purge; leader only.',
    ({ sessions }) => sessions?.awaited,
  );
  now.gauge(
    'sexton_purges_draining',
    'Purges past the point of no return that wait for sessions; leader only.',
    ({ sessions }) => sessions?.waitingPurges,
  );
  now.gauge(
    'sexton_purges_clients_still_sending',
    'Purges that wait because clients still send to the deleted stream; leader only.',
    ({ sessions }) => sessions?.stillSentTo.length,
  );
}
