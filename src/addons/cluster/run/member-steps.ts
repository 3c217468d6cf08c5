/** Tests, starts and restarts the member on one host. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { SextonClient } from '../../../client/index.js';
import { OWNERSHIP_MARKER_KEY } from '../../../service/objectstore/reserved-keys.js';
import { allInOrder } from '../../../shared/all-in-order.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { ClusterFailure } from '../failure.js';
import { addressOf } from '../host.js';
import { BUCKET_REPLACES, memberEnv, type Place, TAKE_OVER, type Variables } from '../member-env.js';
import type { CheckResult, StartFailure } from '../on-host/protocol.js';
import { DATA_LOST_STATUSES, otherClusterOn, placeIn, votersInTheWay } from '../plan/members.js';
import type { LeaderView, Step } from '../plan/types.js';
import { archiveFor, type Context } from './context.js';
import { askHost } from './host-calls.js';
import { leaderViewOf, withAdmin } from './leader-view.js';

const CATCH_UP_MS_MAX = 2 * MINUTE_MS;
const ASK_EVERY_MS = 500;

type StepOf<Kind> = Extract<Step, { kind: Kind }>;

/** A host that still has its member of a replaced cluster must not get the call. */
export function withCluster<T>(
  { directory, wanted, facts }: Context,
  use: (client: SextonClient) => Promise<T>,
): Promise<T> {
  const strays = facts.hosts.filter((host) => otherClusterOn(host, facts.leader?.clusterId) !== undefined);
  const names = new Set(wanted.hosts.map(({ name }) => name)).difference(
    new Set(strays.map(({ name }) => name)),
  );
  return withAdmin(directory.path, [...names].map(addressOf), use);
}

export async function check(
  context: Context,
  { host, owners, needsStore, needsMarker }: Omit<StepOf<'check'>, 'kind'>,
): Promise<CheckResult> {
  const { ssh, wanted, facts } = context;
  const request = { env: wanted.chosenFor(host), peers: facts.hosts.map(({ name }) => name) };
  const result = await askHost(ssh, host, archiveFor(context, host).id, 'check', request);
  const { unknownPeers, storeProblem, owner } = result;
  if (owner !== undefined && owners?.includes(owner) === false) throw otherOwner(context, host, owner);
  if (!needsStore) return result;
  if (unknownPeers.length > 0)
    throw new ClusterFailure(
      `${host} cannot resolve ${unknownPeers.join(', ')}. The members reach each other by the names in HOSTS, so each needs a DNS entry, or must be an IP address`,
    );
  if (storeProblem !== undefined)
    throw new ClusterFailure(
      `${host} cannot use the store with these settings, so no member was restarted. Check settings.env in the cluster directory: ${storeProblem}`,
    );
  if (needsMarker === true && owner === undefined)
    throw new ClusterFailure(
      `${host}: these settings name a bucket without this cluster's marker, so no member was stopped or restarted. Check SEXTON_OBJECT_STORE in settings.env. ` +
        `To move the bucket, copy ${OWNERSHIP_MARKER_KEY} with the data. To give up the old one, set ${BUCKET_REPLACES} to the bucket_id in that file. ` +
        "If the file is lost, set it to 'unknown' first, and then to the id that 'sexton status' shows",
    );
  return result;
}

function otherOwner({ facts, wanted }: Context, host: string, owner: string): ClusterFailure {
  const isNew =
    !wanted.applied.hasRun &&
    facts.hosts.every(({ directories }) => directories.every((each) => !each.isInitialized));
  const message = `${host}: the bucket belongs to the cluster ${owner}, so no member was started or stopped. First check SEXTON_OBJECT_STORE.\n`;
  if (!isNew)
    return new ClusterFailure(
      `${message}If that cluster has replaced this one, these hosts must not run again, and this directory is stale`,
      {
        next: 'sexton cluster init --from HOST_OF_THAT_CLUSTER',
      },
    );
  return new ClusterFailure(
    `${message}If that cluster runs, 'sexton cluster init --from HOST' takes it over. If it is lost, restore it. ` +
      `Only to start afresh without its catalog, add ${TAKE_OVER}=${owner} to settings.env, and apply again`,
    { next: 'sexton cluster restore' },
  );
}

/** The members wait for each other, so all are started before any is awaited. */
export async function startTogether(context: Context, places: ReadonlyMap<string, Place>): Promise<void> {
  const starts = [...places].map(([host, place]) => ({
    host,
    env: memberEnv(context.wanted.chosenFor(host), place),
  }));
  await allInOrder(starts.map(({ host, env }) => start(context, host, env)));
  // One member that ends explains why the others wait.
  await Promise.all(starts.map(({ host, env }) => awaitReady(context, host, env)));
}

export async function restart(
  context: Context,
  { host, isServing, dataDirectory }: StepOf<'restart'>,
): Promise<void> {
  const { ssh, facts, wanted } = context;
  const leader = isServing ? await untilOthersAreWell(context, host) : await leaderNow(context);
  const env = memberEnv(wanted.chosenFor(host), placeIn(facts, leader, host, dataDirectory));
  if (!isServing) {
    await start(context, host, env);
    await awaitReady(context, host, env);
    return;
  }
  const { failure, wayBackFailure } = await askHost(ssh, host, archiveFor(context, host).id, 'restart', {
    env,
  });
  if (failure === undefined) return;
  const outcome =
    wayBackFailure === undefined
      ? 'It runs again with its old settings and program.'
      : `It is down, because it does not start with its old settings and program either: ${wayBackFailure.cause}`;
  throw new ClusterFailure(`${notReadyText(host, failure)}\n${outcome}\nNo further member was restarted`);
}

export async function updateMemberList(
  context: Context,
  { host, dataDirectory }: StepOf<'updateMemberList'>,
): Promise<void> {
  const place = { ...placeIn(context.facts, await leaderNow(context), host, dataDirectory), joins: true };
  const env = memberEnv(context.wanted.chosenFor(host), place);
  await askHost(context.ssh, host, archiveFor(context, host).id, 'write', { env });
}

export function leaderNow(context: Context): Promise<LeaderView> {
  return withCluster(context, async (client) =>
    leaderViewOf(await client.leaderStatus({ signal: context.signal })),
  );
}

async function start(context: Context, host: string, env: Variables): Promise<void> {
  await askHost(context.ssh, host, archiveFor(context, host).id, 'start', { env });
}

async function awaitReady(context: Context, host: string, env: Variables): Promise<void> {
  const { failure } = await askHost(context.ssh, host, archiveFor(context, host).id, 'awaitReady', { env });
  if (failure === undefined) return;
  if (DATA_LOST_STATUSES.includes(failure.exitStatus ?? 0))
    throw new ClusterFailure(`${notReadyText(host, failure)}\nThis command does the steps of a replacement`, {
      next: `sexton cluster replace ${host}`,
    });
  const ports =
    failure.exitStatus === undefined ? '\nThe hosts must reach each other on the ports 7401 and 7421' : '';
  throw new ClusterFailure(notReadyText(host, failure) + ports);
}

function notReadyText(host: string, { cause }: StartFailure): string {
  return `${host}: the member did not become ready, because ${cause}`;
}

async function untilOthersAreWell(context: Context, host: string): Promise<LeaderView> {
  const endMs = performance.now() + CATCH_UP_MS_MAX;
  for (;;) {
    const leader = await leaderNow(context);
    const others = votersInTheWay(leader, host).map(({ address }) => address);
    if (others.length === 0) return leader;
    if (performance.now() > endMs)
      throw new ClusterFailure(
        `${host} was not restarted, because the member at ${others.join(' and ')} is away or behind. 'sexton doctor' says why`,
      );
    await sleep(ASK_EVERY_MS, undefined, { signal: context.signal });
  }
}
