/** Chooses the streams of a check on request. */
import type { AuditCatalog } from '../../../service/audit/catalog-port.js';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { StreamRecord } from '../../../service/catalog/types.js';
import { SextonError } from '../../../shared/errors.js';
import { isKept } from '../../../shared/vocabulary/verdict.js';
import type { StreamName } from './open.js';

/** What a check needs to know about a stream. */
export type CheckedStream = Pick<
  StreamRecord,
  'tenant' | 'name' | 'incarnation' | 'prefix' | 'state' | 'hold' | 'createTimeMs' | 'origin'
>;

/** The incarnation of a stream that the writer keeps for itself. The catalog does not have such a stream. */
export const INTERNAL_INCARNATION = 0;

const STATES_WITH_DATA = ['ACTIVE', 'DELETED', 'PURGING'] as const;

/** Whether somebody may still want the data of the stream, or its purge may wait for a node that the stream keeps from starting. */
export function isWorthChecking(stream: Pick<StreamRecord, 'state' | 'hold' | 'purge'>): boolean {
  return isKept(stream) || stream.state === 'DELETED' || stream.purge.phase === 'DRAINING';
}

export async function* allTargets(
  catalog: AuditCatalog,
  signal: AbortSignal,
  isReleasedOnly = false,
): AsyncGenerator<readonly CheckedStream[], void, undefined> {
  for await (const page of catalog.activeStreams(signal, { states: STATES_WITH_DATA }))
    yield page.filter((stream) => isWorthChecking(stream) && (!isReleasedOnly || isReleased(stream)));
}

function isReleased({ wasHeld, hold }: StreamRecord): boolean {
  return wasHeld === true && hold === undefined;
}

/** Every incarnation of the name that still has data, or else its current one. Throws STREAM_NOT_FOUND. */
export async function targetsNamed(
  catalog: AuditCatalog,
  { tenant, name }: StreamName,
  signal: AbortSignal,
): Promise<readonly CheckedStream[]> {
  const found: CheckedStream[] = [];
  for await (const page of catalog.activeStreams(signal, { states: STATES_WITH_DATA, tenant, name }))
    found.push(...page);
  if (found.length > 0) return found;
  if (!WRITER_LAYOUT.deployment.isInternalStream(name)) {
    if ((await catalog.lookUp(WRITER_LAYOUT.defaultPrefix(tenant, name), signal)).isThrowaway === true) {
      const message = `'${name}' is a throwaway name, and such a stream is not checked. Adopt it if it should be protected`;
      throw new SextonError('STREAM_NOT_FOUND', message);
    }
    const stream = await catalog.current(tenant, name, signal);
    if (stream !== undefined) return [stream];
    const where = tenant === '' ? '' : ` in tenant '${tenant}'`;
    throw new SextonError('STREAM_NOT_FOUND', `stream '${name}' does not exist${where}`);
  }
  const prefix = WRITER_LAYOUT.defaultPrefix(tenant, name);
  return [{ tenant, name, incarnation: INTERNAL_INCARNATION, prefix, state: 'ACTIVE', createTimeMs: 0 }];
}
