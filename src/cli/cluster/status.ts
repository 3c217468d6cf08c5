/** `sexton status`: whether all is well, and the state of the cluster. With --watch it is updated until interrupted. */
import { setTimeout } from 'node:timers/promises';
import type { LeaderStatus, NodeStatus, SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { hostOf } from '../../shared/host-port.js';
import { nameLookups } from '../../shared/name-lookups.js';
import { clientCommand, type ClientFlags, reportError } from '../client-command.js';
import { INTERVAL } from '../flags/common.js';
import { switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { counted, time } from '../terminal/format.js';
import { LiveView } from '../terminal/live.js';
import { jsonLine, printAnswer, tableLook } from '../terminal/print.js';
import { paintFor } from '../terminal/style.js';
import { withNodeAlarms } from './alarms.js';
import { leaderStatusText, nodeStatusTable } from './render.js';
import { noLeaderLine, verdictText } from './verdict.js';

interface NodeAnswer {
  readonly endpoint: string;
  readonly status: NodeStatus | SextonError;
}

type Reading =
  | { readonly leader: LeaderStatus; readonly answered: readonly NodeStatus[] }
  | { readonly leader?: undefined; readonly nodes: readonly NodeAnswer[]; readonly error: SextonError };

/** An election takes one or two seconds. If there is still no leader after this time, the nodes are shown instead. */
const LEADER_TIMEOUT_MS = 5_000;
/** The nodes are asked too, for their versions and for alarms that have not reached the leader. A slower node is left out. */
const NODE_ALARMS_WAIT_MS = 500;

const STATUS_FLAGS = [
  switchFlag(
    '-w, --watch',
    'keep updating until interrupted; without a terminal, print the first line each time it changes',
  ),
  INTERVAL,
  switchFlag(
    '--verbose',
    'also show the details that explain no problem: the log, the store, links and clocks',
  ),
];
type StatusFlags = ClientFlags<typeof STATUS_FLAGS>;

export const statusCommand = clientCommand({
  name: 'status',
  description: 'show whether all is well, the leader, the members, the streams, and what is purged next',
  effect: 'reads',
  flags: STATUS_FLAGS,
  help:
    '\nWithout a leader it shows what each node reports about itself, and the exit status is 2.' +
    '\n\nExamples:\n  sexton status\n  sexton status --verbose\n  sexton status --watch',
  run: (io, flags, client) => (flags.watch ? watch : status)(io, flags, client),
});

async function status(io: CliIo, flags: StatusFlags, client: SextonClient): Promise<number> {
  // A slow lookup must not use up the short wait for a leader.
  await nameLookups.prepare(client.endpoints.map(hostOf), flags.timeout);
  const reading = await read(flags, client);
  printAnswer(io, flags, asJson(reading), () => asText(io, flags, reading));
  if (reading.leader !== undefined) return EXIT_STATUS.OK;
  reportError(io, reading.error, flags.output);
  return EXIT_STATUS.UNAVAILABLE;
}

async function watch(io: CliIo, flags: StatusFlags, client: SextonClient): Promise<void> {
  const view = new LiveView(io);
  let shown = '';
  try {
    while (!io.interrupt.aborted) {
      const reading = await read(flags, client);
      if (flags.output === 'json') {
        io.stdout(jsonLine(asJson(reading)));
      } else if (io.isTerminal) {
        view.show(asText(io, flags, reading));
      } else {
        const line = firstLine(io, reading);
        // The figures in an alarm may change with every reading. That is no news, but another member is.
        const members = reading.leader?.alarms.map(({ memberId }) => memberId).join();
        const news = members ? `${members} ${line.replaceAll(/[\d.]+/g, '')}` : line;
        if (news !== shown) io.stdout(`${time(Date.now())}  ${line}`);
        shown = news;
      }
      await io.drained();
      // Unlike the timers of the shared clock, this one keeps the process alive. It rejects only when interrupted.
      await setTimeout(flags.interval, undefined, { signal: io.interrupt }).catch(() => undefined);
    }
  } finally {
    view.end();
  }
}

async function read(flags: ClientFlags, client: SextonClient): Promise<Reading> {
  const timeoutMs = Math.min(flags.timeout, LEADER_TIMEOUT_MS);
  const noNodeReachable = new AbortController();
  const queries = client.endpoints.map((endpoint) => queryNode(client, endpoint, timeoutMs));
  const nodeAnswers = Promise.all(queries).then((nodes) => {
    // If no node can be reached, there is no leader to wait for either.
    const error = nodes.every((node) => node.status instanceof SextonError) ? nodes[0]?.status : undefined;
    if (error !== undefined) noNodeReachable.abort(error);
    return nodes;
  });
  try {
    // Connecting must not use up the short wait for a leader either. The first node that answers also names the leader.
    await Promise.race(
      queries.map(async (query) => {
        if ((await query).status instanceof SextonError) await nodeAnswers;
      }),
    );
    const leader = await client.leaderStatus({ timeoutMs, signal: noNodeReachable.signal });
    const waited = new AbortController();
    const tooLate = setTimeout(NODE_ALARMS_WAIT_MS, [], { signal: waited.signal }).catch(() => []);
    const nodes = await Promise.race([nodeAnswers, tooLate]);
    waited.abort();
    const answered = nodes.flatMap(({ status: node }) => (node instanceof Error ? [] : node));
    return { answered, leader: { ...leader, alarms: withNodeAlarms(leader, answered) } };
  } catch (error) {
    if (!(error instanceof SextonError) || error.reason === 'CANCELLED') throw error;
    return { nodes: await nodeAnswers, error };
  }
}

async function queryNode(client: SextonClient, endpoint: string, timeoutMs: number): Promise<NodeAnswer> {
  try {
    return { endpoint, status: await client.nodeStatus(endpoint, { timeoutMs }) };
  } catch (error) {
    if (error instanceof SextonError) return { endpoint, status: error };
    throw error;
  }
}

function firstLine(io: CliIo, reading: Reading): string {
  if (reading.leader === undefined) return noLeaderLine(reading.error, paintFor(io));
  const [line] = verdictText(reading.leader, reading.answered, Date.now(), paintFor(io)).split('\n');
  const more = reading.leader.alarms.length - 1;
  return more > 0 ? `${line} (and ${counted(more, 'more alarm')})\n` : `${line}\n`;
}

function asText(io: CliIo, { verbose }: StatusFlags, reading: Reading): string {
  const look = tableLook(io);
  return reading.leader === undefined
    ? `${firstLine(io, reading)}\n${nodeStatusTable(reading.nodes, look)}`
    : leaderStatusText(reading.leader, Date.now(), look, reading.answered, verbose);
}

function asJson(reading: Reading): object {
  if (reading.leader !== undefined) return reading.leader;
  const nodes = reading.nodes.map(({ endpoint, status: node }) =>
    node instanceof SextonError ? { endpoint, error: node.message } : { endpoint, ...node },
  );
  return { leader: null, nodes };
}
