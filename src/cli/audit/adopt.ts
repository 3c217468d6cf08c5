/**
 * `sexton adopt`: adds prefixes that exist in the bucket to the catalog. Without --yes it only shows what it would do.
 */
import type { AdoptStreamInput, AuditFinding, AuditProgress, SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable } from '../../shared/text.js';
import { DAY_MS, HOUR_MS } from '../../shared/time-units.js';
import { type ClientFlags, reportError, clientCommand } from '../client-command.js';
import { formatDuration } from '../duration.js';
import { dryRunFlag, gracePeriodFlag, LABEL, TEN_YEARS_MS, warnOfJoinedLabels } from '../flags/common.js';
import { flag, onlyGiven, switchFlag } from '../flags/flag.js';
import { duration } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { parseStreamName } from '../streams/selection.js';
import { whenPrefixIsFree, WAIT_FOR_PREFIX } from '../streams/wait-for-prefix.js';
import { qualifiedName } from '../terminal/format.js';
import { jsonLine, tableLook } from '../terminal/print.js';
import { RowBuffer } from '../terminal/row-buffer.js';
import { TableWriter } from '../terminal/table.js';
import { AuditProgressLine } from './progress.js';
import { adoptionColumns, adoptionRow } from './render.js';

const ADOPT_FLAGS = [
  switchFlag(
    '--all',
    'adopt everything that an audit finds: complete streams with --as active, residue with --as deleted',
  ),
  flag('--as <state>', 'state of the adopted stream; a deleted one is purged after the grace period', {
    choices: ['active', 'deleted'] as const,
    default: 'active',
  }),
  flag(
    '--prefix <prefix>',
    'prefix of the stream, if exactly one is named; default: NAME/ or TENANT/NAME/, percent-encoded',
  ),
  gracePeriodFlag('with --as deleted: '),
  flag(
    '--minimum-age <duration>',
    'with --as deleted: refuse a prefix that holds data younger than this; at least 1h; default: 24h',
    { parse: duration(HOUR_MS, TEN_YEARS_MS) },
  ),
  LABEL,
  switchFlag('--force', 'with --as deleted: also adopt a complete stream, or objects that are not log data'),
  WAIT_FOR_PREFIX,
  switchFlag('-y, --yes', 'make the changes'),
  dryRunFlag('only show what would be done, even with --yes'),
];
type AdoptFlags = ClientFlags<typeof ADOPT_FLAGS>;

export const adoptCommand = clientCommand({
  name: 'adopt [streams...]',
  description:
    'add prefixes that exist in the bucket to the catalog; without --yes, only show what would be done',
  flags: ADOPT_FLAGS,
  help:
    '\nExamples:\n  sexton adopt --all\n  sexton adopt --all --yes' +
    '\n  sexton adopt web acme/api --yes\n  sexton adopt --all --as deleted --grace-period 7d --yes' +
    '\n  sexton adopt old-web --prefix web/1234/ --as deleted --yes',
  validate: (command, flags, names: readonly string[]) => {
    const problem = problemOf(names, flags);
    if (problem !== undefined) command.error(`error: ${problem}`);
  },
  run,
});

function problemOf(streams: readonly string[], flags: AdoptFlags): string | undefined {
  if (streams.length > 0 === flags.all)
    return 'either name the streams to adopt, or use --all for everything that an audit finds';
  if (flags.prefix !== undefined && streams.length !== 1)
    return '--prefix applies to exactly one stream: name that stream, and adopt others separately';
  if (flags.wait !== undefined && flags.all)
    return '--wait cannot be used with --all: name the streams to wait for';
  if (flags.force && flags.all) return '--force cannot be used with --all: name each stream to adopt';
  if (flags.as === 'deleted') return undefined;
  const flag = flags.force
    ? '--force'
    : flags.gracePeriod !== undefined
      ? '--grace-period'
      : flags.minimumAge !== undefined
        ? '--minimum-age'
        : undefined;
  return flag === undefined
    ? undefined
    : `${flag} has no effect without --as deleted: add that, or omit ${flag}`;
}

async function run(
  io: CliIo,
  flags: AdoptFlags,
  client: SextonClient,
  streams: readonly string[],
): Promise<number> {
  warnOfJoinedLabels(io, flags.label);
  const adoption = new Adoption(io, flags, client);
  try {
    await adoptStreams(adoption, streams, flags, client);
  } finally {
    // Also print what was adopted before a failure or an interrupt.
    adoption.flush();
  }
  return adoption.end();
}

async function adoptStreams(
  adoption: Adoption,
  streams: readonly string[],
  flags: AdoptFlags,
  client: SextonClient,
): Promise<void> {
  if (!flags.all) {
    for (const stream of streams) await adoption.adopt({ ...parseStreamName(stream), prefix: flags.prefix });
    return;
  }

  for await (const item of client.auditStorage(onlyGiven({ minimumAgeMs: flags.minimumAge }))) {
    if (item.kind === 'progress') adoption.progress(item);
    if (item.kind === 'finding' && isCandidate(item, flags)) {
      if (item.adoptable) await adoption.adopt(item);
      else adoption.skip(item);
    }
    // Each adoption lists its own prefix and is therefore correct, but the audit may have missed some streams.
    if (item.kind === 'summary' && !item.complete)
      adoption.failed(
        new Error(
          `the audit is not complete: ${item.incompleteReason}. There may be more streams. Correct the cause, and repeat the command`,
        ),
      );
  }
}

function isCandidate({ finding }: AuditFinding, { as }: AdoptFlags): boolean {
  if (as === 'active') return finding === 'UNKNOWN_STREAM';
  return finding === 'RESIDUE' || finding === 'PURGED_PREFIX' || finding === 'UNFINISHED_UPLOAD';
}

/** Every other error would also affect the next stream. If the bucket cannot be read at all, the audit ends too. */
function concernsOneStream({ advice, reason }: SextonError): boolean {
  return advice === 'never' || reason === 'STORAGE_NOT_READY';
}

class Adoption {
  readonly #io: CliIo;
  readonly #flags: AdoptFlags;
  readonly #client: SextonClient;
  readonly #rows: RowBuffer;
  readonly #line: AuditProgressLine;
  #count = 0;
  #skippedCount = 0;
  #lastSkippedPrefix: string | undefined;
  #status: number = EXIT_STATUS.OK;

  constructor(io: CliIo, flags: AdoptFlags, client: SextonClient) {
    this.#io = io;
    this.#flags = flags;
    this.#client = client;
    const table = new TableWriter(adoptionColumns(flags.as), tableLook(io));
    const line = new AuditProgressLine(io, client, '');
    this.#line = line;
    this.#rows = new RowBuffer(table, (text) => {
      line.clear();
      io.stdout(text);
    });
  }

  /** Reports a refused stream and continues with the others. */
  async adopt(target: {
    readonly tenant: string;
    readonly name: string;
    readonly prefix?: string | undefined;
  }): Promise<void> {
    const { as, gracePeriod, minimumAge, force, label, wait, yes, validateOnly, output } = this.#flags;
    const input: AdoptStreamInput = {
      tenant: target.tenant,
      name: target.name,

      as: as === 'active' ? 'ACTIVE' : 'DELETED',
      labels: label,
      ...onlyGiven({ prefix: target.prefix, gracePeriodMs: gracePeriod, minimumAgeMs: minimumAge }),
      force,
      execute: yes && !validateOnly,
    };
    try {
      const answer = await whenPrefixIsFree(this.#io, wait, () => this.#client.adoptStream(input));
      this.#count++;
      if (output === 'json') {
        this.#line.clear();
        this.#io.stdout(jsonLine(answer));
      } else this.#rows.add(adoptionRow(answer, as));
      this.#rows.flushIfDue();
      await this.#io.drained();
    } catch (error) {
      if (!(error instanceof SextonError) || !concernsOneStream(error) || this.#io.interrupt.aborted)
        throw error;
      this.failed(error, qualifiedName(target));
    }
  }

  skip(finding: AuditFinding): void {
    // The old and the young data of a prefix have a finding each.
    if (finding.prefix === this.#lastSkippedPrefix) return;
    this.#lastSkippedPrefix = finding.prefix;
    // The age limit protects uploads in progress from a purge; it does not apply to a live stream.
    const isTooYoung = this.#flags.as === 'deleted' && finding.tooYoung;
    const age = formatDuration(this.#flags.minimumAge ?? DAY_MS);
    const young = isTooYoung
      ? `its data is younger than --minimum-age (${age}), so a node may still write to it. Repeat this later`
      : '';
    const why = [young, finding.note].filter((part) => part !== '').join('; ');
    this.#skippedCount++;
    // The rows stay in their buffer, so that they line up with the next ones.
    this.#line.clear();
    this.#io.stderr(`skipped ${printable(finding.prefix)}: ${printable(why)}\n`);
  }

  progress(progress: AuditProgress): void {
    this.#rows.flushIfDue();
    this.#line.show(progress);
  }

  flush(): void {
    this.#rows.flush();
    this.#line.clear();
  }

  failed(error: Error, stream?: string): void {
    this.flush();
    if (stream !== undefined) this.#io.stderr(`${printable(stream)}: `);
    const status = reportError(this.#io, error, this.#flags.output);
    if (this.#status === EXIT_STATUS.OK) this.#status = status;
  }

  end(): number {
    this.flush();
    if (!this.#flags.yes || this.#flags.validateOnly) {
      const streams = this.#count === 1 ? '1 stream' : `${this.#count} streams`;
      const offer =
        this.#count === 0
          ? 'No stream can be adopted'
          : `Use --yes${this.#flags.validateOnly ? ' without --dry-run' : ''} to adopt ${streams}`;
      this.#io.stderr(`Nothing was changed. ${offer} as ${this.#flags.as}.\n`);
    } else if (this.#skippedCount > 0) {
      this.#io.stderr(
        `${this.#count} adopted, ${this.#skippedCount} skipped. During a recovery, the writers of a skipped stream wait until you adopt it by name.\n`,
      );
    }
    return this.#status;
  }
}
