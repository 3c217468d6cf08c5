/** What the gateway reports to the leader about its nodes, for the alarm GATEWAY_WITHOUT_NODES. No purge depends on it. */
import type { Pools } from './options.js';

const NAMED_MAX = 3;
const NEEDS_RELEASED_NODE =
  "uses no released node until the helper has identified it: start the node, or restart it if it was unregistered (see docs/parseable/setup.md#start-a-released-node-again first). The query node and the helper must work too: see the helper's log. If the node has moved, restart the gateway with the OPEN nodes of 'sexton session list'";

/** Words that follow the name of the gateway. Undefined: its nodes serve events and queries. */
export function nodeProblem({ ingest, query }: Pools, nowMs: number): string | undefined {
  const ingestOutage = ingest.outage(nowMs);
  const queryOutage = query === ingest ? undefined : query.outage(nowMs);
  // A node that is down as well has been stopped, and gets no events while another one works.
  const failing = ingest.upstreams
    .filter((each) => each.failedEvents.isFailing(nowMs) && each.outage(nowMs) === undefined)
    .slice(0, NAMED_MAX)
    .map(({ url }) => url);
  const needsReleasedNode = [ingest, query].some(
    (pool) => pool.outage(nowMs) !== undefined && pool.upstreams.some(({ isReleased }) => isReleased),
  );
  const problems = [
    ingestOutage && `reaches no ingest node, so its clients' events fail (${ingestOutage})`,
    queryOutage &&
      `reaches no query node, so the console and queries fail (${queryOutage}). Start that node, or restart the gateway with another one in --query`,
    needsReleasedNode && NEEDS_RELEASED_NODE,
    failing.length > 0 &&
      `has had only errors or timeouts for the events that it sent to ${failing.join(', ')} for over a minute. See the gateway's log, and Parseable's log there. ` +
        'Possible causes are overload, a network that loses large packets (check the MTU), events that Parseable cannot store, and a P_STAGING_DIR that is full or not writable. ' +
        'If you have to repair that directory, then stop the node, remove the folders of streams that were purged meanwhile from it, and start the node again',
  ].filter((problem) => typeof problem === 'string');
  return problems.length === 0 ? undefined : problems.join('. It also ');
}
