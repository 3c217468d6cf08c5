/** The names that an admin has declared throwaway. A prefix is `PREFIX` or `TENANT/PREFIX`, and is compared exactly. Pure. */

export const THROWAWAY_PREFIXES_MAX = 32;

/** It ends in a separator, so that `p` cannot match `prod`, and none matches a stream of Parseable's own. */
const THROWAWAY_PREFIX = /^(?:[A-Za-z0-9][\w-]{0,63}\/)?[A-Za-z0-9][\w-]{0,62}[-_]$/;
/** Other names have two possible folders: an object store encodes them, and a directory does not. */
const PLAIN_NAME = /^[\w-]+$/;

/** Undefined: they are valid. */
export function throwawayPrefixesProblem(prefixes: readonly string[]): string | undefined {
  if (prefixes.length > THROWAWAY_PREFIXES_MAX) return `must be at most ${THROWAWAY_PREFIXES_MAX}`;
  if (prefixes.every((prefix) => THROWAWAY_PREFIX.test(prefix))) return undefined;
  return 'must have 2 to 64 ASCII letters, digits, - and _, begin with a letter or digit, and end in - or _, such as test- or TENANT/test-';
}

/** Only the catalog knows whether such a stream is throwaway now: it may own the stream, or be in a recovery. */
export function hasThrowawayName(
  prefixes: readonly string[] | undefined,
  { tenant = '', name }: { readonly tenant?: string | undefined; readonly name: string },
): boolean {
  if (prefixes === undefined || !PLAIN_NAME.test(name)) return false;
  return prefixes.some((prefix) => {
    const slashAt = prefix.indexOf('/');
    return tenant === prefix.slice(0, Math.max(slashAt, 0)) && name.startsWith(prefix.slice(slashAt + 1));
  });
}

/** Whether Parseable would keep a stream with such a name in this folder: `NAME/` or `TENANT/NAME/`. */
export function isThrowawayFolder(prefixes: readonly string[] | undefined, folder: string): boolean {
  const [name = '', tenant = '', ...above] = folder.slice(0, -1).split('/').reverse();
  return above.length === 0 && hasThrowawayName(prefixes, { tenant, name });
}
