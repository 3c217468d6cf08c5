/** `npm run record-releases`: runs each release that has no recordings yet, and records what it stores and its surface. */
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SextonClient } from '../../src/client/index.js';
import { buildRelease } from './build.js';
import { command, load, startMember, until } from './program.js';
import { listStreams, pack, recordingOf, type Stored } from './recording.js';
import { type Release, RELEASES } from './releases.js';
import { clientTypes, runningSurface, staticSurface } from './surface.js';

const TEN_YEARS_MS = 3_650 * 86_400_000;

/** A stream in each state, and a session. Purges are paused at the end, so that nothing changes when time passes. */
async function fill(client: SextonClient, bucket: string): Promise<void> {
  await client.createStream({ name: 'web', prefix: 'web/', labels: { team: 'shop', note: 'größer 日志' } });
  await client.createStream({ tenant: 'acme', name: 'web' });
  for (const name of ['deleted', 'undeleted']) {
    await client.createStream({ name });
    await client.deleteStream({ name, gracePeriodMs: TEN_YEARS_MS });
  }
  await client.undeleteStream({ name: 'undeleted' });
  const { prefix } = await client.createStream({ name: 'purged' });
  await mkdir(join(bucket, prefix), { recursive: true });
  await writeFile(join(bucket, prefix, 'data.parquet'), 'rows');
  await client.deleteStream({ name: 'purged', gracePeriodMs: 0 });
  await until(
    'the purge ends',
    async () => (await client.getStream({ name: 'purged' })).stream.state === 'PURGED',
  );
  await client.createStream({ name: 'purged' });
  await client.openIngestSession({ nodeId: 'ingest-1', ttlMs: 3_600_000, uploadDeadlineMs: 60_000 });
}

async function record(release: Release, scratch: string): Promise<void> {
  const checkout = await buildRelease(release, scratch);
  const directory = join(scratch, 'member');
  await mkdir(join(directory, 'bucket'), { recursive: true });
  const member = await startMember(checkout, directory);
  const library = await load<{ SextonClient: typeof SextonClient }>(checkout, 'client/index.js');
  const client = new library.SextonClient({ endpoints: [member.endpoint] });
  const endpoints = `--endpoints=${member.endpoint}`;
  const surface = await staticSurface(checkout);
  let streams: Stored['streams'];
  try {
    await until(
      'the level is agreed',
      async () => (await client.leaderStatus()).featureLevel === release.featureLevel,
    );
    await fill(client, join(directory, 'bucket'));
    await command(checkout, ['purge', 'pause', '--all', endpoints]);
    if (surface.includes('command sexton backup save')) {
      await command(checkout, ['backup', 'save', join(directory, 'backup'), endpoints]);
    }
    streams = await listStreams(checkout, member);
    surface.push(...(await runningSurface(checkout, member, surface)), ...(await clientTypes(checkout)));
  } finally {
    await member.kill();
    client.close();
  }
  const stored: Stored = { files: await pack(directory), streams };
  await writeFile(recordingOf(release, 'stored.json'), `${JSON.stringify(stored, undefined, 2)}\n`);
  await writeFile(recordingOf(release, 'surface.txt'), `${[...new Set(surface)].sort().join('\n')}\n`);
}

for (const release of RELEASES.filter((each) => !existsSync(recordingOf(each, 'surface.txt')))) {
  const scratch = await mkdtemp(join(tmpdir(), 'sexton-release-'));
  try {
    await record(release, scratch);
    process.stdout.write(`recorded ${release.name}\n`);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}
