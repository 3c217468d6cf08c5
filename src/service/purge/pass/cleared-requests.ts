/** The only requests of the purger that destroy anything. Each needs a clearance of the gate that covers its keys (P13). */
import type {
  CallOptions,
  DeleteOutcome,
  DeleteTarget,
  ObjectStore,
  PrepareDeleteOptions,
  UploadInfo,
} from '../../objectstore/object-store.js';
import { assert } from '../../../shared/assert.js';
import type { Clearance } from '../../gate/destruction-gate.js';

type Deleting = 'purge' | 'sweep';

export interface ClearedDelete {
  readonly expiresAtMs: number;
  /** Needs a second clearance, because a quorum round trip has passed since the first. */
  send(clearance: Clearance<Deleting>, call: CallOptions): Promise<readonly DeleteOutcome[]>;
}

export async function prepareDelete(
  clearance: Clearance<Deleting>,
  store: ObjectStore,
  targets: readonly DeleteTarget[],
  call: PrepareDeleteOptions,
): Promise<ClearedDelete> {
  for (const { key } of targets) assertCovers(clearance, key);
  const prepared = await store.prepareDelete(targets, call);
  return {
    expiresAtMs: prepared.expiresAtMs,
    send: ({ scope }, sending) => {
      assert(scope === clearance.scope, 'P13: a delete is sent with the clearance of another prefix');
      return prepared.send(sending);
    },
  };
}

export function abortUpload(
  clearance: Clearance<Deleting>,
  store: ObjectStore,
  upload: UploadInfo,
  call: CallOptions,
): Promise<void> {
  assertCovers(clearance, upload.key);
  return store.abortUpload(upload, call);
}

function assertCovers({ scope }: Clearance<Deleting>, key: string): void {
  assert(key.startsWith(scope), () => `P13: ${JSON.stringify(key)} is not below ${JSON.stringify(scope)}`);
}
