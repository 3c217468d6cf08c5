/** `sexton backup`: saves the catalog of a cluster to a file or a bucket, and lists and checks such backups. */
import { statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname } from 'node:path';
import { Argument } from 'commander';
import type { BackupFile } from '../../service/backup/backup-place.js';
import type { BackupSummary } from '../../service/backup/backup-verifier.js';
import type { SextonClient } from '../../client/index.js';
import { errorText } from '../../shared/error-text.js';
import { invalidArgument } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { silentLogger } from '../../shared/logger.js';
import { printable } from '../../shared/text.js';
import { requireReplaceable } from '../../shared/user-file.js';
import {
  CLIENT_FLAGS,
  clientHelp,
  OUTPUT,
  type OutputFormat,
  reportError,
  withClient,
} from '../client-command.js';
import { commandGroup, localCommand } from '../command.js';
import { nextForBackup, nextForNode } from '../error-advice.js';
import { exitStatusOf } from '../exit-status.js';
import { flag, type FlagValues, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { bytes, count, counted, time } from '../terminal/format.js';
import { jsonLine } from '../terminal/print.js';
import { withStepProgress } from '../terminal/steps.js';
import { renderFields } from '../terminal/table.js';
import { lastChangeText } from './last-change.js';
import { listCommand } from './list.js';
import { withByteProgress } from './progress.js';
import { BACKUP_FORMS, STORE_FLAGS, withBackup } from './store-flags.js';

const STDOUT = '-';

type Frames = Parameters<typeof import('../../service/backup/backup-file.js').encodeBackup>[0];

const SAVE_HELP = `
Examples:
  sexton backup save sexton.backup
  sexton backup save s3://backups/sexton/today.backup
  sexton backup save - | ssh vault 'cat > sexton.backup'
  sexton backup save --from-data-dir /var/lib/sexton sexton.backup`;

const SAVE_FLAGS = [
  ...CLIENT_FLAGS,
  switchFlag(
    '--allow-local',
    'for a cluster without a majority: save the state of one node, which may lack the latest changes',
  ),
  flag(
    '--from-data-dir <path>',
    'read the data directory of a stopped member instead; needs the same space again for a copy',
  ),
];
type SaveFlags = FlagValues<typeof SAVE_FLAGS>;

const saveCommand = localCommand({
  name: 'save',
  description: 'save everything that the cluster knows; the cluster keeps running',
  argument: new Argument(
    '<file>',
    "where to save it: a path, s3://BUCKET/PATH, azure://CONTAINER/PATH, or '-' for stdout",
  ),
  flags: SAVE_FLAGS,
  help: clientHelp(SAVE_HELP),
  run: async (io, flags, file: string) => {
    if (file === STDOUT && io.isTerminal)
      throw invalidArgument(
        'file',
        "is '-', but stdout is a terminal, which would damage the backup; redirect it, and run kubectl exec, docker exec or ssh without -t",
      );
    const { localPath } = await import('../../service/backup/backup-place.js');
    const path = file === STDOUT || file.includes('://') ? undefined : localPath(file);
    if (path !== undefined) requireReplaceable('file', path, "name a regular file, or '-' for stdout");
    return flags.fromDataDir === undefined
      ? saveOnline(io, file, flags)
      : saveOffline(io, file, flags, flags.fromDataDir, path === undefined ? tmpdir() : dirname(path));
  },
});

const verifyCommand = localCommand({
  name: 'verify',
  description: 'read a backup completely, and check it',
  effect: 'reads',
  argument: new Argument('<file>', BACKUP_FORMS),
  flags: [...STORE_FLAGS, OUTPUT],
  run: async (io, flags, file: string) => {
    const { output } = flags;
    try {
      const { verifyBackup } = await import('../../service/backup/restore.js');
      const summary = await withByteProgress(io, (report) =>
        withBackup(file, flags, io, (opened) => verifyBackup(opened, report)),
      );
      io.stdout(described(summary, output));
      return EXIT_STATUS.OK;
    } catch (error) {
      return reportError(io, error, output, nextForBackup(error, file));
    }
  },
});

export const backupCommands = commandGroup('backup', 'save, list and check backups of the catalog', [
  saveCommand,
  listCommand,
  verifyCommand,
]);

async function saveOnline(io: CliIo, file: string, flags: SaveFlags): Promise<number> {
  let { endpoints } = flags;
  if (flags.allowLocal) {
    const status = await withClient(io, flags, async (client) => {
      endpoints = (await mostAdvanced(client)) ?? endpoints;
    });
    if (status !== EXIT_STATUS.OK) return status;
  }
  return withClient(
    io,
    { ...flags, endpoints },
    (client) => save(io, file, flags.output, client.backup({ allowLocal: flags.allowLocal })),
    (error) => nextForBackup(error, file),
  );
}

/** Without a leader, the node that has applied the most lacks the least. Undefined: none answers. */
async function mostAdvanced(client: SextonClient): Promise<string | undefined> {
  const answers = await Promise.allSettled(
    client.endpoints.map(async (endpoint) => ({ endpoint, ...(await client.nodeStatus(endpoint)) })),
  );
  return answers
    .flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []))
    .sort((a, b) => b.appliedIndex - a.appliedIndex)[0]?.endpoint;
}

async function saveOffline(
  io: CliIo,
  file: string,
  flags: SaveFlags,
  directory: string,
  workDirectory: string,
): Promise<number> {
  try {
    const { openStoppedMember } = await import('../../service/backup/stopped-member.js');
    const member = await withStepProgress(io, { name: 'copying the directory' }, (report) =>
      openStoppedMember(directory, workDirectory, Date.now(), silentLogger, (name, remaining) =>
        report({ name, remaining }),
      ),
    );
    try {
      const { memberId, clusterId, condemned, uncommittedCount } = member;
      io.stderr(`reading member ${memberId} of cluster '${printable(clusterId)}'\n`);
      if (condemned !== undefined)
        io.stderr(`warning: no node may run on this directory: ${printable(condemned)}\n`);
      if (uncommittedCount > 0)
        io.stderr(
          `the backup includes ${counted(uncommittedCount, 'log entry', 'log entries')} that this member did not know to be committed\n`,
        );
      await save(io, file, flags.output, interruptible(member.frames, io.interrupt));
    } finally {
      await member.close();
    }
    return EXIT_STATUS.OK;
  } catch (error) {
    const next = nextForBackup(error, file) ?? nextForNode(exitStatusOf(error), directory);
    return io.interrupt.aborted ? EXIT_STATUS.INTERRUPTED : reportError(io, error, flags.output, next);
  }
}

async function* interruptible<T>(source: AsyncIterable<T>, interrupt: AbortSignal): AsyncGenerator<T> {
  for await (const item of source) {
    interrupt.throwIfAborted();
    yield item;
  }
}

async function save(io: CliIo, file: string, output: OutputFormat, frames: Frames): Promise<void> {
  const { BackupVerifier } = await import('../../service/backup/backup-verifier.js');
  const { encodeBackup } = await import('../../service/backup/backup-file.js');
  // A nightly job on a machine that was not upgraded must still save a newer cluster.
  const verifier = new BackupVerifier({ mayBeNewer: true });
  let note = '';
  await withStepProgress(io, { name: 'saving' }, async (report) => {
    const encoded = reported(encodeBackup(frames, verifier), () =>
      report({ name: 'saving', remaining: verifier.recordsLeft }),
    );
    if (file === STDOUT) {
      for await (const part of encoded) await io.stdoutBytes(part);
      return;
    }
    const { openBackupFile, withBackupFile } = await import('../../service/backup/backup-place.js');
    await withBackupFile(openBackupFile(file, io.env), async (target) => {
      note = await replacementNote(target);
      await target.place.save(target.name, encoded, io.interrupt);
    });
  });
  if (note !== '') io.stderr(`note: ${printable(note)}\n`);
  if (verifier.undecodable !== undefined)
    io.stderr(
      `note: the backup is complete and its checksums match, but this program cannot read its records (${printable(verifier.undecodable)}). ` +
        "Use the cluster's version of Sexton to verify or restore it\n",
    );
  const print = file === STDOUT ? io.stderr : io.stdout;
  print(described(verifier.summary, output));
}

/** What to say after a backup was saved there; '' if there is no such file yet. */
async function replacementNote({ place, name, location }: BackupFile): Promise<string> {
  let sizeBytes: number | undefined;
  try {
    if (location.includes('://')) {
      const reader = place.read(name, (size) => (sizeBytes = size))[Symbol.asyncIterator]();
      await reader.next();
      await reader.return?.();
    } else sizeBytes = statSync(location, { throwIfNoEntry: false })?.size;
  } catch (error) {
    // Credentials that may only write are enough for a backup.
    if (!(error instanceof Error && 'code' in error && error.code === 'NoSuchKey'))
      return `could not check whether ${location} existed and was replaced: ${errorText(error)}`;
  }
  return sizeBytes === undefined ? '' : `replaced the existing ${location} (${bytes(sizeBytes)})`;
}

async function* reported(
  parts: AsyncIterable<Uint8Array>,
  afterEach: () => void,
): AsyncGenerator<Uint8Array> {
  for await (const part of parts) {
    yield part;
    afterEach();
  }
}

function described(summary: BackupSummary, output: OutputFormat): string {
  if (output === 'json') return jsonLine(summary);
  const { clusterId, createTimeMs, revision, streamCounts, recordCount, byteCount, sha256 } = summary;
  const streams = Object.entries(streamCounts).map(
    ([state, value]) => `${count(value)} ${state.toLowerCase()}`,
  );
  return renderFields([
    ['cluster', clusterId],
    ['created', time(createTimeMs)],
    ['last change', lastChangeText(summary)],
    ['revision', String(revision)],
    ['streams', streams.join(', ') || 'unknown'],
    ['content', `${count(recordCount)} records, ${bytes(byteCount)}`],
    ['sha256', sha256],
  ]);
}
