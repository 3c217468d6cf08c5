/** How long a cluster does not write after its leader was killed or frozen. */
import { setTimeout as sleep } from 'node:timers/promises';
import { assert } from '../../../src/shared/assert.js';
import type { Bench } from '../suite/bench.js';
import { contestantsOf, newPrefix, startSides } from './sides.js';
import type { Member, System } from '../systems/system.js';

/** Each round begins at an unpredictable place between two heartbeats. */
async function settle(system: System): Promise<void> {
  await system.caughtUp();
  await sleep(200 + 200 * Math.random());
  await system.caughtUp();
}

/** `lose` takes the leader away, and returns what brings it back. */
function lossBench(name: string, what: string, lose: (leader: Member) => () => Promise<void>): Bench {
  return {
    name,
    summary: `${what}, until the next write is acknowledged`,
    measures: [
      { key: 'ms', label: 'median, ms', better: 'lower' },
      { key: 'ms', label: 'p90, ms', better: 'lower', quantile: 0.9 },
    ],
    rounds: 10,
    usesEtcd: true,
    open: async (context) =>
      contestantsOf(await startSides(context), async ({ system, load }) => {
        await settle(system);
        const leader = await system.leader();
        // The connections are open, as those of a client under load are.
        await load.complete({ kind: 'first-write', prefix: newPrefix() });
        const startedMs = performance.now();
        const bringBack = lose(leader);
        await load.complete({ kind: 'first-write', prefix: newPrefix() });
        const ms = performance.now() - startedMs;
        await bringBack();
        return { ms };
      }),
  };
}

const leaderKilled = lossBench('leader-killed', 'SIGKILL of the leader, which closes its ports', (leader) => {
  const killed = leader.kill();
  return () => killed.then(() => leader.start());
});

const leaderFrozen = lossBench(
  'leader-frozen',
  'SIGSTOP of the leader, which looks like a cut cable',
  ({ pid }) => {
    assert(pid !== undefined, 'the leader runs');
    process.kill(pid, 'SIGSTOP');
    return () => Promise.resolve(void process.kill(pid, 'SIGCONT'));
  },
);

export const LEADER_LOSS_BENCHES: readonly Bench[] = [leaderKilled, leaderFrozen];
