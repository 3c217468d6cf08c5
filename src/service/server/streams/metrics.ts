/** Metrics of streams and watches. */
import { STREAM_STATES } from '../../catalog/types.js';
import type { SampledGauges } from '../../../shared/metric-set.js';
import type { NodeGauges } from '../../node/api/node-metrics.js';

export function streamGauges(now: SampledGauges<NodeGauges>): void {
  now.gaugeBy(
    'sexton_streams',
    'Streams by state; PURGED counts only records that are still kept.',
    'state',
    ({ summary }) => STREAM_STATES.map((state) => [state.toLowerCase(), summary?.streams[state]]),
  );
  now.gauge('sexton_watches_open', 'Watches open on this node.', ({ openWatches }) => openWatches);
}
