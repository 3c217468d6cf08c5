/** `npm run record-releases`: runs each release that has no recordings yet, and records what it stores and its surface. */
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SextonClient } from '../../src/client/index.js';
import { buildRelease } from './build.js';
import { hasIncidents, recordIncidents } from './incidents.js';
import { hasLevel42, recordRecovery } from './level-42.js';
import { hasLevel43, recordWitnesses } from './level-43.js';
import { fillLevel46, hasLevel46 } from './level-46.js';
import {
  fillLevels30To33,
  hasLevels30To33,
  pauseWithReasons,
  restoreDueStream,
  RESTORED_FLAGS,
} from './levels-30-to-33.js';
import { fillLevels35To41, hasLevels35To41 } from './levels-35-to-41.js';
import { clientOf, command, createCluster, startMember, until } from './program.js';
import { recordSurface } from './recorded-surface.js';
import { listStreams, pack, recordingOf, show, type Stored } from './recording.js';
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

/** A policy, a hold before and after a delete, an approved delete and one that waits for approval, and a scan of some data. */
async function guard(run: (line: string) => Promise<string>, bucket: string): Promise<void> {
  await mkdir(join(bucket, 'web', 'date=2025-01-01'), { recursive: true });
  await writeFile(join(bucket, 'web', 'date=2025-01-01', 'host.data.parquet'), 'rows');
  const lines = [
    'stream create held',
    'stream hold held --reason=case-2041',
    'stream create held-deleted',
    'stream delete held-deleted --grace-period=3650d --yes',
    'stream hold held-deleted --reason=größer',
    'policy set --default-grace-period=3650d --min-grace-period=1d --max-purges-per-hour=0 --receipt-retention=3650d',
    'stream create approved',
    'stream delete approved --yes',
    'purge approve approved',
    'stream create waiting',
    'stream delete waiting --yes',
    'usage --scan',
  ];
  for (const line of lines) await run(line);
}

const levelAgreed = (client: SextonClient, { featureLevel }: Release): Promise<void> =>
  until('the level is agreed', async () => (await client.leaderStatus()).featureLevel === featureLevel);

const writeStored = (path: string, stored: Stored): Promise<void> =>
  writeFile(path, `${JSON.stringify(stored, undefined, 2)}\n`);

/** Three killed members, one of which has missed the last writes. */
async function recordCluster(release: Release, checkout: string, directory: string): Promise<void> {
  await mkdir(join(directory, 'bucket'), { recursive: true });
  const cluster = await createCluster(checkout, directory);
  const client = await clientOf(checkout, cluster.endpoints);
  let streams: Stored['streams'];
  cluster.start();
  try {
    await levelAgreed(client, release);
    await fill(client, join(directory, 'bucket'));
    const { memberId } = (await client.leaderStatus()).leader;
    await cluster.member((memberId % 3) + 1).kill();
    await client.createStream({ name: 'missed' });
    await client.pausePurges('cluster');
    streams = await listStreams(checkout, cluster.member(memberId));
  } finally {
    await cluster.kill();
    client.close();
  }
  await writeStored(recordingOf(release, 'cluster.json'), { files: await pack(directory), streams });
}

async function recordMember(release: Release, checkout: string, directory: string): Promise<void> {
  await mkdir(join(directory, 'bucket'), { recursive: true });
  const isRecent = hasLevels30To33(release);
  if (isRecent) await restoreDueStream(checkout, directory);
  const member = await startMember(checkout, directory, 'released', isRecent ? RESTORED_FLAGS : []);
  const client = await clientOf(checkout, [member.endpoint]);
  const endpoints = `--endpoints=${member.endpoint}`;
  const run = (line: string): Promise<string> => command(checkout, [...line.split(' '), endpoints]);
  const surface = await staticSurface(checkout);
  const hasGuards = surface.includes('command sexton policy');
  let streams: Stored['streams'];
  let shown: Stored['shown'];
  try {
    await levelAgreed(client, release);
    if (isRecent) await fillLevels30To33(release, client, run);
    if (hasLevel46(release)) await fillLevel46(client, run, TEN_YEARS_MS);
    await fill(client, join(directory, 'bucket'));
    // Level 34: the decision to discard new writes, for a stream that no restore has touched.
    if ((release.featureLevel ?? 0) >= 34) await run('purge retry deleted --discard-new-writes');
    if (hasLevels35To41(release)) await fillLevels35To41(client);
    if (hasGuards) await guard(run, join(directory, 'bucket'));
    await (isRecent ? pauseWithReasons(run) : run('purge pause --all'));
    if (surface.includes('command sexton backup save')) {
      await command(checkout, ['backup', 'save', join(directory, 'backup'), endpoints]);
    }
    streams = await listStreams(checkout, member);
    if (hasGuards) shown = await show(checkout, member);
    surface.push(...(await runningSurface(checkout, member, surface)), ...(await clientTypes(checkout)));
  } finally {
    await member.kill();
    client.close();
  }
  const stored: Stored = { files: await pack(directory), streams, ...(shown && { shown }) };
  // The surface comes first, because the other file marks the release as recorded.
  if (release === RELEASES.at(-1)) recordSurface(release, surface);
  await writeStored(recordingOf(release, 'stored.json'), stored);
}

for (const release of RELEASES) {
  const hasMember = existsSync(recordingOf(release, 'stored.json'));
  const hasCluster = existsSync(recordingOf(release, 'cluster.json'));
  const incidents = recordingOf(release, 'incidents.json');
  const lacksIncidents = hasIncidents(release) && !existsSync(incidents);
  const recovery = recordingOf(release, 'recovery.json');
  const lacksRecovery = hasLevel42(release) && !existsSync(recovery);
  const witnesses = recordingOf(release, 'witnesses.json');
  const lacksWitnesses = hasLevel43(release) && !existsSync(witnesses);
  if (hasMember && hasCluster && !lacksIncidents && !lacksRecovery && !lacksWitnesses) continue;
  const scratch = await mkdtemp(join(tmpdir(), 'sexton-release-'));
  try {
    const checkout = await buildRelease(release);
    if (!hasMember) await recordMember(release, checkout, join(scratch, 'member'));
    if (!hasCluster) await recordCluster(release, checkout, join(scratch, 'cluster'));
    if (lacksIncidents)
      await writeStored(incidents, await recordIncidents(release, checkout, join(scratch, 'incidents')));
    if (lacksRecovery) await writeStored(recovery, await recordRecovery(checkout, join(scratch, 'recovery')));
    if (lacksWitnesses)
      await writeStored(witnesses, await recordWitnesses(release, checkout, join(scratch, 'witnesses')));
    process.stdout.write(`recorded ${release.name}\n`);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}
