/**
 * Fields that many requests share: tenants, pages, consistency, and those of every write.
 *
 * Each feature converts its own messages in its `messages.ts`. A `to…` function there returns the generated `…__Output` type, so a
 * forgotten field does not compile. It may spread a record: the encoder sends the fields that the proto file names, and no others.
 */
import { GRACE_PERIOD_MS_MAX } from '../../catalog/limits.js';
import { namePrefixViolations, requestIdViolations, tenantViolations } from '../../catalog/names.js';
import type { Command } from '../../catalog/types.js';
import { validateCommand } from '../../catalog/validate-command.js';
import type { Consistency as WireConsistency } from '../../../generated/sexton/v1/Consistency.js';
import type { Consistency } from '../../node/api/calls.js';
import { unlessEmpty, unlessZero } from '../../../shared/absent.js';
import type { DurationBounds } from './time.js';
import { Violations } from './violations.js';

const PAGE_SIZE_DEFAULT = 100;
const PAGE_SIZE_MAX = 1000;

export const GRACE_PERIOD: DurationBounds = {
  minMs: 0,
  maxMs: GRACE_PERIOD_MS_MAX,
  text: '0 to 10 years (3,650 days)',
};

export function pageSizeOf(pageSize: number, violations: Violations): number {
  if (pageSize < 0) violations.add('page_size', `must not be negative; 0 means ${PAGE_SIZE_DEFAULT}`);
  return pageSize === 0 ? PAGE_SIZE_DEFAULT : Math.min(pageSize, PAGE_SIZE_MAX);
}

/** An enum value that this version does not know arrives as a number. */
export function consistencyOf(consistency: WireConsistency, violations: Violations): Consistency {
  if (consistency === 'CONSISTENCY_LOCAL') return 'local';
  if (consistency !== 'CONSISTENCY_UNSPECIFIED' && consistency !== 'CONSISTENCY_LINEARIZABLE') {
    violations.add('consistency', `has the unknown value ${String(consistency)}`);
  }
  return 'linearizable';
}

/** Returns the tenant that the request selects, or undefined for all tenants. */
export function tenantFilterOf(
  request: { readonly tenant: string; readonly allTenants: boolean },
  violations: Violations,
): string | undefined {
  if (request.allTenants) {
    if (request.tenant !== '') violations.add('tenant', 'must be empty if all_tenants is set');
    return undefined;
  }
  violations.addAll(tenantViolations(request.tenant));
  return request.tenant;
}

export function namePrefixOf(namePrefix: string, violations: Violations): string {
  violations.addAll(namePrefixViolations(namePrefix));
  return namePrefix;
}

/** A 64-bit field as a safe integer. A larger number was rounded when it was decoded, and is refused. */
export function safeInteger(value: number, field: string, violations: Violations): number {
  if (!Number.isSafeInteger(value) || value < 0) violations.add(field, 'must be below 2^53');
  return value;
}

/** The stream that a request names. Without an incarnation: the current one. */
export function targetOf(request: {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
}): { readonly tenant: string; readonly name: string; readonly incarnation: number | undefined } {
  return { tenant: request.tenant, name: request.name, incarnation: unlessZero(request.incarnation) };
}

/** A write that is either proposed or only validated (AIP-163). */
export interface WriteRequest<C extends Command = Command> {
  readonly command: C;
  readonly requestId: string | undefined;
  readonly validateOnly: boolean;
}

/**
 * Throws the violations, if there are any. The node validates each command before it proposes it. The command is therefore
 * validated here only if something else is wrong: the caller gets all errors at once, and a valid request is validated once.
 */
export function toWrite<C extends Command>(
  command: C,
  { requestId, validateOnly = false }: { readonly requestId: string; readonly validateOnly?: boolean },
  violations = new Violations(),
): WriteRequest<C> {
  if (requestId !== '') violations.addAll(requestIdViolations(requestId));
  if (!violations.isEmpty) violations.addAll(validateCommand(command));
  violations.throwIfAny();
  return { command, requestId: unlessEmpty(requestId), validateOnly };
}
