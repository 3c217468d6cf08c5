/**
 * Finds out whether the server lists unfinished uploads by prefix. MinIO takes the prefix for a complete key, and answers with an
 * empty list. A purge would take that as proof that no upload is left (P4).
 */
import { clearScratch } from '../../shared/destruction-gate.js';
import { ObjectStoreError, type CallOptions } from '../object-store.js';
import { SCRATCH_PREFIX } from '../reserved-keys.js';
import type { S3Calls } from './client.js';
import { listUploads, listUploadsOfBucket, type UploadDialect } from './listing.js';
import type { S3Transport } from './transport.js';

interface UploadProbeOptions {
  readonly transport: S3Transport;
  readonly calls: S3Calls;
  readonly uploads: UploadDialect;
}

/** Begins an upload of `key` and aborts it. Also aborts scratch uploads from before `staleMs`, which killed probes have left. */
export async function findUploadDialect(
  { transport, calls, uploads }: UploadProbeOptions,
  key: string,
  staleMs: number,
  call: CallOptions,
): Promise<void> {
  const aborting = { doing: 'aborting a scratch upload', call };
  // An identity that may not abort would otherwise leave an upload at each start. Servers refuse an unknown id in many ways.
  await calls.abortUpload({ key, uploadId: 'absent' }, aborting).catch((error: unknown) => {
    if (!(error instanceof ObjectStoreError) || error.kind === 'ACCESS_DENIED') throw error;
  });
  const uploadId = await calls.beginUpload(key, { doing: 'beginning a scratch upload', call });
  try {
    for (const list of [listUploads, listUploadsOfBucket]) {
      const { items } = await list(transport, { prefix: SCRATCH_PREFIX }, call);
      if (items.length === 0) continue;
      uploads.byPrefix = list === listUploads;
      for (const upload of items) {
        const isScratch = typeof clearScratch(upload.key, SCRATCH_PREFIX) !== 'string'; // P13
        if (isScratch && upload.initiatedMs < staleMs) await calls.abortUpload(upload, aborting);
      }
      return;
    }
  } finally {
    await calls.abortUpload({ key, uploadId }, aborting);
  }
}
