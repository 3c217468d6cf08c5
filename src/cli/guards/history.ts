/** `sexton stream history` and `sexton policy history`: who has decided what, and when. */
import type { Decision, DecisionKind, History, PolicyRules, StreamSelector } from '../../client/index.js';
import { exactDuration } from '../../shared/time-units.js';
import { CLIENT_FLAGS_WITH_CSV, clientHelp, withClient } from '../client-command.js';
import { localCommand } from '../command.js';
import type { FlagValues } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { incarnationFlag, selectedStream } from '../streams/selection.js';
import { type CsvColumns, printCsvPages } from '../terminal/csv.js';
import { counted, time } from '../terminal/format.js';
import { jsonLine, type ListFormat, printPages } from '../terminal/print.js';

const STREAM_HELP = `
A history lasts as long as the stream or its receipt. JSON has one line for each incarnation.

Examples:
  sexton stream history web
  sexton stream history acme/web -o csv`;

export const streamHistoryCommand = localCommand({
  name: 'history <stream>',
  description: 'show who deleted, undeleted, held, released, paused or approved a stream, oldest first',
  effect: 'reads',
  flags: [...CLIENT_FLAGS_WITH_CSV, incarnationFlag('all')],
  help: clientHelp(STREAM_HELP),
  run: (io, flags, name: string) => show(io, flags, selectedStream(name, flags)),
});

export const policyHistoryCommand = localCommand({
  name: 'history',
  description: 'show who changed the policy, or paused and resumed all purges, oldest first',
  effect: 'reads',
  flags: CLIENT_FLAGS_WITH_CSV,
  help: clientHelp('\nExample:\n  sexton policy history -o csv'),
  run: (io, flags) => show(io, flags, 'cluster'),
});

type Row = Decision & Omit<History, 'decisions'>;

function show(
  io: CliIo,
  flags: FlagValues<typeof CLIENT_FLAGS_WITH_CSV>,
  target: StreamSelector | 'cluster',
): Promise<number> {
  const { output } = flags;
  return withClient(io, { ...flags, output: output === 'csv' ? 'table' : output }, async (client) => {
    const histories = client.guards.listHistory(target);
    if (output === 'json') {
      for await (const history of histories) {
        io.stdout(jsonLine(history));
        await io.drained();
      }
      return;
    }
    const notes = new Set<string>();
    async function* rows(): AsyncGenerator<readonly Row[]> {
      for await (const { decisions, ...history } of histories) {
        for (const note of notesOf(history)) notes.add(note);
        yield decisions.map((decision) => ({ ...decision, ...history }));
      }
    }
    if (output === 'csv')
      await printCsvPages(io, target === 'cluster' ? POLICY_CSV : streamCsv(target), rows());
    else
      await printPages(io, output, inTablePages(rows()), target === 'cluster' ? POLICY_TABLE : STREAM_TABLE);
    for (const note of notes) io.stderr(`note: ${note}\n`);
  });
}

/** The columns of a table line up within a page. */
const TABLE_PAGE_ROWS = 1_000;

async function* inTablePages(histories: AsyncIterable<readonly Row[]>): AsyncGenerator<readonly Row[]> {
  const page: Row[] = [];
  for await (const rows of histories) if (page.push(...rows) >= TABLE_PAGE_ROWS) yield page.splice(0);
  yield page;
}

/** What the history does not show. */
function notesOf({ incarnation, droppedCount, beginTimeMs }: Omit<History, 'decisions'>): string[] {
  const history = incarnation === undefined ? 'the history' : `the history of incarnation ${incarnation}`;
  const notes = [
    beginTimeMs !== undefined && `${history} is complete since ${time(beginTimeMs)}`,
    droppedCount > 0 &&
      `${history} is full, and has dropped ${counted(droppedCount, 'decision')}: each time the oldest of whoever had the most`,
  ];
  return notes.filter((note) => note !== false);
}

const KIND_TEXT: Readonly<Record<DecisionKind, string>> = {
  DELETE: 'deleted',
  UNDELETE: 'undeleted',
  HOLD: 'held',
  RELEASE: 'released',
  PAUSE: 'paused',
  RESUME: 'resumed',
  APPROVE: 'approved',
  END_GRACE_PERIOD: 'ended the grace period',
  DISCARD_NEW_WRITES: 'discarded new writes',
  SET_POLICY: 'set the policy',
  REMOVE_POLICY: 'removed the policy',
  ADMIT_WRITERS: 'admitted the writers',
  FINISH_RECOVERY: 'finished the recovery',
  UNKNOWN: 'unknown to this version',
};

const STREAM_TABLE: ListFormat<Row> = {
  columns: [
    { title: 'TIME' },
    { title: 'INCARNATION', align: 'right' },
    { title: 'DECISION' },
    { title: 'BY' },
    { title: 'FOR' },
    { title: 'REASON' },
  ],
  row: ({ decideTimeMs, incarnation, kind, decidedBy, note, reason }) => [
    time(decideTimeMs),
    String(incarnation),
    KIND_TEXT[kind],
    decidedBy || '-',
    note || '-',
    reasonText(kind, reason),
  ],
};

const POLICY_TABLE: ListFormat<Row> = {
  columns: [{ title: 'TIME' }, { title: 'DECISION' }, { title: 'BY' }, { title: 'RULES OR REASON' }],
  row: ({ decideTimeMs, kind, decidedBy, reason, policy }) => [
    time(decideTimeMs),
    KIND_TEXT[kind] + (kind === 'PAUSE' || kind === 'RESUME' ? ' all purges' : ''),
    decidedBy || '-',
    policy === undefined ? reasonText(kind, reason) : rulesText(policy),
  ],
};

/** A resume has the reason of the pause that it has ended. A stream may have another pause, which stays. */
function reasonText(kind: DecisionKind, reason: string): string {
  if (reason === '') return '-';
  return kind === 'RESUME' ? `ended only this pause: ${reason}` : reason;
}

function rulesText({
  defaultGracePeriodMs,
  minGracePeriodMs,
  purgesPerHourMax,
  receiptRetentionMs,
  throwawayPrefixes = [],
}: PolicyRules): string {
  const period = (periodMs: number | undefined): string =>
    periodMs === undefined ? 'off' : exactDuration(periodMs);
  const throwaway = throwawayPrefixes.length === 0 ? '' : `, throwaway ${throwawayPrefixes.join(' ')}`;
  return `grace ${period(defaultGracePeriodMs)}, minimum ${period(minGracePeriodMs)}, budget ${purgesPerHourMax ?? 'off'}, receipts ${period(receiptRetentionMs)}${throwaway}`;
}

/** By column title. Add new columns at the end of each file. */
const DECISION_CSV: CsvColumns<Row> = {
  revision: ({ revision }) => revision,
  decide_time: ({ decideTimeMs }) => new Date(decideTimeMs),
  kind: ({ kind }) => kind,
  decided_by: ({ decidedBy }) => decidedBy,
  reason: ({ reason }) => reason,
  dropped_count: ({ droppedCount }) => droppedCount,
  begin_time: ({ beginTimeMs }) => (beginTimeMs === undefined ? undefined : new Date(beginTimeMs)),
};

function streamCsv({ tenant, name }: StreamSelector): CsvColumns<Row> {
  return {
    tenant: () => tenant,
    name: () => name,
    incarnation: ({ incarnation }) => incarnation,
    ...DECISION_CSV,
    note: ({ note }) => note,
  };
}

const POLICY_CSV: CsvColumns<Row> = {
  ...DECISION_CSV,
  default_grace_period_ms: ({ policy }) => policy?.defaultGracePeriodMs,
  min_grace_period_ms: ({ policy }) => policy?.minGracePeriodMs,
  purges_per_hour_max: ({ policy }) => policy?.purgesPerHourMax,
  receipt_retention_ms: ({ policy }) => policy?.receiptRetentionMs,
  throwaway_prefixes: ({ policy }) => policy?.throwawayPrefixes.join(' '),
};
