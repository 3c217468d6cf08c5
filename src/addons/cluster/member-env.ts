/** The variables of a member: those that a person chooses, and those that follow from its place in the cluster. */
import { CONFIG_DIRECTORY } from './layout.js';

export type Variables = Readonly<Record<string, string>>;

export interface ListedMember {
  readonly id: number;
  readonly address: string;
}

export interface Place {
  readonly clusterId: string;
  readonly memberId: number;
  readonly members: readonly ListedMember[];
  readonly dataDirectory: string;
  /** False only until the first start has succeeded. Afterwards, wiped hosts must wait instead of founding an empty cluster. */
  readonly joins: boolean;
  readonly takeOverFrom: string | undefined;
}

export const TAKE_OVER = 'SEXTON_TAKE_OVER_BUCKET_FROM';
export const BUCKET_REPLACES = 'SEXTON_BUCKET_REPLACES';

export const FILE_VARIABLES: Variables = {
  SEXTON_TLS_CERT_FILE: `${CONFIG_DIRECTORY}/tls.crt`,
  SEXTON_TLS_KEY_FILE: `${CONFIG_DIRECTORY}/tls.key`,
  SEXTON_TLS_CLIENT_CA_FILE: `${CONFIG_DIRECTORY}/ca.crt`,
  SEXTON_ACCESS_FILE: `${CONFIG_DIRECTORY}/access.json`,
};

const PLACE_VARIABLE =
  /^SEXTON_(CLUSTER_ID|MEMBER_ID|MEMBERS|ADVERTISE|DATA_DIR|JOIN|TAKE_OVER_BUCKET_FROM)$/;

export function isGenerated(name: string): boolean {
  return PLACE_VARIABLE.test(name) || Object.hasOwn(FILE_VARIABLES, name);
}

export function chosenOf(variables: Variables): Variables {
  return Object.fromEntries(Object.entries(variables).filter(([name]) => !isGenerated(name)));
}

export function membersText(members: readonly ListedMember[]): string {
  return members
    .toSorted((a, b) => a.id - b.id)
    .map(({ id, address }) => `${id}=${address}`)
    .join(',');
}

export function memberEnv(chosen: Variables, place: Place): Variables {
  return {
    SEXTON_CLUSTER_ID: place.clusterId,
    SEXTON_MEMBER_ID: String(place.memberId),
    SEXTON_MEMBERS: membersText(place.members),
    SEXTON_DATA_DIR: place.dataDirectory,
    ...(place.joins && { SEXTON_JOIN: 'true' }),
    ...(place.takeOverFrom !== undefined && { [TAKE_OVER]: place.takeOverFrom }),
    ...FILE_VARIABLES,
    ...chosen,
  };
}

/** The members in the settings of a host. They may be outdated. */
export function listedMembers(variables: Variables | undefined): readonly ListedMember[] {
  return [...(variables?.['SEXTON_MEMBERS'] ?? '').matchAll(/(\d+)=([^\s,]+)/g)].map(
    ([, id, address = '']) => ({ id: Number(id), address }),
  );
}

/** The sorted names of the variables that differ, or that only one side has. */
export function differingNames(a: Variables, b: Variables): readonly string[] {
  return Object.keys({ ...a, ...b })
    .filter((name) => a[name] !== b[name])
    .sort();
}

/** The text of an env file, as systemd and `shared/env-file.ts` read it. Neither expands anything in it. */
export function envFileText(variables: Variables): string {
  const valueText = (value: string): string =>
    /^[\w@%+:,./=?&[\]-]*$/.test(value) ? value : `"${value.replace(/["\\`$]/g, '\\$&')}"`;
  return Object.entries(variables)
    .map(([name, value]) => `${name}=${valueText(value)}\n`)
    .join('');
}

const SECRET_VARIABLE = /KEY|SECRET|TOKEN|PASSWORD|WEBHOOK|PROXY$|HEADERS|CONNECTION_STRING/i;
/** Shorter values, such as `off`, would hide ordinary words. */
const SECRET_LENGTH_MIN = 6;

/** For text from a host, which may quote a setting. */
export function withoutSecrets(text: string, variables: Variables): string {
  return Object.entries(variables)
    .filter(
      ([name, value]) =>
        SECRET_VARIABLE.test(name) && !name.endsWith('_FILE') && value.length >= SECRET_LENGTH_MIN,
    )
    .reduce((rest, [name, value]) => rest.replaceAll(value, `[${name}]`), text);
}
