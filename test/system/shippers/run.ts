/** Plays the incidents inside the namespaces that `main.ts` has made. Each gets a fresh deployment. */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { createDeployment } from '../parseable/deployment/deployment.js';
import { Network } from '../parseable/deployment/network.js';
import { startStore } from '../parseable/deployment/store.js';
import { type Credentials, ParseableNode } from '../parseable/parseable-node.js';
import { USUAL } from '../parseable/settings.js';
import { say } from '../parseable/waiting.js';
import { World } from '../parseable/world.js';
import { type Incident, INCIDENTS, LONG_OUTAGE, type Outcome } from './incidents.js';
import { SHIPPERS } from './shippers.js';
import { type Sender, sendersOf, Traffic } from './traffic.js';
import { countOf, hasFailed, type Row, tableOf } from './verdict.js';

export interface RunOptions {
  readonly parseable: string;
  readonly directory: string;
  readonly incidents: readonly string[];
  /** The paths of the shippers that are there, by the name of their variable. */
  readonly programs: Readonly<Record<string, string>>;
}

const LANES = 2;
/** A deployment and its shippers need the most CPU time at their start. */
const STARTS_APART_MS = 45_000;
/** Before and after an incident. */
const CALM_MS = 5_000;

if (process.pid !== 1) throw new Error('run.ts changes the network and the mounts; start it through main.ts');
const options = JSON.parse(process.argv[2] ?? '') as RunOptions;
const shippers = SHIPPERS.filter(({ variable }) => variable in options.programs);

/** Otherwise a node would hash the password for all shippers at once, and answer some too late. */
async function logInOnce({ ingest }: World, credentials: Credentials): Promise<void> {
  for (const { url } of ingest)
    assert.equal(await new ParseableNode(url, credentials).ingest('probe', [{ number: 0 }]), 200);
}

function rowsOf(
  incident: Incident,
  senders: readonly Sender[],
  arrived: ReadonlyMap<string, readonly number[]>,
  { sent, gatewayAwayMs = 0, acknowledgedBeforeKill = 0 }: Outcome & { readonly sent: number },
): Row[] {
  const count = (stream: string) => countOf(arrived.get(stream) ?? [], sent, acknowledgedBeforeKill);
  return senders
    .filter(({ route }) => route === 'gateway')
    .flatMap(({ shipper, tuning, streams }) =>
      streams
        .filter((stream) => arrived.has(stream))
        .map((stream, at): Row => {
          const isDeleted = at > 0;
          const givesUp = tuning === 'default' && gatewayAwayMs > shipper.retriesForMs;
          const away = givesUp
            ? `the gateway was away for ${Math.round(gatewayAwayMs / 1_000)} s`
            : undefined;
          return {
            incident: incident.name,
            shipper: shipper.name,
            tuning,
            isDeleted,
            sent,
            direct: incident.isHeavy ? undefined : count(stream.replace('gateway', 'direct')),
            gateway: count(stream),
            excuse: away,
          };
        }),
    );
}

async function play(network: Network, incident: Incident): Promise<readonly Row[]> {
  const { name, kind, deletes, isHeavy } = incident;
  const directory = join(options.directory, name);
  mkdirSync(directory);
  const group = { name, kind, settings: USUAL, scenarios: [] };
  const deployment = await createDeployment(group, network, options.parseable, directory);
  const world = await World.open(USUAL, deployment, directory);
  const credentials = await world.query.createShipper('shipper');
  await logInOnce(world, credentials);
  const senders = sendersOf(shippers, isHeavy ? ['gateway'] : ['direct', 'gateway'], deletes !== undefined);
  const deleted = senders.flatMap(({ route, streams }) => (route === 'gateway' ? streams.slice(1) : []));
  const traffic = new Traffic(world, senders, directory);
  try {
    await traffic.createStreams();
    await incident.prepare?.(world, deleted);
    await traffic.start(options.programs, credentials);
    await sleep(CALM_MS);
    say(`${name} begins`);
    const outcome = (await incident.run(world, deleted, traffic)) ?? {};
    say(`${name} is over`);
    await sleep(CALM_MS);
    const arrived = await traffic.finish(deletes === 'for good' ? deleted : []);
    return rowsOf(incident, senders, arrived, { ...outcome, sent: traffic.log.written });
  } finally {
    await traffic.kill();
    await world.close();
  }
}

say(`the logs are in ${options.directory}`);
const network = await Network.create(options.directory);
const store = await startStore(options.directory);
const incidents = [LONG_OUTAGE, ...INCIDENTS].filter(({ name }) => options.incidents.includes(name));
const waiting = incidents.values();
const results = new Map<Incident, readonly Row[]>();
await Promise.all(
  Array.from({ length: Math.min(LANES, incidents.length) }, async (_, lane) => {
    await sleep(lane * STARTS_APART_MS);
    for (const incident of waiting)
      await play(network, incident).then(
        (rows) => {
          results.set(incident, rows);
          say(`${incident.name}: ${rows.some(hasFailed) ? `FAIL\n${tableOf(rows)}` : 'PASS'}`);
        },
        (error: unknown) => say(`${incident.name}: FAIL: ${inspect(error)}`),
      );
  }),
);
await store.kill();

const rows = incidents.flatMap((incident) => results.get(incident) ?? []);
const passed = [...results.values()].filter((each) => !each.some(hasFailed)).length;
const report = `\n${tableOf(rows)}${passed} passed, ${incidents.length - passed} failed\n`;
// A failed incident may have left timers and processes, which must not keep the run alive.
process.stdout.write(report, () => process.exit(passed === incidents.length ? 0 : 1));
