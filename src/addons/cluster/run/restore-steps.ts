/** Steps 1 and 2 of the manual's restore, with its commands. All members have been stopped. */
import { appendFileSync, createReadStream, mkdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { BackupList } from '../../../service/backup/backup-list.js';
import type { BackupSummary } from '../../../service/backup/backup-verifier.js';
import { allInOrder } from '../../../shared/all-in-order.js';
import { assert } from '../../../shared/assert.js';
import { SextonError } from '../../../shared/errors.js';
import { EXIT_STATUS } from '../../../shared/fatal.js';
import { counted, shellWord } from '../../../shared/text.js';
import { tryDecode } from '../../../shared/try-decode.js';
import { BACKUPS_FOLDER } from '../directory/location.js';
import { ClusterFailure } from '../failure.js';
import { readHostFacts } from '../hosts/facts.js';
import { PREPARE_RESTORE, READ_BACKUP, WRITE_BACKUP } from '../hosts/scripts.js';
import { RESTORE_DIRECTORY } from '../layout.js';
import { membersText } from '../member-env.js';
import type { CommandResult } from '../on-host/protocol.js';
import { neverAgainText, restoredCluster, unlistedAddresses } from '../plan/plan-restore.js';
import { foundingPlaces } from '../plan/plan-start.js';
import type { DataDirectory, HostFacts } from '../plan/types.js';
import { archiveFor, type Context } from './context.js';
import { askHost } from './host-calls.js';
import { callFailure, withAdmin } from './leader-view.js';
import { check, startTogether } from './member-steps.js';

const GIVEN_FILE = 'given.backup';
const UNREADABLE_DIRECTORY: readonly (number | null)[] = [
  EXIT_STATUS.STORAGE_DAMAGED,
  EXIT_STATUS.WRONG_DATA_DIRECTORY,
];

/** A backup on the operator's machine, and its file name on the hosts. */
interface LocalBackup {
  readonly path: string;
  readonly name: string;
}

/** `named`: the value of --backup. */
export async function restore(context: Context, named: string | undefined): Promise<void> {
  const { ssh, directory, wanted, say } = context;
  // A member may have finished its first start between the first look and its stop.
  const hosts = await allInOrder(
    context.facts.hosts.map(({ name }) => readHostFacts(ssh, name, directory.authorities)),
  );
  const facts = { ...context.facts, hosts };
  const first = hosts[0]?.name;
  assert(first !== undefined, 'a cluster has a host');
  await allInOrder(hosts.map(({ name }) => ssh.run(name, { text: PREPARE_RESTORE })));

  const files = named === undefined ? await saveDirectories(context, hosts) : givenFile(named);
  for (const file of files) await send(context, first, file);
  say(`${first}: read the backups`);
  const listing = await sexton(context, first, 'backup', 'list', '-o', 'json', ...files.map(pathOnHost));
  const list = tryDecode(() => JSON.parse(listing.stdout) as BackupList);
  const chosen =
    named === undefined ? choice(first, listing, list, files) : (files.map(pathOnHost)[0] ?? named);
  const file = files.find((each) => pathOnHost(each) === chosen);
  const backup = JSON.parse(
    await succeeded(context, first, 'backup', 'verify', '-o', 'json', '--', chosen),
  ) as BackupSummary;
  const lastChange =
    backup.lastChangeTimeMs === undefined
      ? 'an unknown time'
      : new Date(backup.lastChangeTimeMs).toISOString();
  say(
    `the backup is ${file?.path ?? chosen}: ${counted(backup.streamCounts['ACTIVE'] ?? 0, 'active stream')}, last changed at ${lastChange}`,
  );
  await refuseWhileOthersRun(context, unlistedAddresses(facts, backup.memberAddresses));

  const { owner } = await check(context, { host: first, owners: undefined, needsStore: true });
  const { clusterId, takeOverFrom, afterRevision } = restoredCluster(
    facts,
    wanted,
    backup,
    list?.backups ?? [],
    owner,
  );
  const places = foundingPlaces(hosts, clusterId, takeOverFrom);
  await allInOrder(
    [...places].map(async ([host, place]) => {
      say(`${host}: restore member ${place.memberId} of ${clusterId} into ${place.dataDirectory}`);
      if (file !== undefined && host !== first) await send(context, host, file);
      const members = membersText(place.members);
      const identity = [
        '--cluster-id',
        clusterId,
        '--member-id',
        String(place.memberId),
        '--members',
        members,
      ];
      await succeeded(
        context,
        host,
        'restore',
        ...identity,
        '--data-dir',
        place.dataDirectory,
        '--after-revision',
        String(afterRevision),
        '--',
        chosen,
      );
    }),
  );
  say(`start all members of ${clusterId}`);
  await startTogether(context, places);
}

/** It runs before any member is stopped. `named`: the value of --backup. */
export async function verifyNamed(context: Context, host: string, named: string): Promise<void> {
  const [file] = givenFile(named);
  await context.ssh.run(host, { text: PREPARE_RESTORE });
  if (file !== undefined) await send(context, host, file);
  const { status, stderr } = await sexton(
    context,
    host,
    'backup',
    'verify',
    '--',
    file === undefined ? named : pathOnHost(file),
  );
  if (status === 0) return;
  const kind =
    file === undefined
      ? `${named} is no file on this machine, and ${host} cannot read it`
      : `${named} is not an intact backup`;
  throw new ClusterFailure(`${kind}, so no member was stopped: ${stderr.split('\n', 1)[0]}`);
}

function pathOnHost({ name }: LocalBackup): string {
  return `${RESTORE_DIRECTORY}/${name}`;
}

/** Any other value is for the hosts: the name of a scheduled backup, or a URL. */
function givenFile(named: string): readonly LocalBackup[] {
  return statSync(named, { throwIfNoEntry: false })?.isFile() === true
    ? [{ path: named, name: GIVEN_FILE }]
    : [];
}

function send({ ssh }: Context, host: string, { path, name }: LocalBackup): Promise<void> {
  return ssh.run(host, { text: WRITE_BACKUP, argument: name, input: createReadStream(path) });
}

/** A directory may have changes that no scheduled backup has. */
async function saveDirectories(
  context: Context,
  hosts: readonly HostFacts[],
): Promise<readonly LocalBackup[]> {
  mkdirSync(join(context.directory.path, BACKUPS_FOLDER), { recursive: true });
  const saveAll = async ({ name, directories }: HostFacts, at: number): Promise<LocalBackup[]> => {
    const saved = [];
    for (const [number, each] of directories.filter(({ isInitialized }) => isInitialized).entries())
      saved.push(await saveDirectory(context, name, each, `host-${at + 1}-directory-${number + 1}.backup`));
    return saved.filter((each) => each !== undefined);
  };
  return (await allInOrder(hosts.map(saveAll))).flat();
}

/** Undefined: the directory is damaged. */
async function saveDirectory(
  context: Context,
  host: string,
  { path }: DataDirectory,
  name: string,
): Promise<LocalBackup | undefined> {
  const { ssh, directory, say } = context;
  const file = { path: join(directory.path, BACKUPS_FOLDER, name), name };
  say(`${host}: save a backup from ${path}`);
  const { status, stderr } = await sexton(
    context,
    host,
    'backup',
    'save',
    '--from-data-dir',
    path,
    pathOnHost(file),
  );
  if (UNREADABLE_DIRECTORY.includes(status)) {
    say(`${host}: ${path} is left out: ${stderr.split('\n', 1)[0]}`);
    return undefined;
  }
  if (status !== 0)
    throw new ClusterFailure(
      `${host}: ${path} may have the latest changes, but cannot be saved. Correct the cause, or name a backup with --backup:\n${stderr.trim()}`,
    );
  rmSync(file.path, { force: true });
  const onLine = (line: string): void =>
    appendFileSync(file.path, Buffer.from(line, 'base64'), { mode: 0o600 });
  await ssh.run(host, { text: READ_BACKUP, argument: name, onLine });
  return file;
}

function choice(
  host: string,
  listing: CommandResult,
  list: BackupList | undefined,
  files: readonly LocalBackup[],
): string {
  const [only, other] = list?.restore ?? [];
  if (listing.status === 0 && only !== undefined && other === undefined) return only.name;
  const localName = (name: string): string => files.find((each) => pathOnHost(each) === name)?.path ?? name;
  const candidates = (other === undefined ? (list?.backups ?? []) : (list?.restore ?? [])).slice(-5);
  const cause = tryDecode(
    () => (JSON.parse(listing.stderr.trim().split('\n').at(-1) ?? '') as { error: Error }).error.message,
  );
  throw new ClusterFailure(
    [
      `${host}: no backup can be chosen for you: ${other === undefined ? (cause ?? listing.stderr.trim()) : 'the backups are of several buckets'}`,
      ...candidates.map(
        ({ name, clusterId, lastChangeTimeMs }) =>
          `  ${shellWord(localName(name))}: cluster ${clusterId}, last changed at ${new Date(lastChangeTimeMs).toISOString()}`,
      ),
      'Check SEXTON_OBJECT_STORE and SEXTON_BACKUP_TO in settings.env. If they are right, name a backup',
    ].join('\n'),
    { next: 'sexton cluster restore --backup BACKUP' },
  );
}

/** A member that answers, even with a refusal, runs. */
async function refuseWhileOthersRun(
  { directory, say, signal }: Context,
  addresses: readonly string[],
): Promise<void> {
  if (addresses.length === 0) return;
  say(neverAgainText(addresses));
  const answers = await withAdmin(directory.path, addresses, (client) =>
    Promise.all(addresses.map((address) => client.nodeStatus(address, { signal }).catch(callFailure))),
  );
  const running = addresses.filter((_, at) => {
    const answer = answers[at];
    return answer instanceof SextonError ? answer.reason === 'UNAUTHENTICATED' : answer?.role !== 'REMOVED';
  });
  if (running.length > 0)
    throw new ClusterFailure(
      `a member of the old cluster runs at ${running.join(' and ')}. Run 'systemctl disable --now sexton' there, or add its host to HOSTS`,
    );
}

function sexton(context: Context, host: string, ...args: readonly string[]): Promise<CommandResult> {
  const request = { env: context.wanted.chosenFor(host), args };
  return askHost(context.ssh, host, archiveFor(context, host).id, 'command', request);
}

/** Returns stdout. */
async function succeeded(context: Context, host: string, ...args: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await sexton(context, host, ...args);
  if (status !== 0) throw new ClusterFailure(`${host}: ${stderr.trim()}`);
  return stdout;
}
