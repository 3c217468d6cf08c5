/**
 * A liveness demand: sessions and views leave a member that is cut off from the others. Clients still reach that member, so
 * nothing breaks their connection. If they stayed, they would never see a tombstone, and the session would hold up every purge.
 */
import { SextonClient } from '../../src/client/sexton-client.js';
import type { Cast } from './cast.js';
import type { Machine } from './machine.js';
import type { Network } from './network.js';
import type { Plan } from './plan.js';
import { Prng } from './prng.js';
import { ProcessScope } from './process-scope.js';
import type { RunLoop } from './run-loop.js';
import type { Trace } from './trace.js';
import { uuid } from './workload.js';

export interface CutOffMemberDeps {
  readonly plan: Plan;
  readonly loop: RunLoop;
  readonly trace: Trace;
  readonly network: Network;
  readonly cast: Cast;
}

/** Share of the seeds that make this demand. */
const SHARE = 0.3;
/** Counted from the answer to the delete. It allows for a second election, and for a member that has just restarted. */
const MOVED_WITHIN_ELECTION_TIMEOUTS = 10;
const CALL_WITHIN_MS = 60_000;
const NAME = 'watched-at-a-cut-off-member';

/** `well`: the voters that run. They must still be a majority without one of them. */
export async function demandWatchesMove(deps: CutOffMemberDeps, well: readonly Machine[]): Promise<void> {
  const { plan, loop, trace, network } = deps;
  const random = new Prng(plan.seed).fork('cut-off member');
  if (plan.parseable !== undefined || !random.chance(SHARE)) return;
  const [victim, ...others] = random.shuffle(well);
  const follower = clientOf(deps, 'follower', [victim!, ...others], random);
  const writer = clientOf(deps, 'writer', others, random);
  const call = async <T>(promise: Promise<T>, what: string): Promise<T | undefined> => {
    await loop.done(promise, CALL_WITHIN_MS, what);
    return loop.violation === undefined ? promise : undefined;
  };

  await call(writer.createStream({ name: NAME }), 'a stream to watch');
  const view = await call(follower.followStreams(), 'a view');
  const session = await call(follower.openIngestSession({ nodeId: 'follower' }), 'a session');
  if (view === undefined || session === undefined) return;
  await loop.advance(200);

  // A member that only cannot send still hears its leader, but receives no more entries.
  const direction = random.pick(['both', 'incoming', 'outgoing']);
  trace.write('world', `${victim!.host} is cut off: ${direction}`);
  for (const { host } of others) {
    if (direction !== 'outgoing') network.cut(host, victim!.host);
    if (direction !== 'incoming') network.cut(victim!.host, host);
  }
  // The first write after the cut may still reach a member that cannot answer.
  await loop.advance(2 * plan.tickMs * plan.electionTicks);
  const deleted = await call(writer.deleteStream({ name: NAME, gracePeriodMs: 0 }), 'a delete');
  if (deleted === undefined) return;
  await loop.until(
    () => view.revision >= deleted.revision && session.status().drainedRevision >= deleted.revision,
    MOVED_WITHIN_ELECTION_TIMEOUTS * plan.tickMs * plan.electionTicks,
    `a view and a session to leave ${victim!.host}, which is cut off (${direction})`,
  );
  await call(session.close(), 'the end of a session');
  network.healAll();
  follower.close();
  writer.close();
}

/** A client that begins with the first of `machines`. */
function clientOf(
  { cast }: CutOffMemberDeps,
  host: string,
  machines: readonly Machine[],
  random: Prng,
): SextonClient {
  const scope = new ProcessScope(host);
  return new SextonClient({
    endpoints: machines.map((machine) => `${machine.host}:7401`),
    requestTimeoutMs: CALL_WITHIN_MS,
    clock: cast.clock(scope),
    random: { next: () => 0 },
    newRequestId: () => uuid(random),
    transport: cast.transport(host, scope),
  });
}
