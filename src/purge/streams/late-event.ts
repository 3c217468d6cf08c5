/** P14: the gateways know of events for a DELETED stream that the bucket does not show, because no node has uploaded them yet. */
import type { StreamRecord } from '../../catalog/types.js';
import { realDeleteTimeMs, type PurgeEnvironment } from '../environment.js';
import { counts, EVENT_MARGIN_MS } from '../evidence/rules.js';

/** Undefined: no gateway shows that the stream is in use, or an operator has discarded its new writes. */
export function lateEventText(env: PurgeEnvironment, stream: StreamRecord): string | undefined {
  const eventMs = env.clock.wallMs() - env.cluster.lateEventAgoMs(stream);
  if (eventMs <= realDeleteTimeMs(env, stream) + EVENT_MARGIN_MS || !counts('newEvents', stream))
    return undefined;
  return `a client sent events to it through a gateway at ${new Date(eventMs).toISOString()}`;
}
