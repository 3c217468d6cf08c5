/** The first steps of a check or a repair on request. */
import { agesAt, openLister, type AuditDeps } from '../../../service/audit/audit.js';
import { readBucketFacts } from '../../../service/audit/bucket-facts.js';
import type { CheckBudget } from './budget.js';
import type { CheckDeps } from './options.js';

export interface RequestDeps extends AuditDeps {
  readonly budget: CheckBudget;
}

export interface StreamName {
  /** '' = no tenant. */
  readonly tenant: string;
  readonly name: string;
}

/** Throws STORAGE_NOT_READY for a bucket that cannot be read or belongs to another cluster. */
export async function openCheck(deps: AuditDeps, signal: AbortSignal): Promise<CheckDeps> {
  const { store, catalog, clock } = deps;
  const { lister, capabilities } = await openLister(deps, signal);
  await readBucketFacts(lister, deps, store.description);
  return { lister, catalog, signal, storeNowMs: () => agesAt(clock, capabilities, 0).storeNowMs };
}
