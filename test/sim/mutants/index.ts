/** All known bugs that the simulator must find. */
import { AGREEMENT_MUTANTS } from './agreement-mutants.js';
import { CATALOG_MUTANTS } from './catalog-mutants.js';
import { CLIENT_MUTANTS } from './client-mutants.js';
import { DISK_MUTANTS } from './disk-mutants.js';
import { GATE_MUTANTS } from './gate-mutants.js';
import { GATEWAY_MUTANTS } from './gateway-mutants.js';
import { GUARD_MUTANTS } from './guard-mutants.js';
import { HISTORY_MUTANTS } from './history-mutants.js';
import { LAST_LOOK_MUTANTS } from './last-look-mutants.js';
import type { Mutant } from './mutant.js';
import { NODE_MUTANTS } from './node-mutants.js';
import { OUTDATED_MUTANTS } from './outdated-mutants.js';
import { PARSEABLE_MUTANTS } from './parseable-mutants.js';
import { PROTECTION_MUTANTS } from './protection-mutants.js';
import { PURGE_MUTANTS } from './purge-mutants.js';
import { RAFT_MUTANTS } from './raft-mutants.js';
import { RECOVERY_MUTANTS } from './recovery-mutants.js';
import { RELAY_MUTANTS } from './relay-mutants.js';
import { BUCKET_MUTANTS } from './bucket-mutants.js';
import { SESSION_MUTANTS } from './session-mutants.js';
import { STORAGE_MUTANTS } from './storage-mutants.js';
import { THROWAWAY_MUTANTS } from './throwaway-mutants.js';

export const MUTANTS: readonly Mutant[] = [
  ...RAFT_MUTANTS,
  ...NODE_MUTANTS,
  ...DISK_MUTANTS,
  ...STORAGE_MUTANTS,
  ...CATALOG_MUTANTS,
  ...GUARD_MUTANTS,
  ...GATE_MUTANTS,
  ...RECOVERY_MUTANTS,
  ...OUTDATED_MUTANTS,
  ...PROTECTION_MUTANTS,
  ...HISTORY_MUTANTS,
  ...LAST_LOOK_MUTANTS,
  ...PURGE_MUTANTS,
  ...SESSION_MUTANTS,
  ...RELAY_MUTANTS,
  ...BUCKET_MUTANTS,
  ...CLIENT_MUTANTS,
  ...PARSEABLE_MUTANTS,
  ...GATEWAY_MUTANTS,
  ...THROWAWAY_MUTANTS,
  ...AGREEMENT_MUTANTS,
];
