/** Decides what `sexton cluster init --from` takes from the hosts of a cluster. */
import { refusal } from '../failure.js';
import { CONFIG_DIRECTORY, DATA_ROOT } from '../layout.js';
import { chosenOf, FILE_VARIABLES, listedMembers, type Variables } from '../member-env.js';
import { hostOf } from '../../../shared/host-port.js';
import { addressOf } from '../host.js';
import { marksOn, revokedIds } from './marks.js';
import type { Applied, HostFacts } from './types.js';

export interface TakenOver {
  readonly common: Variables;
  /** By host: the settings that not all hosts share. */
  readonly own: ReadonlyMap<string, Variables>;
  readonly access: string;
  readonly applied: Applied;
}

export interface Origin {
  readonly clusterId: string;
  readonly authority: string;
  readonly hostNames: readonly string[];
  /** The operator may know the named host by another name than the members do. */
  readonly ownName: string;
}

/** What the named host says about its cluster. Throws ClusterFailure. */
export function originOf(host: HostFacts): Origin {
  const { name, env, authority } = host;
  const clusterId = env?.['SEXTON_CLUSTER_ID'];
  if (host.hasParseableMember)
    throw refusal(`${name} has the member of 'sexton parseable run', which this command cannot manage`);
  if (clusterId === undefined)
    throw refusal(
      `${name} has no member: ${CONFIG_DIRECTORY}/sexton.env is missing, or names no cluster. Name another host`,
    );
  refuseOtherLayout(host);
  if (authority === undefined) throw refusal(`${name} lacks ${CONFIG_DIRECTORY}/ca.crt. Name another host`);
  const addresses = listedMembers(env).map(({ address }) => address);
  const other = addresses.find((address) => addressOf(hostOf(address)) !== address);
  if (other !== undefined)
    throw refusal(
      `${name} lists the member ${other}, and 'sexton cluster' manages only members on port 7401`,
    );
  const own = listedMembers(env).find(({ id }) => String(id) === env?.['SEXTON_MEMBER_ID']);
  if (own === undefined) throw refusal(`${name} is not in its own SEXTON_MEMBERS. Name another host`);
  return { clusterId, authority, hostNames: addresses.map(hostOf), ownName: hostOf(own.address) };
}

function refuseOtherLayout({ name, env = {} }: HostFacts): void {
  const other = Object.entries(FILE_VARIABLES).find(([variable, path]) => env[variable] !== path);
  if (other !== undefined)
    throw refusal(
      `${name}: ${other[0]} must be ${other[1]}, as in docs/operating/by-hand.md. Move the file, change the setting, and restart the member`,
    );
  const directory = (env['SEXTON_DATA_DIR'] ?? '').replace(/\/+$/, '');
  if (directory !== DATA_ROOT && directory.replace(/\/[^/]*$/, '') !== DATA_ROOT)
    throw refusal(
      `${name}: SEXTON_DATA_DIR must be ${DATA_ROOT}, or a folder in it. Stop the member, mount its disk there, and change the setting`,
    );
}

/** `hosts`: those that have answered, with the named one first. `before`: of the directory, if it exists. Throws ClusterFailure. */
export function planTakeOver(hosts: readonly HostFacts[], before: Applied | undefined): TakenOver {
  const authority = hosts[0]?.authority;
  // A host of another cluster is refused by the next command, which can say more.
  const ours = hosts.filter((host) => host.authority === authority);
  const members = ours.filter(({ env }) => env !== undefined);
  for (const host of members) refuseOtherLayout(host);
  const settings = members.map(({ name, env = {} }) => [name, chosenOf(env)] as const);
  const isCommon = ([name, value]: [string, string]): boolean =>
    settings.every(([, each]) => each[name] === value);
  const pick = (variables: Variables, keep: typeof isCommon): Variables =>
    Object.fromEntries(Object.entries(variables).filter(keep));
  return {
    common: pick(settings[0]?.[1] ?? {}, isCommon),
    own: new Map(settings.map(([name, each]) => [name, pick(each, (entry) => !isCommon(entry))])),
    access: newestAccess(ours),
    applied: { marks: ours.flatMap(marksOn).sort(), revokedTokenIds: revokedIds(ours, before), hasRun: true },
  };
}

/** A host that was down has an older file. Files that differ for another reason were changed by hand. */
function newestAccess(hosts: readonly HostFacts[]): string {
  const having = hosts.filter(({ access }) => access !== undefined);
  const serial = Math.max(...having.map(({ tokenRecord }) => tokenRecord.serial));
  const newest = having.filter(({ tokenRecord }) => tokenRecord.serial === serial);
  const [first] = newest;
  if (first?.access === undefined) throw refusal(`no host has ${CONFIG_DIRECTORY}/access.json`);
  const other = newest.find(({ access }) => access !== first.access);
  if (other === undefined) return first.access;
  throw refusal(
    `${first.name} and ${other.name} have different access files, and only you know which is right. ` +
      `Copy the right ${CONFIG_DIRECTORY}/access.json to every host`,
  );
}
