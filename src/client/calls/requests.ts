/** The parts that the requests of several features share. The server validates all values; the client refuses only those that a message cannot represent. */
import type { Timestamp } from '../../generated/google/protobuf/Timestamp.js';
import { wireTimestamp } from '../../rpc/plain-values.js';
import { DAY_MS } from '../../shared/time-units.js';
import { within } from '../options.js';

export const TEN_YEARS_MS = 3_653 * DAY_MS;
/** The end of the year 9999, which is the limit of a Timestamp. */
const TIME_MAX_MS = 253_402_300_799_999;

/** What people call a stream. */
export interface StreamName {
  /** Default '': no tenant. */
  readonly tenant?: string;
  /** 1 to 255 bytes of UTF-8: Unicode letters and digits, `-` and `_`. */
  readonly name: string;
}

/** One incarnation of a stream. */
export interface StreamSelector extends StreamName {
  /**
   * One incarnation of the name. Default: the current one for a read or a delete, and all that have data for a hold. Any other
   * change takes the only one that it can apply to, or fails with INCARNATION_MISMATCH and the metadata `candidates`.
   */
  readonly incarnation?: number;
}

/** The three fields that identify one incarnation of a stream. */
export function selector(input: StreamSelector): { tenant: string; name: string; incarnation: number } {
  const incarnation = within('incarnation', input.incarnation ?? 0, 0, Number.MAX_SAFE_INTEGER);
  return { tenant: input.tenant ?? '', name: input.name, incarnation };
}

/**
 * 'linearizable': the read sees every write that was acknowledged before the read began. 'local': the read may return
 * old data, but needs no leader.
 */
export type Consistency = 'linearizable' | 'local';

export const WIRE_CONSISTENCY = {
  linearizable: 'CONSISTENCY_LINEARIZABLE',
  local: 'CONSISTENCY_LOCAL',
} as const satisfies Record<Consistency, string>;

export function optionalTimestamp(field: string, timeMs: number | undefined): Timestamp | null {
  return timeMs === undefined ? null : wireTimestamp(within(field, timeMs, 0, TIME_MAX_MS));
}

interface PageInput {
  readonly tenant?: string;
  readonly pageSize?: number;
  readonly pageToken?: string;
}

export function pageRequest({ tenant, pageSize = 0, pageToken = '' }: PageInput) {
  return { tenant: tenant ?? '', allTenants: tenant === undefined, pageSize, pageToken };
}
