/** The purges of named streams as the leader sees them. Only its list of purges knows why one is blocked or stopped. */
import type { Purge, PurgeSummary, SextonClient, Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { printable } from '../../shared/text.js';
import type { CliIo } from '../io.js';

const PAGE_PURGES = 1_000;

/** `streams` have one name. */
export async function purgesOf(
  client: Pick<SextonClient, 'listPurgesPage'>,
  streams: readonly Stream[],
): Promise<{ readonly purges: readonly Purge[]; readonly summary: PurgeSummary }> {
  const wanted = new Set(streams.map(({ incarnation }) => incarnation));
  const named =
    streams[0] === undefined ? { tenant: '' } : { tenant: streams[0].tenant, name: streams[0].name };
  const purges: Purge[] = [];
  let pageToken = '';
  for (;;) {
    const page = await client.listPurgesPage({ ...named, pageSize: PAGE_PURGES, pageToken });
    purges.push(...page.purges.filter(({ stream }) => wanted.delete(stream.incarnation)));
    pageToken = page.nextPageToken;
    if (wanted.size === 0 || pageToken === '') return { purges, summary: page.summary };
  }
}

/** A stream that is ACTIVE or PURGED is not in the list of purges, and is read again. */
export async function asLeaderSees(client: SextonClient, stream: Stream): Promise<Stream> {
  const { tenant, name, incarnation } = stream;
  const [purge] = (await purgesOf(client, [stream])).purges;
  return (purge ?? (await client.getStream({ tenant, name, incarnation }))).stream;
}

export function hasPurge({ state }: Stream): boolean {
  return state === 'DELETED' || state === 'PURGING';
}

/** A read of a stream has the committed phase only. That is WAITING also for a purge that a look has blocked, or that the leader does not begin. */
export async function withLivePhase(io: CliIo, client: SextonClient, stream: Stream): Promise<Stream> {
  if (!hasPurge(stream)) return stream;
  try {
    const { purges } = await purgesOf(client, [stream]);
    return purges[0]?.stream ?? stream;
  } catch (error) {
    if (!(error instanceof SextonError)) throw error;
    io.stderr(`warning: the phase of the purge may be out of date: ${printable(error.message)}\n`);
    return stream;
  }
}
