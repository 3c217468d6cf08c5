/** A member whose clock is two hours ahead takes the lead: on real consensus, with a real purger. */
import { afterEach, describe, expect, it } from 'vitest';
import { readStreamByIncarnation, readSummary } from '../../../../src/service/catalog/queries.js';
import type { Command, StreamRecord } from '../../../../src/service/catalog/types.js';
import type { ProposeResult } from '../../../../src/service/node/api/calls.js';
import type { NodeSettings } from '../../../../src/service/node/api/options.js';
import { ClusterClock } from '../../../../src/service/node/time/cluster-clock.js';
import { startPurger } from '../../../../src/service/purge/purger.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { systemRandom } from '../../../../src/shared/random.js';
import { SkewedClock } from '../../../support/clocks.js';
import { MemoryObjectStore } from '../../../support/memory-object-store.js';
import { withoutRollbacks } from '../../../support/no-rollbacks.js';
import { NodeCluster } from '../../../support/node-cluster.js';
import { create, markDeleted } from '../catalog/support/memory-catalog.js';

const HOUR_MS = 3_600_000;
const WRONG = 2;
const REQUEST_ID = '0b0f1a52-6c3e-4d11-9b67-2f8f6f0f5a01';

let cluster: NodeCluster | undefined;
afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

async function start(settings: Partial<NodeSettings> = {}): Promise<NodeCluster> {
  const store = new MemoryObjectStore({ clock: systemClock });
  cluster = await NodeCluster.start(3, { electionTicks: 50, ...settings }, (id) => {
    const clock = new SkewedClock(id === WRONG ? 2 * HOUR_MS : 0);
    const clusterClock = new ClusterClock(clock);
    return {
      clock,
      clusterClock,
      startService: (purgeCluster, signal) =>
        startPurger({
          cluster: withoutRollbacks(purgeCluster),
          store: store.as(String(id)),
          clock: clusterClock,
          committedAheadMs: () => clusterClock.committedAheadMs,
          random: systemRandom,
          logger: silentLogger,
          options: {},
          signal,
        }),
    };
  });
  return cluster;
}

async function propose(nodes: NodeCluster, command: Command, requestId?: string): Promise<ProposeResult> {
  const context = { requestId, deadlineMs: 5_000, signal: new AbortController().signal };
  return (await nodes.leader()).streams.propose(command, context);
}

function stored(nodes: NodeCluster, id: number, stream: StreamRecord | undefined): StreamRecord | undefined {
  return readStreamByIncarnation(nodes.storage(id).catalog, stream?.incarnation ?? 0);
}

/** The transfer resolves once that member leads. It may hand the lead on before anybody looks again. */
async function wrongLeads(nodes: NodeCluster): Promise<void> {
  const call = { signal: new AbortController().signal, deadlineMs: 5_000 };
  await (await nodes.leader()).cluster.transferLeadership(WRONG, call);
}

describe('a leader whose clock is two hours ahead', () => {
  it('purges nothing in its grace period, repeats no request, and leaves committed time right', async () => {
    // So that it keeps the lead.
    const nodes = await start({ clockOffsetAlarmMs: 24 * HOUR_MS });
    const { stream: first } = await propose(nodes, create('first'), REQUEST_ID);
    const { stream: kept } = await propose(nodes, create('kept'));
    await propose(nodes, markDeleted('kept', { gracePeriodMs: HOUR_MS }));
    await wrongLeads(nodes);
    expect((await nodes.leader()).memberId).toBe(WRONG);

    const { stream: gone } = await propose(nodes, create('gone'));
    await propose(nodes, markDeleted('gone', { gracePeriodMs: 0 }));
    await nodes.until(() => stored(nodes, WRONG, gone)?.state === 'PURGED' || undefined);
    expect(stored(nodes, WRONG, kept)?.state).toBe('DELETED');

    const again = await propose(nodes, create('first'), REQUEST_ID);
    expect(again).toMatchObject({ changed: false, stream: { incarnation: first?.incarnation } });
    const aheadMs = readSummary(nodes.storage(WRONG).catalog).committedTimeMs - systemClock.wallMs();
    expect(aheadMs).toBeLessThan(AGREEMENT_MS);
  });

  it('hands the lead to a member whose clock is right', async () => {
    const nodes = await start();
    await wrongLeads(nodes);
    await nodes.until(async () => (await nodes.leader()).memberId !== WRONG || undefined);
  });
});

/** Clocks of one machine, measured while it is busy. */
const AGREEMENT_MS = 5_000;
