/**
 * The frames of a backup. Each chunk is one chunk of a catalog snapshot (`service/storage/snapshot/chunk.ts`). Only one chunk is in memory
 * at a time.
 */
import { createHash } from 'node:crypto';
import { crc32c } from 'node:zlib';
import { readDigest, readSummary } from '../catalog/queries.js';
import type { BackupResponse } from '../../generated/sexton/v1/BackupResponse.js';
import type { Member as WireMember } from '../../generated/sexton/v1/Member.js';
import type { CallContext } from '../node/api/calls.js';
import type { ClusterApi } from '../node/api/cluster-api.js';
import type { Configuration } from '../raft/types.js';
import { assert } from '../../shared/assert.js';
import type { Clock } from '../../shared/clock.js';
import type { CatalogSnapshot } from '../storage/node-storage.js';
import { decodeChunk } from '../storage/snapshot/chunk.js';

export const BACKUP_FORMAT = 1;

/** Does not close the snapshot. */
export async function* backupFrames(
  {
    header: { meta },
    catalog,
    approximateSizeBytes,
    chunks,
  }: Pick<CatalogSnapshot, 'header' | 'catalog' | 'approximateSizeBytes'> & {
    readonly chunks: AsyncIterable<Uint8Array>;
  },
  about: { readonly clusterId: string; readonly createTimeMs: number },
): AsyncGenerator<BackupResponse> {
  const seconds = Math.floor(about.createTimeMs / 1000);
  yield {
    header: {
      formatVersion: BACKUP_FORMAT,
      clusterId: about.clusterId,
      index: meta.index,
      term: meta.term,
      revision: readSummary(catalog).revision,
      createTime: { seconds, nanos: (about.createTimeMs - seconds * 1000) * 1_000_000 },
      members: membersOf(meta.configuration),
      approximateBytes: approximateSizeBytes,
      digest: Buffer.from(readDigest(catalog), 'hex'),
    },
  };
  const sha256 = createHash('sha256');
  let sequence = 0;
  let byteCount = 0;
  let last: Uint8Array | undefined;
  for await (const data of chunks) {
    sequence++;
    byteCount += data.length;
    sha256.update(data);
    last = data;
    yield { chunk: { sequence, data, checksum: crc32c(data) } };
  }
  assert(last !== undefined, 'a snapshot has at least its end chunk');
  const { content } = decodeChunk(last);
  assert(content.kind === 'end', 'the last chunk is the end chunk');
  yield { trailer: { recordCount: content.recordCount, byteCount, sha256: sha256.digest() } };
}

/** By id. The API has its own conversion, which may gain fields: the stored format must not change with it. */
function membersOf({ voters, learners }: Configuration): WireMember[] {
  return [...voters, ...learners]
    .sort((a, b) => a.id - b.id)
    .map((member) => ({
      memberId: member.id,
      address: member.address,
      role: voters.includes(member) ? 'MEMBER_ROLE_VOTER' : 'MEMBER_ROLE_LEARNER',
      directoryId: member.directoryId ?? '',
    }));
}

/**
 * The frames of a backup of this running node.
 *
 * LevelDB cannot compact old records while the backup is read. Therefore read it quickly, or stop early. Without `call`, the backup has
 * the present state of this node. With it, everything that was acknowledged before; rejects with NO_LEADER if the cluster has no leader.
 */
export async function* onlineBackup(
  cluster: ClusterApi,
  clock: Clock,
  call: CallContext | undefined,
): AsyncGenerator<BackupResponse, void, undefined> {
  if (call !== undefined) await cluster.linearizableRead(call);
  const snapshot = await cluster.openSnapshot();
  try {
    const about = { clusterId: cluster.clusterId, createTimeMs: clock.wallMs() };
    const { header, catalog, approximateSizeBytes } = snapshot;
    yield* backupFrames({ header, catalog, approximateSizeBytes, chunks: snapshot.chunks() }, about);
  } finally {
    await snapshot.close();
  }
}
