/** `sexton audit`: lists the objects in the bucket that no stream owns. It does not change the bucket. */
import type { AuditFinding, AuditItem, AuditProgress, SextonClient } from '../../client/index.js';
import { invalidArgument, SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable } from '../../shared/text.js';
import { HOUR_MS } from '../../shared/time-units.js';
import { clientCommand, type ClientFlags, reportError } from '../client-command.js';
import { TEN_YEARS_MS } from '../flags/common.js';
import { durationFlag, flag, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { jsonLine, tableLook } from '../terminal/print.js';
import { RowBuffer } from '../terminal/row-buffer.js';
import { TableWriter } from '../terminal/table.js';
import { AuditProgressLine } from './progress.js';
import { FINDING_COLUMNS, findingRow, headerText, summaryText } from './render.js';
import { AuditState } from './state.js';

const AUDIT_FLAGS = [
  flag('--prefix <prefix>', 'only keys that start with this text', { default: '' }),
  durationFlag(
    '--minimum-age <duration>',
    'data younger than this may belong to an upload in progress',
    '24h',
    HOUR_MS,
    TEN_YEARS_MS,
  ),
  switchFlag('--include-usage', 'also count the objects of each stream; lists the whole bucket'),
  flag('--resume <file>', 'store the position in this file, and resume from it if the file exists'),
];
type AuditFlags = ClientFlags<typeof AUDIT_FLAGS>;

export const auditCommand = clientCommand({
  name: 'audit',
  description:
    'list objects in the bucket that no stream owns; changes nothing; exit status 1 if not complete',
  effect: 'reads',
  flags: AUDIT_FLAGS,
  help: `
Findings:
  PURGED_PREFIX       objects below the prefix of a purged stream
  RESIDUE             a folder with Parseable's files, but without a stream.json
  UNFINISHED_UPLOAD   a multipart upload that was never finished
  LATE_OBJECTS        a deleted stream has objects from after its delete; the last look decides whether they stop its purge
  UNKNOWN_STREAM      a stream that is not in the catalog, for example after a restore; 'sexton adopt --all' adds it
  GONE_NODE_METADATA  metadata of former Parseable nodes; keep it, because queries need it
  MISSING_METADATA    an ACTIVE Parseable stream without a stream.json; if it still has data, check it before you delete it
  FOREIGN             a folder without a known kind of log data, which is not counted
  USAGE               the size of a stream; it appears only with --include-usage, as do Parseable's own streams

The first three kinds are leftovers once they are older than --minimum-age, or at once below the prefix of a PURGED stream.
A folder that is still being written can therefore have two findings. Stop that writer, and adopt the folder when all its data is old enough.
The folder of a purged stream appears as FOREIGN once its receipt has expired, or is not among the newest 200,000. If nobody needs it,
adopt it by name with --prefix, --as deleted and --force.
Dot folders and objects at the root of the bucket are never reported, because no stream can own them.

Examples:
  sexton audit
  sexton audit -o json --resume audit.state >> findings.jsonl

A resumed audit repeats at most the findings since the last save. JSON output has one line for each finding.`,
  run,
});

async function run(io: CliIo, flags: AuditFlags, client: SextonClient): Promise<number> {
  const settings = { prefix: flags.prefix, minimumAgeMs: flags.minimumAge, includeUsage: flags.includeUsage };
  const state = flags.resume === undefined ? undefined : new AuditState(flags.resume, settings);
  const resumeToken = await state?.load();
  const printer = new Printer(io, flags, new AuditProgressLine(io, client, flags.prefix));
  let hasBegun = false;
  // Like other commands, the audit says nothing about endpoints that it tries in vain before one answers.
  const onDisconnect = (error: Error, endpoint: string): void => {
    if (hasBegun) printer.remark(`${endpoint}: ${error.message}; continuing with another node`);
  };
  if (resumeToken !== undefined) printer.remark(`resuming the audit from ${String(flags.resume)}`);
  let reached = '';
  let status: number = EXIT_STATUS.ERROR;
  try {
    for await (const item of client.auditStorage(
      { ...settings, resumeToken: resumeToken ?? '' },
      { onDisconnect },
    )) {
      hasBegun = true;
      if (item.kind !== 'progress') printer.json(item);
      if (item.kind === 'header') printer.text(headerText(item));
      if (item.kind === 'finding') printer.finding(item);
      if (item.kind === 'progress') {
        reached = item.resumeToken;
        if (printer.progress(item)) await state?.save(reached);
      }
      if (item.kind === 'summary') {
        printer.end();
        printer.text(summaryText(item));
        const problem = new Error(
          `the audit is not complete: ${item.incompleteReason}. Correct the cause, and repeat the audit`,
        );
        status = item.complete ? EXIT_STATUS.OK : reportError(io, problem, flags.output);
      }
      await io.drained();
    }
    return status;
  } catch (error) {
    if (resumeToken === undefined || !(error instanceof SextonError) || error.reason !== 'CLUSTER_REPLACED')
      throw error;
    const file = String(flags.resume);
    throw invalidArgument(
      '--resume',
      `${file} belongs to an audit of a cluster that was replaced; remove the file and start again`,
    );
  } finally {
    printer.end();
    // Save only a token up to which every finding has been printed.
    if (status === EXIT_STATUS.OK) await state?.remove();
    else await state?.save(reached);
  }
}

/** Prints findings as a table on stdout, and on a terminal a progress line below them. */
class Printer {
  readonly #io: CliIo;
  readonly #isTable: boolean;
  readonly #rows: RowBuffer;
  readonly #line: AuditProgressLine;

  constructor(io: CliIo, flags: AuditFlags, line: AuditProgressLine) {
    this.#io = io;
    this.#line = line;
    this.#isTable = flags.output === 'table';
    const table = new TableWriter(FINDING_COLUMNS, tableLook(io));
    this.#rows = new RowBuffer(table, (text) => {
      line.clear();
      io.stdout(text);
    });
  }

  json(item: AuditItem): void {
    if (this.#isTable) return;
    this.#line.clear();
    this.#io.stdout(jsonLine(item));
  }

  text(text: string): void {
    if (!this.#isTable) return;
    this.#line.clear();
    this.#io.stdout(text);
  }

  finding(finding: AuditFinding): void {
    if (this.#isTable) this.#rows.add(findingRow(finding));
  }

  /** Returns true when everything found so far has been printed. */
  progress(progress: AuditProgress): boolean {
    const isPrinted = this.#rows.flushIfDue();
    this.#line.show(progress);
    return isPrinted;
  }

  remark(text: string): void {
    this.#line.clear();
    this.#io.stderr(`${printable(text)}\n`);
  }

  end(): void {
    this.#rows.flush();
    this.#line.clear();
  }
}
