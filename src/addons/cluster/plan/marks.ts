/**
 * Keeps a stale copy of the cluster directory from undoing what another copy has done. A copy replaces only what it has put on a host
 * itself, or has taken from there. A *mark* is the hash of such a thing.
 */
import { hash } from 'node:crypto';
import { chosenOf, type Variables } from '../member-env.js';
import type { Applied, HostFacts, TokenRecord, Wanted } from './types.js';

type Marked = 'settings' | 'access file' | 'certificate authority';

interface Content {
  readonly env: Variables | undefined;
  readonly access: string | undefined;
  readonly authority: string | undefined;
}

function marksByKind(host: string, { env, access, authority }: Content): ReadonlyMap<Marked, string> {
  const settings = env && JSON.stringify(Object.entries(chosenOf(env)).sort(([a], [b]) => (a < b ? -1 : 1)));
  const texts = [
    ['settings', settings],
    ['access file', access],
    ['certificate authority', authority],
  ] as const;
  return new Map(
    texts.flatMap(([kind, text]) =>
      text === undefined ? [] : [[kind, `${host} ${kind} ${hash('sha256', text)}`]],
    ),
  );
}

export function marksOn(host: HostFacts): readonly string[] {
  return [...marksByKind(host.name, host).values()];
}

function wantedMarks({ chosenFor, access, authority }: Wanted, host: string): readonly string[] {
  return [...marksByKind(host, { env: chosenFor(host), access, authority }).values()];
}

/** What the host has that is neither wanted nor known to this copy. */
export function unknownOn(host: HostFacts, wanted: Wanted): readonly Marked[] {
  const known = new Set([...wanted.applied.marks, ...wantedMarks(wanted, host.name)]);
  return [...marksByKind(host.name, host)].filter(([, mark]) => !known.has(mark)).map(([kind]) => kind);
}

/** The tokens that a host or this copy knows to be revoked. */
export function revokedIds(hosts: readonly HostFacts[], applied: Applied | undefined): readonly string[] {
  return [
    ...new Set([
      ...(applied?.revokedTokenIds ?? []),
      ...hosts.flatMap((host) => host.tokenRecord.revokedIds),
    ]),
  ].sort();
}

/** The record that goes to every host with the wanted access file. A token that a host has and the file lacks is revoked for good. */
export function nextTokenRecord(hosts: readonly HostFacts[], wanted: Wanted): TokenRecord {
  const serial = Math.max(0, ...hosts.map(({ tokenRecord }) => tokenRecord.serial));
  const isNew = hosts.some((host) => host.tokenRecord.serial === serial && host.access !== wanted.access);
  const withdrawn = hosts.flatMap((host) => host.tokenIds).filter((id) => !wanted.tokenIds.includes(id));
  return {
    serial: isNew ? serial + 1 : serial,
    revokedIds: [...new Set([...revokedIds(hosts, wanted.applied), ...withdrawn])].sort(),
  };
}

/** After an interruption, a host has either what it has now or what is wanted. One that has not answered keeps its marks. */
export function nextApplied(hosts: readonly HostFacts[], wanted: Wanted): Applied {
  const kept = wanted.applied.marks.filter((mark) => !hosts.some(({ name }) => mark.startsWith(`${name} `)));
  const present = hosts.flatMap((host) => [...marksOn(host), ...wantedMarks(wanted, host.name)]);
  return {
    ...wanted.applied,
    marks: [...new Set([...kept, ...present])].sort(),
    revokedTokenIds: nextTokenRecord(hosts, wanted).revokedIds,
  };
}
