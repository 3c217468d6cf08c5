/** A stream has one hold for each reason, and is held until all of them are released. */
import type { Hold, StreamRecord } from '../types.js';

/** Oldest first. */
export function holdsOf({ hold, laterHolds }: StreamRecord): readonly Hold[] {
  return hold === undefined ? [] : [hold, ...(laterHolds ?? [])];
}

export function isHeldFor(stream: StreamRecord, reason: string | undefined): boolean {
  return holdsOf(stream).some((hold) => hold.reason === reason);
}

/** The inverse of {@link holdsOf}. */
export function holdFields([hold, ...later]: readonly Hold[]): Pick<StreamRecord, 'hold' | 'laterHolds'> {
  return { hold, laterHolds: later.length > 0 ? later : undefined };
}
