/** A deleted stream whose writer may create it again, for the tests of P12. */
import type { StreamRecord } from '../../../../src/service/catalog/types.js';
import type { StoreRequest } from '../../../support/memory-bucket.js';
import { PurgeWorld } from './purge-world.js';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

export interface Scene {
  readonly world: PurgeWorld;
  readonly dead: StreamRecord;
}

/** Calls `act` once, when the first request that matches `isIt` is sent. */
export function once(world: PurgeWorld, isIt: (request: StoreRequest) => boolean, act: () => void): void {
  let done = false;
  world.onRequest = (request) => {
    if (!done && isIt(request)) {
      done = true;
      act();
    }
    return undefined;
  };
}

export const recordOf = ({ world, dead }: Scene): StreamRecord => {
  const record = world.catalog.stream(dead.incarnation);
  if (record === undefined) throw new Error('forgotten');
  return record;
};

export const recreatedOf = ({ world }: Scene) => world.terms.at(-1)?.purger.status().rebornStreams;
