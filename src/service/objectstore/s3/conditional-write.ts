/** Some servers accept If-Match on a write, and ignore it. An experiment with a scratch object shows what this one does. */
import { type CallOptions, isStoreError } from '../object-store.js';
import { pause } from '../probe.js';
import type { S3Calls } from './client.js';
import type { Scratch } from './scratch.js';

const OTHER_ETAG = '"00000000000000000000000000000000"';

/** Also false for a bucket that would retain the scratch object. Throws if the experiment fails. */
export async function honoursWriteCondition(
  calls: S3Calls,
  scratch: Scratch,
  sameKeyWaitMs: number,
  call: CallOptions,
): Promise<boolean> {
  try {
    await scratch.findLock(call);
    if (!scratch.storesObjects) return false;
    const key = await scratch.put('replace', call);
    await pause(sameKeyWaitMs, call);
    const exchange = { doing: 'replacing a scratch object', call };
    await calls.put(key, Buffer.from('again\n'), { createOnly: false, ifMatch: OTHER_ETAG }, exchange);
    return false;
  } catch (error) {
    if (!isStoreError(error, 'PRECONDITION_FAILED', 'UNSUPPORTED', 'INVALID')) throw error;
    return error.kind === 'PRECONDITION_FAILED';
  } finally {
    await scratch.remove(call);
  }
}
