/**
 * An ingest node. It uploads each file SPOOL/STREAM/FILE to its stream, and removes the file once the store has confirmed it. After
 * any error the file stays and is tried again, so the program may be killed at any time. docs/client.md explains the settings.
 * Only this file calls Sexton. The folder ingest-node/ has the spool, its pacing and the store.
 */
import { once } from 'node:events';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { guardS3, SextonClient, SextonError, type IngestSession, type Stream } from 'sexton';
import { drainSpool, PAUSE_MS } from './ingest-node/lanes.ts';
import {
  INGEST_NODE_ID,
  INGEST_SPOOL,
  SEXTON_ENDPOINTS,
  SEXTON_TLS_CA_FILE,
  SEXTON_TOKEN_FILE,
} from './ingest-node/settings.ts';
import { discard, isOlderThan } from './ingest-node/spool.ts';
import { copyToDirectory, openS3, uploadToS3 } from './ingest-node/store.ts';

const s3 = await openS3();
/** By incarnation, so that a backlog does not cost calls for each file. */
const earlierDeletesMs = new Map<number, number>();
const stopping = new AbortController();
const stopped = once(stopping.signal, 'abort');
for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => stopping.abort());
await mkdir(INGEST_SPOOL, { recursive: true });

// One client outlasts a restore, and refuses an unrelated cluster, which would call every stream gone.
let sexton = connect();
while (!stopping.signal.aborted) {
  try {
    await runSession(sexton);
  } catch (error) {
    if (error !== stopping.signal.reason) console.error(`no session: ${String(error)}`);
    // A new catalog has taken the bucket over. Its numbers mean other things, but this program keeps none.
    if (error instanceof SextonError && error.metadata['successor_uid'] !== undefined) {
      sexton.close();
      sexton = connect();
    }
    await sleep(PAUSE_MS);
  }
}
sexton.close();

function connect(): SextonClient {
  return new SextonClient({
    endpoints: SEXTON_ENDPOINTS,
    ...(SEXTON_TLS_CA_FILE ? { tls: { caFile: SEXTON_TLS_CA_FILE } } : {}),
    ...(SEXTON_TOKEN_FILE ? { tokenFile: SEXTON_TOKEN_FILE } : {}),
  });
}

/** Uploads files until the session is over or the program is stopped. */
async function runSession(client: SextonClient): Promise<void> {
  const { signal } = stopping;
  const session = await client.openIngestSession({ nodeId: INGEST_NODE_ID, signal });
  console.log(`session ${session.sessionId} is open; waiting for files in ${INGEST_SPOOL}/STREAM/`);
  earlierDeletesMs.clear(); // This may be another cluster.
  let isOver = false;
  void session.ended.then(() => (isOver = true));
  const isWanted = (): boolean => !isOver && !signal.aborted;
  const drained = drainSpool((name, file) => ingest(client, session, name, file), isWanted);
  try {
    await Promise.race([drained, stopped]);
  } finally {
    // Without a close, purges wait until the lease has expired. It ends the uploads within seconds, and their files stay.
    await session.close().finally(() => drained);
  }
}

/** If this rejects, for whatever reason, the file stays in the spool and is tried again. */
async function ingest(
  client: SextonClient,
  session: IngestSession,
  name: string,
  file: string,
): Promise<void> {
  const stream = await session.lookUp({ name });
  if (stream === undefined) return discard(name, file, 'no such stream is ACTIVE'); // The cluster has confirmed it.
  const path = join(INGEST_SPOOL, name, file);
  if (await isTooOld(client, stream, path)) return discard(name, file, 'it is older than a delete');
  const key = `${stream.prefix}${INGEST_NODE_ID}.${file}`; // Another try overwrites the same object.
  if (s3 === undefined) await session.guard(stream, (signal) => copyToDirectory(path, key, signal));
  else await uploadToS3(guardS3(session, stream, s3), path, key);
  await rm(path);
  console.log(`stored ${key}`);
}

/** Such a file may have been written for an earlier stream of this name, whose data must not return. */
async function isTooOld(client: SextonClient, stream: Stream, path: string): Promise<boolean> {
  // Most files are younger than the stream, and need no call.
  if (!(await isOlderThan(stream.createTimeMs ?? 0, path))) return false;
  const limitMs = earlierDeletesMs.get(stream.incarnation) ?? (await earlierDeleteMs(client, stream));
  earlierDeletesMs.set(stream.incarnation, limitMs);
  return isOlderThan(limitMs, path);
}

/** When an earlier stream of this name was last deleted, or 0. */
async function earlierDeleteMs(client: SextonClient, { tenant, name, incarnation }: Stream): Promise<number> {
  const known: Pick<Stream, 'incarnation' | 'deleteTimeMs'>[] = [
    ...(await client.listIncarnations({ tenant, name })),
  ];
  // The cluster forgets a purged stream after about a day, and keeps only its receipt.
  for await (const receipt of client.guards.listReceipts({ tenant, name, pageSize: 1_000 }))
    known.push(receipt);
  return known
    .filter((each) => each.incarnation < incarnation)
    .reduce((latestMs, { deleteTimeMs = 0 }) => Math.max(latestMs, deleteTimeMs), 0);
}
