/**
 * Strangers attack the ports of a leader while clients use the cluster: `npm run test:hostile [-- --seconds 5 --tls --only NAME]`. After each attack the
 * output shows the latency of the clients' calls, and the CPU and memory of the node. The exit status is 1 if a call failed, a node ended, the leader changed during an attack, or
 * memory grew beyond its bound. Needs a built program; memory is measured on Linux only.
 *
 * The attackers run in a process of their own, so that they do not take the clients' time.
 */
import { fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once, setMaxListeners } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls, createSecureContext } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { SextonClient } from '../../../src/client/index.js';
import { LocalCluster, type MemberProcess } from '../../../src/addons/demo/local-cluster.js';
import { errorText } from '../../../src/shared/error-text.js';
import { cpuSecondsOf, peakMiBDuring } from '../../bench/suite/processes.js';
import { quantile } from '../../bench/suite/statistics.js';
import { clientTls, pemPath } from '../../support/tls/files.js';
import { ATTACKS, type Attack, TLS_ATTACKS } from './attacks.js';

const PROGRAM = join(import.meta.dirname, '../../../dist/cli/main.js');
const GROWTH_MIB_MAX = 256;
const PAUSE_MS = 20;
const START_MS_MAX = 60_000;
const TLS_FLAGS = [
  `--tls-cert-file=${pemPath('member')}`,
  `--tls-key-file=${pemPath('member-key')}`,
  `--tls-client-ca-file=${pemPath('authority')}`,
];

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '5' },
    tls: { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
  },
});
const attacks = (values.tls ? [...ATTACKS, ...TLS_ATTACKS] : ATTACKS).filter(({ name }) =>
  name.includes(values.only),
);
const attackAt = process.env['SEXTON_HOSTILE_ATTACK'];
if (attackAt === undefined) process.exitCode = await main();
else await attack(Number(attackAt), Number(process.env['SEXTON_HOSTILE_PORT']));

/** Runs in the process of the attackers, until its parent kills it or ends. */
async function attack(at: number, port: number): Promise<void> {
  setMaxListeners(0);
  process.once('disconnect', () => process.exit());
  const chosen = attacks[at];
  const address = { host: '127.0.0.1', port };
  const tls = {
    ...address,
    // One context for all connections: making one costs the attacker more than a handshake costs the node.
    secureContext: createSecureContext(),
    rejectUnauthorized: false,
    ALPNProtocols: [chosen?.port === 'grpc' ? 'h2' : 'http/1.1'],
  };
  const running = chosen?.run(() =>
    values.tls && chosen.isBelowTls !== true ? connectTls(tls) : connect(address),
  );
  process.send?.('begun');
  await running;
}

async function main(): Promise<number> {
  const seconds = Number(values.seconds);
  if (!(seconds >= 1 && seconds <= 3_600)) throw new Error('--seconds must be a number from 1 to 3600');
  if (attacks.length === 0) throw new Error('--only must be a part of the name of an attack');
  const directory = await mkdtemp(join(tmpdir(), 'sexton-hostile-'));
  const cluster = await LocalCluster.create({
    clusterId: 'hostile',
    directory,
    members: 3,
    basePort: 0,
    objectStore: `local:${join(directory, 'bucket')}`,
    serveArguments: ['--log-level=warn', ...(values.tls ? TLS_FLAGS : [])],
    program: PROGRAM,
  });
  const client = new SextonClient({ endpoints: cluster.endpoints, tls: values.tls && clientTls() });
  try {
    cluster.start();
    await client.createStream({ name: 'first' }, { timeoutMs: 30_000 });
    let failed = 0;
    // The first row is what calls take without an attack.
    for (const each of [undefined, ...attacks]) {
      const problems = await endure(client, cluster, each, seconds);
      if (problems.length > 0) failed++;
    }
    console.log(failed === 0 ? `${attacks.length} attacks, no harm done` : `${failed} attacks did harm`);
    return failed === 0 ? 0 : 1;
  } finally {
    client.close();
    await Promise.all(cluster.members.map((member) => member.kill()));
    await rm(directory, { recursive: true, force: true });
  }
}

async function endure(
  client: SextonClient,
  cluster: LocalCluster,
  attack: Attack | undefined,
  seconds: number,
): Promise<readonly string[]> {
  const before = (await client.leaderStatus()).leader;
  const victim = cluster.member(before.memberId);
  const pids = victim.pid === undefined ? [] : [victim.pid];
  const startMiB = (await peakMiBDuring(pids, () => Promise.resolve())) ?? NaN;
  const attackers = attack === undefined ? undefined : startAttackers(attack, victim);
  // On a busy machine their process may take longer to start than the attack lasts.
  if (attackers !== undefined)
    await once(attackers, 'message', { signal: AbortSignal.timeout(START_MS_MAX) });
  const latenciesMs: number[] = [];
  const problems: string[] = [];
  const cpuBefore = cpuSecondsOf(pids) ?? NaN;
  const peakMiB = await peakMiBDuring(pids, async () => {
    const endMs = performance.now() + seconds * 1_000;
    for (let call = 0; performance.now() < endMs; call++) {
      const startedMs = performance.now();
      try {
        if (call % 2 === 0) await client.createStream({ name: randomUUID() });
        else await client.getStream({ name: 'first' });
        latenciesMs.push(performance.now() - startedMs);
      } catch (error) {
        problems.push(errorText(error));
      }
      await sleep(PAUSE_MS);
    }
  });
  const cpu = ((cpuSecondsOf(pids) ?? NaN) - cpuBefore) / seconds;
  const after = (await client.leaderStatus()).leader;
  if (after.memberId !== before.memberId) problems.push(`member ${before.memberId} leads no more`);
  // The next row must not have these attackers too.
  if (attackers !== undefined) {
    const ended = once(attackers, 'exit');
    attackers.kill('SIGKILL');
    await ended;
    // Thousands of connections that close at once can stall a slow leader for a second. That may cost an election, but no call.
    await client
      .createStream({ name: randomUUID() })
      .catch((error: unknown) => problems.push(errorText(error)));
  }
  for (const { id, isRunning } of cluster.members) if (!isRunning) problems.push(`member ${id} has ended`);
  const grownMiB = (peakMiB ?? NaN) - startMiB;
  if (grownMiB > GROWTH_MIB_MAX) problems.push(`its memory grew by more than ${GROWTH_MIB_MAX} MiB`);
  latenciesMs.sort((a, b) => a - b);
  const name = attack === undefined ? 'nothing' : `${attack.port}: ${attack.name}`;
  const facts = [
    `${latenciesMs.length} calls`,
    `median ${quantile(latenciesMs, 0.5).toFixed(1)} ms`,
    `p99 ${quantile(latenciesMs, 0.99).toFixed(0)} ms`,
    `${(cpu * 100).toFixed(0)} % of a core`,
    `+${grownMiB.toFixed(0)} MiB`,
  ];
  console.log(`${problems.length === 0 ? 'ok  ' : 'HARM'}  ${name.padEnd(42)}  ${facts.join(', ')}`);
  for (const problem of new Set(problems)) console.log(`      ${problem}`);
  return problems;
}

function startAttackers(attack: Attack, { options }: MemberProcess) {
  const port = attack.port === 'grpc' ? options.grpcPort : options.httpPort;
  return fork(fileURLToPath(import.meta.url), process.argv.slice(2), {
    env: {
      ...process.env,
      SEXTON_HOSTILE_ATTACK: String(attacks.indexOf(attack)),
      SEXTON_HOSTILE_PORT: String(port),
    },
  });
}
