/** The streams that a limited principal may use. A session of such a principal delays only the purges of these streams. */

/** A stream must match both lists. An absent list matches everything. */
export interface StreamScope {
  readonly tenants?: readonly string[] | undefined;
  readonly namePrefixes?: readonly string[] | undefined;
}

/** `scope` undefined: every stream. */
export function isInScope(
  scope: StreamScope | undefined,
  { tenant, name }: { readonly tenant: string; readonly name: string },
): boolean {
  return (
    (scope?.tenants?.includes(tenant) ?? true) &&
    (scope?.namePrefixes?.some((prefix) => name.startsWith(prefix)) ?? true)
  );
}

/** True only if every stream of `inner` is in `outer`. */
export function isWithinScope(inner: StreamScope | undefined, outer: StreamScope | undefined): boolean {
  const { tenants, namePrefixes } = outer ?? {};
  const hasTenants =
    tenants === undefined || (inner?.tenants?.every((tenant) => tenants.includes(tenant)) ?? false);
  const hasNames =
    namePrefixes === undefined ||
    (inner?.namePrefixes ?? ['']).every((name) => namePrefixes.some((prefix) => name.startsWith(prefix)));
  return hasTenants && hasNames;
}
