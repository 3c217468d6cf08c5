/**
 * Finds out whether the server lists unfinished uploads by prefix. MinIO takes the prefix for a complete key, and answers with an
 * empty list. A purge would take that as proof that no upload is left (P4).
 */
import { clearScratch } from '../../shared/destruction-gate.js';
import { ObjectStoreError, type CallOptions, type UploadInfo } from '../object-store.js';
import { SCRATCH_PREFIX } from '../reserved-keys.js';
import type { S3Calls } from './client.js';
import { isRefusal } from './errors.js';
import { listUploads, listUploadsOfBucket, type UploadDialect } from './listing.js';
import type { S3Transport } from './transport.js';

interface UploadProbeOptions {
  readonly transport: S3Transport;
  readonly calls: S3Calls;
  readonly uploads: UploadDialect;
}

/**
 * Begins an upload of `key` and aborts it. Also aborts scratch uploads from before `staleMs`, which killed probes have left. Returns the
 * limits that it found. A refusal is one of them: purges need no permission to abort as long as they find no upload.
 */
export async function findUploadDialect(
  options: UploadProbeOptions,
  key: string,
  staleMs: number,
  call: CallOptions,
): Promise<string[]> {
  const { uploads } = options;
  uploads.isComplete = false;
  try {
    const listed = await listOwnUpload(options, key, staleMs, call);
    // MinIO, the one known server that does not list by prefix, omits the uploads from before its last restart.
    uploads.isComplete = listed !== undefined && uploads.byPrefix;
    return [
      ...(uploads.isComplete
        ? []
        : ['the store may not list every unfinished upload, and purges leave those']),
      ...(listed?.isAgeUnknown === true
        ? ['the store does not show the age of unfinished uploads, and audits count them as new']
        : []),
    ];
  } catch (error) {
    if (!isRefusal(error)) throw error;
    return [`unfinished uploads could not be checked: ${error.message}`];
  }
}

async function listOwnUpload(
  { transport, calls, uploads }: UploadProbeOptions,
  key: string,
  staleMs: number,
  call: CallOptions,
): Promise<UploadInfo | undefined> {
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
      return items.find((upload) => upload.key === key);
    }
    return undefined;
  } finally {
    await calls.abortUpload({ key, uploadId }, aborting);
  }
}
