/** What the gateway reports to the leader about its nodes, for the alarm GATEWAY_WITHOUT_NODES. No purge depends on it. */
import type { Pools } from './options.js';
import type { UpstreamPool } from './upstreams.js';

const NAMED_MAX = 3;
/** The helper can take a minute to notice that a released node is back. */
const STAND_IN_MS_MAX = 90_000;

/** Words that follow the name of the gateway. Undefined: its nodes serve events and queries. */
export function nodeProblem({ ingest, query }: Pools, nowMs: number): string | undefined {
  const ingestOutage = ingest.outage(nowMs);
  const queryOutage = query === ingest ? undefined : query.outage(nowMs);
  // A node that is down as well has been stopped, and gets no events while another one works.
  const failing = ingest.upstreams
    .filter((each) => each.failedEvents.isFailing(nowMs) && each.outage(nowMs) === undefined)
    .slice(0, NAMED_MAX)
    .map(({ url }) => url);
  const standIns = [...new Set([...ingest.upstreams, ...query.upstreams])]
    .filter(({ standsInSinceMs = nowMs }) => nowMs - standsInSinceMs >= STAND_IN_MS_MAX)
    .slice(0, NAMED_MAX)
    .map(({ url }) => url);
  const problems = [
    ingestOutage && `reaches no ingest node, so its clients' events fail (${ingestOutage})`,
    queryOutage &&
      `reaches no query node, so the console and queries fail (${queryOutage}). Start that node, or restart the gateway with another one in --query`,
    ...[...new Set([ingest, query])].map(doubtText),
    failing.length > 0 &&
      `has had only errors for the events that it sent to ${failing.join(', ')} for over a minute. Parseable's log there has the cause: a P_STAGING_DIR that is full or not writable, or events that it cannot store. ` +
        'After you have repaired that directory, stop the node, remove the folders of streams that were purged meanwhile from it, and start the node again',
    standIns.length > 0 &&
      `uses the released ${standIns.join(', ')} because it has no other node, so events may be hidden from queries or reach another deployment. ` +
        "Start the nodes that are down, or end the release as docs/parseable/alarms.md#a-node-that-is-gone describes. If the node has moved, restart the gateway with the OPEN nodes of 'sexton session list'",
  ].filter((problem) => typeof problem === 'string');
  return problems.length === 0 ? undefined : problems.join('. It also ');
}

/** The gateway stays ready meanwhile, because only a further request can end the doubt. */
function doubtText({ upstreams }: UpstreamPool): string | undefined {
  const doubts = upstreams.flatMap(({ url, finding }) =>
    typeof finding === 'object' ? `${url}: ${finding.doubt}` : [],
  );
  if (doubts.length === 0 || upstreams.some(({ isAvoided, isDown }) => !isAvoided && !isDown))
    return undefined;
  return (
    `refuses requests, because only released nodes answer, and their last check did not show that they are yours (${doubts.slice(0, NAMED_MAX).join(', ')}). ` +
    'Start the nodes that are down, and the helper. Only if you know that a released node is yours, restart the gateway with that node alone'
  );
}
