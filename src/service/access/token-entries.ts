/** Lists, adds and removes the tokens in the text of an access file. Everything else in the file keeps its value. */
import { invalidArgument } from '../../shared/errors.js';
import { parseAccessRules } from './access-rules.js';
import { parseTokenHash, tokenId } from './tokens.js';

/** The fields that matter here. {@link parseAccessRules} has checked them. */
export interface PrincipalEntry {
  readonly name: string;
  readonly role: string;
  readonly tokens?: readonly string[] | undefined;
  readonly certificates?: readonly string[];
  readonly subjects?: readonly Subject[];
  readonly tenants?: readonly string[];
  readonly namePrefixes?: readonly string[];
  readonly extraPrefixes?: readonly string[];
  readonly requestsPerSecond?: number;
}

interface Subject {
  readonly issuer: string;
  readonly subject: string;
}

/** A principal as it may be shown: with the ids of its tokens, and without their hashes. */
export type ShownPrincipal = Omit<PrincipalEntry, 'tokens'> & {
  readonly tokenIds: readonly string[];
  readonly certificates: readonly string[];
  readonly subjects: readonly Subject[];
};

export interface Edit {
  /** The new text of the file. */
  readonly text: string;
  /** The principal before the change. */
  readonly before: PrincipalEntry;
}

/** Every function here throws INVALID_ARGUMENT if a node would refuse the file, before or after the change. */
export function addPrincipal(text: string, entry: PrincipalEntry): string {
  const principals = principalsOf(text);
  if (principals.some(({ name }) => name === entry.name))
    throw invalidArgument(
      '--name',
      `'${entry.name}' is in the access file already; --rotate gives it a new token`,
    );
  return withPrincipals(text, [...principals, entry]);
}

/** The other tokens of the principal stay. `role`: what the caller expects it to have. */
export function addTokenTo(text: string, name: string, role: string | undefined, hash: string): Edit {
  const principals = principalsOf(text);
  const before = principals.find((each) => each.name === name);
  if (before === undefined)
    throw invalidArgument('--name', `'${name}' is not in the access file; omit --rotate to add it`);
  if (role !== undefined && role !== before.role)
    throw invalidArgument('--role', `'${name}' has the role ${before.role}, and --rotate does not change it`);
  return withTokens(text, principals, before, [...(before.tokens ?? []), hash]);
}

/** `which`: a token, its id, or the name of a principal for all its tokens. The principal stays, with its role and limits. */
export function removeTokens(text: string, which: string): Edit & { readonly ids: readonly string[] } {
  const principals = principalsOf(text);
  const id = tokenId(which) ?? which;
  const owner = principals.find((each) => idsOf(each).includes(id));
  const before = owner ?? principals.find(({ name }) => name === which);
  // `which` may be a token with a typing error, so the message does not repeat it.
  if (before === undefined)
    throw invalidArgument('token', 'the access file has no such token, id or principal');
  const ids = owner === undefined ? idsOf(before) : [id];
  if (ids.length === 0) throw invalidArgument('token', `'${before.name}' has no token`);
  const kept = (before.tokens ?? []).filter((hash) => !ids.includes(idOf(hash)));
  return { ...withTokens(text, principals, before, kept), ids };
}

export function listPrincipals(text: string): readonly ShownPrincipal[] {
  return principalsOf(text).map(({ tokens = [], certificates = [], subjects = [], ...nameAndRights }) => ({
    ...nameAndRights,
    tokenIds: tokens.map(idOf),
    certificates,
    subjects,
  }));
}

export function idsOf({ tokens = [] }: PrincipalEntry): readonly string[] {
  return tokens.map(idOf);
}

function idOf(hash: string): string {
  return parseTokenHash(hash)?.id ?? '';
}

function principalsOf(text: string): readonly PrincipalEntry[] {
  parseAccessRules(text);
  return (JSON.parse(text) as { readonly principals?: readonly PrincipalEntry[] }).principals ?? [];
}

function withTokens(
  text: string,
  principals: readonly PrincipalEntry[],
  before: PrincipalEntry,
  tokens: readonly string[],
): Edit {
  const after = { ...before, tokens: tokens.length === 0 ? undefined : tokens };
  return { before, text: withPrincipals(text, principals.with(principals.indexOf(before), after)) };
}

function withPrincipals(text: string, principals: readonly PrincipalEntry[]): string {
  const changed = `${JSON.stringify({ ...(JSON.parse(text) as object), principals }, undefined, 2)}\n`;
  parseAccessRules(changed);
  return changed;
}
