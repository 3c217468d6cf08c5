/**
 * Etags (AIP-154): the revision of a stream's last lifecycle change, in base 36. Opaque to callers. This file
 * can tell a text that was never an etag from the etag of an older version.
 */
import type { Revision } from '../../../shared/ids.js';
import type { Violations } from './violations.js';

/** '' for revision 0, which means a stream that does not exist yet (`validate_only`). */
export function toEtag(revision: Revision): string {
  return revision === 0 ? '' : revision.toString(36);
}

/** Undefined: the caller sent no etag, or sent an invalid one and a violation was added. */
export function fromEtag(etag: string, violations: Violations): number | undefined {
  if (etag === '') return undefined;
  const revision = /^[0-9a-z]{1,11}$/.test(etag) ? Number.parseInt(etag, 36) : NaN;
  if (Number.isSafeInteger(revision) && revision > 0 && toEtag(revision) === etag) return revision;
  violations.add('etag', 'is not an etag; send the etag as received, or leave it out');
  return undefined;
}
