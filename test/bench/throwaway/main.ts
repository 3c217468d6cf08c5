/**
 * Creates, fills, queries and deletes one throwaway name again and again: through the gateway, and in turns with Parseable alone.
 * Parseable is standalone on `local-store`, with `sexton parseable run` beside it.
 *
 *   SEXTON_TEST_PARSEABLE=/path/to/parseable npm run bench -- throwaway
 */
import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../../../src/addons/demo/local-cluster.js';
import { MINUTE_MS } from '../../../src/shared/time-units.js';
import { runProcess, startProcess } from '../../support/run-process.js';
import { PROGRAM } from '../../system/integration/processes.js';
import { ParseableNode } from '../../system/parseable/parseable-node.js';
import { untilTrue } from '../../system/parseable/waiting.js';
import { median } from '../suite/statistics.js';
import { formatTable } from '../suite/table.js';

const ROUNDS = 100;
const HOST = '127.0.0.1';
const LOGIN = { username: 'admin', password: 'bench-password' };
/** Parseable 3 refuses a create until its own delete has ended. */
const CREATE_PACE = { withinMs: MINUTE_MS, everyMs: 5 };
const PARTS = ['create', 'event and query', 'delete', 'round'];

/** Returns the milliseconds of each of {@link PARTS}. */
async function playRound(node: ParseableNode, name: string): Promise<number[]> {
  const startMs = performance.now();
  await untilTrue(`${name} is created`, CREATE_PACE, async () => (await node.create(name)) === 200);
  const createdMs = performance.now();
  assert.equal(await node.ingest(name, [{ n: 1 }]), 200);
  assert.equal((await node.count(name)).events, 1);
  const queriedMs = performance.now();
  assert.ok((await node.remove(name)) < 300);
  const endMs = performance.now();
  return [createdMs - startMs, queriedMs - createdMs, endMs - queriedMs, endMs - startMs];
}

async function measure(parseable: string): Promise<void> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'sexton-bench-'));
  await using processes = new AsyncDisposableStack();
  const [http, grpc, flight, gateway, member] = await freePorts(HOST, 5);
  const env = {
    HOME: directory.path,
    P_ADDR: `${HOST}:${http}`,
    P_GRPC_PORT: `${grpc}`,
    P_FLIGHT_PORT: `${flight}`,
    P_USERNAME: LOGIN.username,
    P_PASSWORD: LOGIN.password,
    P_FS_DIR: join(directory.path, 'store'),
    P_STAGING_DIR: join(directory.path, 'staging'),
    P_CHECK_UPDATE: 'false',
    P_SEND_ANONYMOUS_USAGE_DATA: 'false',
    SEXTON_DATA_DIR: join(directory.path, 'sexton'),
    SEXTON_GATEWAY_LISTEN: `${HOST}:${gateway}`,
    SEXTON_LISTEN: `${HOST}:${member}`,
    SEXTON_ENDPOINTS: `${HOST}:${member}`,
    SEXTON_HTTP_LISTEN: 'off',
  };
  const start = async (port: number | undefined, command: string, ...args: string[]) => {
    const { child, ran } = startProcess(command, args, undefined, env);
    processes.defer(async () => {
      child.kill();
      await ran;
    });
    const node = new ParseableNode(`http://${HOST}:${port}`, LOGIN);
    await untilTrue(`${node.url} is ready`, MINUTE_MS, async () => {
      if (child.exitCode !== null) assert.fail((await ran).stderr);
      return node.isReady();
    });
    return node;
  };
  const alone = await start(http, parseable, 'local-store');
  const through = await start(gateway, process.execPath, PROGRAM, 'parseable', 'run');
  const setPrefix = [PROGRAM, 'policy', 'set', '--throwaway-prefix', 'test-'];
  const { code, stderr } = await runProcess(process.execPath, setPrefix, MINUTE_MS, env);
  assert.equal(code, 0, stderr);

  const rounds = { gateway: [] as number[][], alone: [] as number[][] };
  for (let round = 0; round < ROUNDS; round++) {
    rounds.gateway.push(await playRound(through, 'test-gateway'));
    rounds.alone.push(await playRound(alone, 'test-alone'));
  }
  const rows = Object.entries(rounds).map(([name, times]) => [
    name,
    ...PARTS.map((_, at) => median(times.map((each) => each[at]!)).toFixed(1)),
  ]);
  console.log(formatTable([[`median of ${ROUNDS} rounds, ms`, ...PARTS], ...rows], 1));
}

const parseable = process.env['SEXTON_TEST_PARSEABLE'];
if (parseable === undefined) console.log('throwaway: SKIPPED, because SEXTON_TEST_PARSEABLE is not set');
else await measure(parseable);
