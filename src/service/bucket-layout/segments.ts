/** The segments of a prefix, in any layout. Pure. */
import { tenantViolations } from '../catalog/names.js';
import type { KeyOwner } from './bucket-layout.js';

/** The last segment of a prefix, without its slash. */
export function lastSegment(prefix: string): string {
  return prefix.slice(prefix.lastIndexOf('/', prefix.length - 2) + 1, -1);
}

/** Dot folders at the top belong to Parseable, Sexton or other programs. The audit neither lists nor reports them. */
export function isHidden(segment: string): boolean {
  return segment.startsWith('.');
}

export function isTenantName(segment: string): boolean {
  return segment !== '' && tenantViolations(segment).length === 0;
}

/** The owner of `prefix`, if `segments` are `[name]` or `[tenant, name]`. `nameOf` is undefined for an invalid name. */
export function ownerOf(
  prefix: string,
  segments: readonly string[],
  nameOf: (segment: string) => string | undefined,
): KeyOwner | undefined {
  const name = nameOf(segments.at(-1) ?? '');
  const tenant = segments.at(-2) ?? '';
  if (segments.length > 2 || name === undefined || (tenant !== '' && !isTenantName(tenant))) return undefined;
  return { prefix, tenant, name };
}
