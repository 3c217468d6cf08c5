/** The two promises to users, against the recordings of a release: what it stored opens whole, and what the last one's user pages show still exists. */
import { readFileSync } from 'node:fs';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { witnessesOf } from '../../../src/service/backup/backup-names.js';
import { readGeneration } from '../../../src/service/catalog/cluster/generation.js';
import {
  isInherited,
  isPausedInRecovery,
  readRecovery,
} from '../../../src/service/catalog/cluster/recovery.js';
import { mayBeStaged } from '../../../src/service/catalog/purges/given-up-nodes.js';
import { readMeta, readStreamByIncarnation } from '../../../src/service/catalog/queries.js';
import { readAbsences } from '../../../src/service/catalog/sessions/absences.js';
import { SextonClient, type Stream } from '../../../src/client/index.js';
import type { MemberProcess } from '../../../src/addons/demo/local-cluster.js';
import { parseOwnerMarker } from '../../../src/service/objectstore/owner-marker.js';
import { assertDefined } from '../../../src/shared/assert.js';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { asIncarnation } from '../../../src/shared/ids.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { openNodeStorage } from '../../../src/service/storage/directory/open-node-storage.js';
import { REPOSITORY } from '../../released/build.js';
import { chosenReleases, OLDEST_AND_NEWEST } from '../../released/chosen.js';
import { CLOCK_ERROR_MS, hasIncidents } from '../../released/incidents.js';
import { hasLevel42, QUERY_NODE } from '../../released/level-42.js';
import { hasLevel43, RECORDED_HOLD, rollBack } from '../../released/level-43.js';
import { hasLevel44, OCCUPIED_FOLDERS } from '../../released/level-44.js';
import { DELETE_NOTE, hasLevel46, SENDER } from '../../released/level-46.js';
import { hasLevels30To33 } from '../../released/levels-30-to-33.js';
import { command, createCluster, MEMBER_FLAGS, startMember } from '../../released/program.js';
import { recordedSurface } from '../../released/recorded-surface.js';
import { listStreams, show, showGuards, unpack } from '../../released/recording.js';
import { RELEASES } from '../../released/releases.js';
import { runningSurface, staticSurface, typeChecks } from '../../released/surface.js';
import { runProcess } from '../../support/run-process.js';
import { PROCESS_TIMEOUT_MS } from '../../support/suite/patience.js';
import { scratchDirectory } from './processes.js';

const OPENED = chosenReleases(OLDEST_AND_NEWEST);

let directory: string;
let member: MemberProcess | undefined;
beforeEach(async () => {
  directory = await scratchDirectory();
});
afterEach(async () => {
  await member?.kill();
  await rm(directory, { recursive: true, force: true });
});

const isType = (line: string) => line.startsWith('type ');

function findStream(streams: readonly Stream[], name: string): Stream {
  return assertDefined(
    streams.find((each) => each.name === name),
    name,
  );
}

/** For what no command shows. This ends the member. */
async function catalogOf(running: MemberProcess, clusterId: string) {
  await running.kill();
  const storage = await openNodeStorage({
    directory: join(directory, 'data'),
    clusterId,
    memberId: 1,
    logger: silentLogger,
  });
  onTestFinished(() => storage.close());
  const { catalog } = storage;
  const recordOf = ({ name, incarnation }: Stream) =>
    assertDefined(readStreamByIncarnation(catalog, asIncarnation(incarnation)), name);
  return { catalog, recordOf };
}

/** The comparison with the recording proves nothing about a level that the recording lacks. This ends the member. */
async function expectLevels30To33(running: MemberProcess, clusterId: string): Promise<void> {
  const streams = await listStreams(REPOSITORY, running);
  const named = (name: string) => findStream(streams, name);
  expect(named('due')).toMatchObject({
    state: 'DELETED',
    // A restore takes this decision back.
    purge: { discardNewWrites: clusterId === 'released', pause: { reason: 'ticket-30' } },
  });
  expect(named('hurried')).toMatchObject({
    state: 'DELETED',
    purge: { graceEnd: { endTimeMs: expect.any(Number) } },
  });
  const { receipts } = await showGuards(REPOSITORY, running);
  expect(receipts).toContainEqual(
    expect.objectContaining({
      name: 'reused',
      graceEnd: expect.objectContaining({ endTimeMs: expect.any(Number) }),
      mayRemain: expect.arrayContaining(['LATE_OBJECTS_NOT_CHECKED', 'HOT_TIER']),
    }),
  );
  const purges = await command(REPOSITORY, ['status', '--output=json', `--endpoints=${running.endpoint}`]);
  expect(purges).toContain('ticket-33');

  const { catalog, recordOf } = await catalogOf(running, clusterId);
  expect(mayBeStaged(catalog, recordOf(named('staged')))).toBe(true);
}

describe.each(OPENED)('release $name', (release) => {
  it('wrote a directory that opens whole', async () => {
    const { streams, shown } = await unpack(release, directory);
    member = await startMember(REPOSITORY, directory);
    expect(await listStreams(REPOSITORY, member)).toMatchObject(streams);
    if (shown !== undefined) {
      const started = member;
      // The leader reads the scan from the bucket after it is ready.
      await expect.poll(() => show(REPOSITORY, started)).toMatchObject(shown);
    }

    await command(REPOSITORY, ['stream', 'create', 'zebra', `--endpoints=${member.endpoint}`]);
    const before = await listStreams(REPOSITORY, member);
    await member.kill();
    member = await startMember(REPOSITORY, directory);
    expect(await listStreams(REPOSITORY, member)).toEqual(before);
    expect(before).toHaveLength(streams.length + 1);
    if (hasLevels30To33(release)) await expectLevels30To33(member, 'released');
  });

  it('wrote three directories that open whole at other addresses', async () => {
    const { streams } = await unpack(release, directory, 'cluster.json');
    const cluster = await createCluster(REPOSITORY, directory);
    const client = new SextonClient({ endpoints: cluster.endpoints, requestTimeoutMs: 60_000 });
    cluster.start();
    try {
      const { revision } = await client.createStream({ name: 'zebra' });
      const isEqual = async () =>
        (await client.leaderStatus()).members.every(({ digestEqualIndex }) => digestEqualIndex >= revision);
      await expect.poll(isEqual).toBe(true);
      const addresses = cluster.members.map(({ endpoint, httpUrl }) => ({
        address: endpoint,
        httpAddress: new URL(httpUrl).host,
      }));
      for (const each of cluster.members) {
        const listed = await listStreams(REPOSITORY, each);
        expect(listed.filter(({ name }) => name !== 'zebra')).toMatchObject(streams);
        await expect
          .poll(async () => (await client.nodeStatus(each.endpoint)).members)
          .toMatchObject(addresses);
      }
    } finally {
      client.close();
      await cluster.kill();
    }
  });
});

// The first release had no backups.
it.each(OPENED.filter((release) => release !== RELEASES[0]))(
  'release $name wrote a backup that is restored whole',
  async (release) => {
    const { streams, shown } = await unpack(release, directory);
    const data = join(directory, 'data');
    await rm(data, { recursive: true });
    await command(REPOSITORY, [
      'restore',
      join(directory, 'backup'),
      `--data-dir=${data}`,
      '--cluster-id=restored',
      ...MEMBER_FLAGS,
    ]);
    member = await startMember(REPOSITORY, directory, 'restored');
    // A restore takes back each decision to discard new writes.
    const restored = streams.map((each) =>
      each.purge?.discardNewWrites === true
        ? { ...each, purge: { ...each.purge, discardNewWrites: false } }
        : each,
    );
    expect(await listStreams(REPOSITORY, member)).toMatchObject(restored);
    if (shown === undefined) return;
    const { policy, receipts } = shown;
    expect(await showGuards(REPOSITORY, member)).toMatchObject({ policy, receipts });
    if (hasLevels30To33(release)) await expectLevels30To33(member, 'restored');
  },
);

it.each(OPENED.filter(hasIncidents))(
  'release $name stored corrected delete times and an outdated catalog, which open whole',
  async (release) => {
    const { streams } = await unpack(release, directory, 'incidents.json');
    await mkdir(join(directory, 'bucket'));
    member = await startMember(REPOSITORY, directory);
    // Today's program also says why that deadline has moved.
    const lastError = expect.stringContaining('the grace period is extended') as string;
    const explained = streams.map((each) =>
      each.name === 'behind' ? { ...each, purge: { ...each.purge, lastError } } : each,
    );
    expect(await listStreams(REPOSITORY, member)).toMatchObject(explained);

    // The recording has no bucket, and the alarm about that would hide the others in the status.
    const { catalog, recordOf } = await catalogOf(member, 'released');
    expect(readMeta(catalog)).toMatchObject({
      purgesPaused: true,
      pausedByRestore: true,
      outdatedBecause: expect.stringMatching(/released-\w+\.backup|shows changes up to 20/),
      pause: { reason: 'ticket-40' },
    });
    expect(recordOf(findStream(streams, 'behind')).deleteLagMs).toBeGreaterThan(CLOCK_ERROR_MS / 2);
    const { deleteTimeMs = 0, realDeleteTimeMs = Infinity } = recordOf(findStream(streams, 'ahead'));
    expect(deleteTimeMs - realDeleteTimeMs).toBeGreaterThan(CLOCK_ERROR_MS / 2);
  },
);

it.each(OPENED.filter(hasLevel42))(
  'release $name stored an unfinished recovery and a query node without a hot tier, which open whole',
  async (release) => {
    const { streams } = await unpack(release, directory, 'recovery.json');
    member = await startMember(REPOSITORY, directory);
    expect(await listStreams(REPOSITORY, member)).toMatchObject(streams);

    const { catalog, recordOf } = await catalogOf(member, 'released');
    const recovery = readRecovery(catalog);
    expect(recovery.phase).toBe('unfinished');
    expect(isInherited(recordOf(findStream(streams, 'web')), recovery)).toBe(true);
    expect(readAbsences(catalog).withoutHotTier).toEqual([QUERY_NODE]);
  },
);

describe.each(OPENED.filter(hasLevel43))('release $name', (release) => {
  it('stored a generation and a delete that a recovery has paused, which open whole', async () => {
    const { streams, files } = await unpack(release, directory, 'witnesses.json');
    // The leader would raise the generation.
    member = await startMember(REPOSITORY, directory, 'released', ['--backup-to=off']);
    expect(await listStreams(REPOSITORY, member)).toMatchObject(streams);

    const { catalog, recordOf } = await catalogOf(member, 'released');
    const witnesses = witnessesOf(
      'released',
      Object.keys(files).map((path) => basename(path)),
    );
    const { generation } = assertDefined(witnesses.at(-1), 'a witness');
    // From level 46 on, each change raises the generation, so a kill can come before its file.
    if (hasLevel46(release)) expect(readGeneration(catalog)).toBeGreaterThanOrEqual(generation);
    else expect(readGeneration(catalog)).toBe(generation);
    expect(isPausedInRecovery(recordOf(findStream(streams, 'web')))).toBe(true);
  });

  it('left witnesses that show a second rollback', async () => {
    await unpack(release, directory, 'witnesses.json');
    await rollBack(directory);
    const backups = join(directory, 'backups');
    for (const name of await readdir(backups)) if (!name.endsWith('.witness')) await rm(join(backups, name));
    member = await startMember(REPOSITORY, directory, 'released', [`--backup-to=${backups}`]);
    const status = ['status', `--endpoints=${member.endpoint}`];
    await expect.poll(() => command(REPOSITORY, status)).toContain('PAUSED_AFTER_RESTORE');
  });

  it('wrote a marker whose earlier owners can be read', async () => {
    await unpack(release, directory);
    const marker = parseOwnerMarker(readFileSync(join(directory, 'bucket', '.sexton', 'owner.json')));
    expect(marker?.earlierOwners).toContainEqual(expect.objectContaining({ clusterId: 'earlier' }));
  });
});

it.each(OPENED.filter(hasLevel44))(
  'release $name stored a derived prefix, skipped folders and the paused delete of a new stream, which open whole',
  async (release) => {
    await unpack(release, directory, 'witnesses.json');
    member = await startMember(REPOSITORY, directory);
    const streams = await listStreams(REPOSITORY, member);
    const skipping = findStream(streams, 'skipping');
    expect(findStream(streams, 'derived').prefix).toBe('derived/');
    expect(skipping.prefix).toBe(`skipping/${OCCUPIED_FOLDERS + 1}/`);

    const { recordOf } = await catalogOf(member, 'released');
    expect(isPausedInRecovery(recordOf(skipping))).toBe(true);
  },
);

describe.each(OPENED.filter(hasLevel46))('release $name', (release) => {
  it('stored the note of a delete, late events, a released hold and an empty default prefix, which open whole', async () => {
    const { streams } = await unpack(release, directory);
    member = await startMember(REPOSITORY, directory);
    const { receipts } = await showGuards(REPOSITORY, member);
    expect(receipts).toContainEqual(expect.objectContaining({ name: 'noted', deleteNote: DELETE_NOTE }));

    const { recordOf } = await catalogOf(member, 'released');
    expect(recordOf(findStream(streams, 'late'))).toMatchObject({
      deleteNote: DELETE_NOTE,
      lateEvents: { sender: SENDER },
      wasHeld: true,
      origin: 'CREATED_EMPTY',
    });
  });

  it('left a record that names a hold which a rollback has lost', async () => {
    await unpack(release, directory, 'witnesses.json');
    await rollBack(directory);
    const backups = join(directory, 'backups');
    for (const name of await readdir(backups)) if (!name.endsWith('.witness')) await rm(join(backups, name));
    member = await startMember(REPOSITORY, directory, 'released', [`--backup-to=${backups}`]);
    const endpoints = `--endpoints=${member.endpoint}`;
    await expect.poll(() => command(REPOSITORY, ['status', endpoints])).toContain('PAUSED_AFTER_RESTORE');
    await command(REPOSITORY, ['purge', 'resume', '--all', '--yes', endpoints]);
    const blockers = await command(
      REPOSITORY,
      ['purge', 'finish-recovery', endpoints],
      [EXIT_STATUS.REFUSED],
    );
    expect(blockers).toContain(RECORDED_HOLD);
  });
});

it("every command, field, metric and route that the last release's user pages show still exists", async () => {
  const { shown = {} } = await unpack(RELEASES.at(-1)!, directory);
  const started = (member = await startMember(REPOSITORY, directory));
  // The leader reads the scan from the bucket after it is ready.
  await expect.poll(() => show(REPOSITORY, started)).toMatchObject(shown);
  // Some fields appear only for a session that has reported to this leader.
  const client = new SextonClient({ endpoints: [member.endpoint] });
  onTestFinished(() => client.close());
  await client.openIngestSession({ nodeId: 'ingest-2' });
  // Others appear only after the leader has probed the store, which it does after it is ready.
  await expect.poll(async () => (await client.leaderStatus()).objectStore?.probeTimeMs).toBeDefined();
  const surface = await staticSurface(REPOSITORY);
  const present = new Set([...surface, ...(await runningSurface(REPOSITORY, member, surface))]);
  expect(recordedSurface().filter((line) => !isType(line) && !present.has(line))).toEqual([]);
});

it("the client library has every type and member that the last release's user pages show", async () => {
  const lines = recordedSurface().filter(isType);
  expect(lines).toContain("type SextonClient['createStream']");
  await writeFile(join(directory, 'checks.mts'), typeChecks(join(REPOSITORY, 'dist/client/index.js'), lines));
  const compilerOptions = { module: 'NodeNext', noEmit: true, skipLibCheck: true, types: [] };
  await writeFile(join(directory, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  const compiled = await runProcess(
    join(REPOSITORY, 'node_modules/.bin/tsc'),
    ['-p', directory],
    PROCESS_TIMEOUT_MS,
  );
  expect(compiled).toMatchObject({ code: 0, stdout: '' });
});
