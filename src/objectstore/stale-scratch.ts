/** The rule by which the probes of Azure and of a directory remove what an earlier probe has left. */
import { clearScratch } from '../shared/destruction-gate.js';
import type { ObjectInfo } from './object-store.js';
import { SCRATCH_PREFIX, SCRATCH_STALE_MS } from './reserved-keys.js';

/** Whether a probe may remove the object, because a probe that died has left it (P13). `nowMs`: by the store's clock. */
export function isStaleScratch({ key, lastModifiedMs }: ObjectInfo, nowMs: number): boolean {
  return lastModifiedMs < nowMs - SCRATCH_STALE_MS && typeof clearScratch(key, SCRATCH_PREFIX) !== 'string';
}
