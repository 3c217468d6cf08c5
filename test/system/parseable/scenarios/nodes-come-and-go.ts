/**
 * An operator adds a node, moves one, scales down and up, and restarts everything. A shipper sends throughout, and a stream is deleted
 * in each step. Parseable lists its nodes by IP address, while the helper's flags have host names.
 */
import { dirname, join } from 'node:path';
import { freePorts } from '../../../../src/addons/demo/local-cluster.js';
import { ParseableNode } from '../parseable-node.js';
import type { Background } from '../program.js';
import { seconds, type Scenario, type Stage } from '../stage.js';
import { UPLOAD_CYCLE_MS } from '../test-stream.js';
import { rarely, untilTrue } from '../waiting.js';
import { gatewayProcess, helperOf, isReady } from '../world.js';
import { balanceOf, Trickle, withOutcome } from './routine-work/trickle.js';

type Mode = 'flags' | 'discover';

const WITHIN_MS = 180_000;
const EVENTS_ON_EACH = 10;

/** Does what the manual says, and counts what that takes in Sexton. */
class Operator {
  readonly actions: string[] = [];
  /** The running ingest nodes. */
  urls: readonly string[];
  readonly #stage: Stage;
  readonly #mode: Mode;

  constructor(stage: Stage, mode: Mode) {
    this.#stage = stage;
    this.#mode = mode;
    this.urls = stage.world.deployment.ingestUrls;
  }

  async start(url: string): Promise<void> {
    const { world } = this.#stage;
    await world.machine(url).start();
    if (url !== world.query.url) this.urls = [...new Set([...this.urls, url])];
  }

  async add(url: string): Promise<void> {
    await this.start(url);
    if (this.#mode === 'discover') return;
    await untilTrue('an alarm asks for the flag', WITHIN_MS, async () =>
      (await this.#stage.alarms()).join().includes("not in the helper's flags"),
    );
    await this.restartHelper();
    this.actions.push('one more flag');
  }

  /** Releases the addresses that `change` has taken out of use. */
  async releaseAfter(change: () => Promise<void>): Promise<void> {
    const before = await this.#nodeIds();
    await change();
    const after = await this.#nodeIds();
    for (const nodeId of before.filter((each) => !after.includes(each))) {
      for (const attempt of ['first', 'repeated']) {
        const { code, stderr } = await this.#stage.world.program('parseable', 'release', nodeId);
        this.#stage.must(code === 0, `the ${attempt} release of ${nodeId} ended with ${code}: ${stderr}`);
      }
      this.actions.push('one release');
    }
  }

  remove(url: string): Promise<void> {
    return this.releaseAfter(async () => {
      await this.#stage.world.machine(url).stop();
      this.urls = this.urls.filter((each) => each !== url);
    });
  }

  async restartHelper(mode = this.#mode): Promise<void> {
    const { world } = this.#stage;
    const { settings, deployment, cluster, helper } = world;
    await helper.stop();
    world.helper = helperOf(
      settings,
      { ...deployment, ingestUrls: this.urls },
      cluster.endpoints.join(),
      dirname(helper.logFile),
      {
        discovers: mode === 'discover',
      },
    );
    world.helper.start();
  }

  /** Each running node has exactly one session, and no alarm is left. */
  async untilSettled(mode = this.#mode): Promise<void> {
    const expected = [...(await this.#nodeIds(mode)), 'the query node'].sort().join();
    let seen = '';
    const isSettled = async (): Promise<boolean> => {
      const { sessions } = await this.#stage.world.client.sessions.listPage();
      const open = sessions.filter(({ state, nodeKind }) => state === 'OPEN' && nodeKind !== 'GATEWAY');
      const nodeIds = open.map(({ nodeId, nodeKind }) => (nodeKind === 'QUERY' ? 'the query node' : nodeId));
      seen = [...nodeIds.sort(), ...(await this.#stage.alarms())].join();
      return seen === expected;
    };
    await untilTrue(`only ${expected} have sessions`, WITHIN_MS, isSettled, () => seen);
  }

  async #nodeIds(mode = this.#mode): Promise<readonly string[]> {
    return mode === 'flags' ? this.urls : this.#stage.world.query.runningIngestUrls();
  }
}

async function restartAll({ world }: Stage, operator: Operator, gateway: Background): Promise<void> {
  for (const url of [world.query.url, ...operator.urls]) {
    await world.machine(url).stop();
    await operator.start(url);
  }
  for (const member of world.cluster.members) {
    await member.stop();
    member.start();
  }
  await operator.restartHelper();
  await gateway.stop();
  gateway.start();
}

/** Deletes a stream that every node has, right after `act`. */
async function step(stage: Stage, operator: Operator, name: string, act: () => Promise<void>): Promise<void> {
  const { gateway, deployment, client } = stage.world;
  const nodes = () => operator.urls.map((url) => new ParseableNode(url, deployment.credentials));
  const stream = stage.stream();
  stage.must((await gateway.node.create(stream.name)) === 200, `${stream.name} must be created`);
  for (const node of nodes()) await stream.send(node, EVENTS_ON_EACH);
  await act();
  for (const node of nodes()) await stream.send(node, EVENTS_ON_EACH);
  await client.deleteStream({ name: stream.name, gracePeriodMs: 0 });
  const deletedMs = Date.now();
  await stream.untilPurged();
  const tookMs = Date.now() - deletedMs;
  await stream.mustBePurged();
  for (const node of nodes())
    stage.must(!(await node.holds(stream.name)), `${node.url} still has ${stream.name}`);
  await operator.untilSettled();
  const actions = operator.actions.splice(0);
  const { mayRemain } = await stream.receipt();
  stage.must(
    mayRemain.includes('STAGED_EVENTS') === actions.includes('one release') &&
      !mayRemain.includes('HOT_TIER'),
    `the receipt after '${name}' says that [${mayRemain.join()}] may remain`,
  );
  stage.note(`${name}: ${actions.join(' and ') || 'no action'} (PURGED after ${seconds(tookMs)} s)`);
}

/** Parseable ends with the scenario, so the evidence goes into the output. */
async function describeLoss(stage: Stage, trickle: Trickle): Promise<void> {
  const stored = new Set(await stage.world.query.numbers(trickle.stream));
  const lost = withOutcome(await trickle.stop(), 'accepted').filter(({ number }) => !stored.has(number));
  const times = new Set(lost.map(({ sentAtMs }) => new Date(sentAtMs).toISOString().slice(11, 19)));
  stage.say(`the missing events were sent at ${[...times].join(' ')}`);
  stage.say((await stage.world.program('check', trickle.stream)).stdout);
}

async function mustHaveEachEventOnce(stage: Stage, trickle: Trickle): Promise<void> {
  const events = await trickle.stop();
  let seen = '';
  // SQL can count a file twice, or fail, while Parseable uploads it.
  const isBalanced = async (): Promise<boolean> => {
    const stored = await stage.world.query.numbers(trickle.stream).catch((error: unknown) => String(error));
    const balance = typeof stored === 'string' ? undefined : balanceOf(events, stored);
    seen = JSON.stringify(balance ?? stored);
    return balance !== undefined && Object.values(balance).every((count) => count === 0);
  };
  const [refused, failed] = [withOutcome(events, 'refused'), withOutcome(events, 'failed')];
  stage.note(`${events.length} events: ${refused.length} refused, ${failed.length} failed`);
  stage.say(`their answers: ${[...new Set([...refused, ...failed].map(({ answer }) => answer))].join('; ')}`);
  await untilTrue(
    'SQL returns each accepted event once',
    rarely(2 * UPLOAD_CYCLE_MS),
    isBalanced,
    () => seen,
  ).catch(async (error: unknown) => {
    await describeLoss(stage, trickle);
    throw error;
  });
  stage.note('0 lost, 0 doubled');
}

async function run(stage: Stage, mode: Mode): Promise<void> {
  const { world } = stage;
  const { ingestUrls, spareIngestUrl: spare = '', credentials } = world.deployment;
  const moved = stage.switched('ingest').url;
  const operator = new Operator(stage, mode);
  const [port = 0] = await freePorts('127.0.0.1', 1);
  // A gateway skips a node that is down, so it can have the spare one from the start.
  const gateway = gatewayProcess(
    { ...world.deployment, ingestUrls: [...ingestUrls, spare] },
    world.cluster.endpoints.join(),
    port,
    join(dirname(world.helper.logFile), 'gateway-with-spare.log'),
  );
  const front = new ParseableNode(`http://127.0.0.1:${port}`, credentials);
  let trickle: Trickle | undefined;
  try {
    gateway.start();
    await operator.restartHelper();
    await operator.untilSettled();
    await untilTrue('the gateway is ready', WITHIN_MS, () => isReady(front.url));
    const { name } = stage.stream();
    stage.must((await front.create(name)) === 200, `${name} must be created`);
    trickle = new Trickle(front, name);
    await step(stage, operator, 'add', () => operator.add(spare));
    await step(stage, operator, 'move', () =>
      operator.releaseAfter(async () => {
        await world.machine(moved).stop();
        await world.machine(moved).move();
        await operator.start(moved);
      }),
    );
    await step(stage, operator, 'scale down', () => operator.remove(spare));
    await step(stage, operator, 'scale up', async () => {
      await operator.start(spare);
      // The release lasts until the helper has noticed the node.
      await operator.untilSettled();
    });
    await step(stage, operator, 'restart all', () => restartAll(stage, operator, gateway));
    await mustHaveEachEventOnce(stage, trickle);
    await operator.remove(spare);
  } finally {
    await trickle?.stop();
    await gateway.stop();
    await world.machine(spare).stop();
    operator.urls = ingestUrls;
    await operator.restartHelper('flags');
  }
  await operator.untilSettled('flags');
}

export function nodesComeAndGo(mode: Mode): Scenario {
  return {
    name: `come-and-go-${mode}`,
    about: 'nodes are added, moved, removed and restarted, and no purge waits for a node that does not exist',
    kind: 'distributed',
    turn: 'alone',
    run: (stage) => run(stage, mode),
  };
}
