/** Chooses the scratch bucket for the API of the server. */
import { ScratchBucket, type Bucket } from './bucket.js';
import { ScratchContainer } from './container.js';
import type { Server } from './settings.js';

/** `attempts`: of each request. */
export function openBucket({ api, endpoint, region }: Server, name: string, attempts = 5): Bucket {
  return api === 'azure'
    ? new ScratchContainer(name, endpoint, attempts)
    : new ScratchBucket(name, endpoint, region, attempts);
}
