/** P3 on real consensus: purges wait for the sessions of ingest nodes under every leader. */
import { afterEach, describe, expect, it } from 'vitest';
import type {
  CatalogReader,
  Command,
  SessionRecord,
  StreamRecord,
} from '../../../../src/service/catalog/types.js';
import { lifecycleStateOf } from '../../../../src/service/catalog/lifecycle.js';
import { readSession, readStreamByIncarnation } from '../../../../src/service/catalog/queries.js';
import type { ProposeOptions, ProposeResult } from '../../../../src/service/node/api/calls.js';
import type { TakenUpStream } from '../../../../src/service/node/api/session-api.js';
import type { SextonNode } from '../../../../src/service/node/node.js';
import { startPurger } from '../../../../src/service/purge/purger.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { systemRandom } from '../../../../src/shared/random.js';
import { withoutRollbacks } from '../../../support/no-rollbacks.js';
import {
  create,
  closeSession,
  expireSession,
  markDeleted,
  openSession,
} from '../catalog/support/memory-catalog.js';
import { MemoryObjectStore } from '../../../support/memory-object-store.js';
import { NodeCluster } from '../../../support/node-cluster.js';

const call = (): ProposeOptions => ({
  requestId: undefined,
  deadlineMs: 5_000,
  signal: new AbortController().signal,
});

let cluster: NodeCluster | undefined;
afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

async function start(): Promise<{ nodes: NodeCluster; store: MemoryObjectStore }> {
  const store = new MemoryObjectStore({ clock: systemClock });
  const nodes = await NodeCluster.start(3, {}, (id) => ({
    startService: (purgeCluster, signal) =>
      startPurger({
        cluster: withoutRollbacks(purgeCluster),
        store: store.as(String(id)),
        clock: systemClock,
        random: systemRandom,
        logger: silentLogger,
        options: {},
        signal,
      }),
  }));
  cluster = nodes;
  return { nodes, store };
}

async function propose(nodes: NodeCluster, command: Command): Promise<ProposeResult> {
  return (await nodes.leader()).streams.propose(command, call());
}

/** The leader that has taken the sessions over. */
async function leading(nodes: NodeCluster): Promise<SextonNode> {
  return nodes.until(async () => {
    const leader = await nodes.leader();
    return leader.sessions.asLeader() === undefined ? undefined : leader;
  });
}

async function open(nodes: NodeCluster, times = {}): Promise<SessionRecord> {
  const lasting = { ttlMs: 3_600_000, uploadDeadlineMs: 3_600_000, coversEarlier: false };
  const { session } = await propose(nodes, openSession('ingest', { ...lasting, ...times }));
  if (session === undefined) throw new Error('no session');
  return session;
}

async function tombstone(nodes: NodeCluster, store: MemoryObjectStore, name: string): Promise<StreamRecord> {
  const { stream } = await propose(nodes, create(name));
  store.put(`${stream?.prefix ?? ''}data.parquet`);
  const deleted = await propose(nodes, markDeleted(name));
  if (deleted.stream === undefined) throw new Error('no stream');
  return deleted.stream;
}

async function keepAlive(
  nodes: NodeCluster,
  sessionId: number,
  drainedRevision: number,
  takenUp: readonly TakenUpStream[] = [],
): Promise<void> {
  const leader = await leading(nodes);
  await leader.sessions.asLeader()?.keepAlive({ sessionId, drainedRevision, takenUp, renewOnly: false });
}

/** The catalog of the node that has applied most: what was answered is in it. */
function newestCatalog(nodes: NodeCluster): CatalogReader {
  const [newest] = [...nodes.nodes.values()].sort(
    (a, b) => b.cluster.appliedIndex() - a.cluster.appliedIndex(),
  );
  return nodes.storage(newest?.memberId ?? 0).catalog;
}

function incarnationOf(nodes: NodeCluster, { incarnation }: StreamRecord): string {
  return lifecycleStateOf(readStreamByIncarnation(newestCatalog(nodes), incarnation));
}

function drainOf(nodes: NodeCluster, { incarnation }: StreamRecord): number {
  return readStreamByIncarnation(newestCatalog(nodes), incarnation)?.drainRevision ?? 0;
}

/** The purger has asked about it and must wait. */
async function untilWaiting(nodes: NodeCluster, count: number): Promise<void> {
  await nodes.until(async () => {
    const leader = await leading(nodes);
    return leader.sessions.asLeader()?.totals().waitingPurges === count ? true : undefined;
  });
}

const untilPurged = (nodes: NodeCluster, stream: StreamRecord): Promise<true> =>
  nodes.until(() => (incarnationOf(nodes, stream) === 'PURGED' ? true : undefined));

describe('a purge', () => {
  it('waits for an open session, and begins when it has drained the stream', async () => {
    const { nodes, store } = await start();
    const session = await open(nodes);
    const dead = await tombstone(nodes, store, 'app');
    await untilWaiting(nodes, 1);
    await keepAlive(nodes, session.id, session.openedRevision);
    expect(incarnationOf(nodes, dead)).toBe('DRAINING');
    expect(store.residue(dead.prefix)).toBe(1);
    await keepAlive(nodes, session.id, drainOf(nodes, dead));
    await untilPurged(nodes, dead);
    expect(store.residue(dead.prefix)).toBe(0);
  });

  it('waits for a session that covers earlier drains, and for a stream that its node has taken up again', async () => {
    const { nodes, store } = await start();
    const before = await open(nodes);
    const busy = await tombstone(nodes, store, 'busy');
    const calm = await tombstone(nodes, store, 'calm');
    await untilWaiting(nodes, 2);
    const helper = await open(nodes, { coversEarlier: true });
    expect(helper.openedRevision).toBe(0);
    const drained = Math.max(drainOf(nodes, busy), drainOf(nodes, calm));
    await keepAlive(nodes, before.id, drained);
    expect([incarnationOf(nodes, busy), incarnationOf(nodes, calm)]).toEqual(['DRAINING', 'DRAINING']);
    await keepAlive(nodes, helper.id, drained, [{ incarnation: busy.incarnation, lastSeenTimeMs: 1_000 }]);
    await untilPurged(nodes, calm);
    expect([incarnationOf(nodes, busy), store.residue(busy.prefix)]).toEqual(['DRAINING', 1]);
    const leader = await leading(nodes);
    expect(leader.sessions.asLeader()?.totals()).toMatchObject({
      waitingPurges: 1,
      stillSentTo: [expect.any(Number)],
    });
    await propose(nodes, {
      kind: 'retryPurge',
      tenant: '',
      name: 'busy',
      incarnation: undefined,
      discardNewWrites: true,
    });
    await untilPurged(nodes, busy);
  });

  it('waits again under a new leader, whatever was reported to the old one', async () => {
    const { nodes, store } = await start();
    const session = await open(nodes);
    await keepAlive(nodes, session.id, session.openedRevision);
    const dead = await tombstone(nodes, store, 'app');
    await untilWaiting(nodes, 1);
    const old = await leading(nodes);
    await old.cluster.transferLeadership(undefined, call());
    await nodes.until(async () => ((await leading(nodes)) === old ? undefined : true));
    expect(old.sessions.asLeader()).toBeUndefined();
    await untilWaiting(nodes, 1);
    const leader = await leading(nodes);
    expect(leader.sessions.asLeader()?.list()).toMatchObject([
      { drainedRevision: undefined, waitingPurges: 1 },
    ]);
    await keepAlive(nodes, session.id, drainOf(nodes, dead));
    await untilPurged(nodes, dead);
  });

  it('begins at once when the session is closed settled', async () => {
    const { nodes, store } = await start();
    const session = await open(nodes);
    const dead = await tombstone(nodes, store, 'app');
    await untilWaiting(nodes, 1);
    await propose(nodes, closeSession(session.id, true));
    await untilPurged(nodes, dead);
  });

  it('waits one upload deadline for a session that has expired', async () => {
    const { nodes, store } = await start();
    const deadlineMs = 1_000;
    const session = await open(nodes, { ttlMs: 5_000, uploadDeadlineMs: deadlineMs });
    const dead = await tombstone(nodes, store, 'app');
    await untilWaiting(nodes, 1);
    const closedMs = performance.now();
    await propose(nodes, expireSession(session.id));
    await nodes.until(() => {
      if (incarnationOf(nodes, dead) === 'DRAINING') return undefined;
      expect(readSession(newestCatalog(nodes), session.id)).toBeUndefined();
      return true;
    });
    expect(performance.now() - closedMs).toBeGreaterThan(deadlineMs);
    await untilPurged(nodes, dead);
  });
});

describe('a lease', () => {
  it('is not granted by a leader that is cut off, and continues with its successor', async () => {
    const { nodes } = await start();
    const session = await open(nodes);
    const old = await leading(nodes);
    const sessions = old.sessions.asLeader();
    nodes.network.isolate(old.memberId);
    const report = {
      sessionId: session.id,
      drainedRevision: session.openedRevision,
      takenUp: [],
      renewOnly: false,
    };
    const refused = sessions?.keepAlive(report);
    await expect(refused).rejects.toBeInstanceOf(SextonError);
    await nodes.until(async () => {
      const others = [...nodes.nodes.values()].filter((node) => node !== old);
      return others.some((node) => node.sessions.asLeader() !== undefined) ? true : undefined;
    });
    await keepAlive(nodes, session.id, session.id);
    nodes.network.heal();
  });
});
