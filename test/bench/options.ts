/** The command line of `npm run bench`. Pure. */
import { parseArgs } from 'node:util';

export type Action =
  | { readonly kind: 'help' }
  | { readonly kind: 'list' }
  /** In the order in which they are listed. */
  | { readonly kind: 'measure'; readonly names: readonly string[] };

/** How an ingest node learns which streams it may write: see proto/INGEST_CLIENT.md. */
export type IngestForm = 'watch' | 'simple';

export interface BenchOptions {
  readonly action: Action;
  /** Undefined: each benchmark has its own default. */
  readonly rounds: number | undefined;
  readonly seconds: number;
  readonly scale: number;
  readonly json: string | undefined;
  readonly etcd: string | undefined;
  readonly against: string | undefined;
  /** Undefined: each scene has its own default. */
  readonly nodes: number | undefined;
  readonly form: IngestForm;
}

export const DEFAULT_SECONDS = 5;

export const USAGE = `Usage: npm run bench -- NAME... [options]         measure, and print a table for each name
       npm run bench -- all [options]             everything that needs no other program than etcd and Go
       npm run bench -- --list                    show all names

Options:
  --rounds N        how often each side is measured, in turns (1 to 1,000; default: see --list)
  --seconds N       how long one measurement under load takes (0.5 to 3,600; default ${DEFAULT_SECONDS})
  --scale X         multiplies the numbers of streams and objects (0.001 to 100; default 1)
  --json FILE       write all figures of all rounds to FILE
  --etcd PATH       the etcd program to compare with (default: 'etcd' on PATH)
  --against COMMIT  the commit that 'regression' compares with (default: the last release);
                    'write-N', 'read-N', 'fleet-*', 'leader-*', 'ageing', 'gateway*', 'purge-distant', 'purge-large', 'sessions*',
                    'history', 'hold-N', 'write-with-backups' and 'backup-traffic' measure it too
  --nodes N         the ingest nodes of 'sessions*' (1 to 100,000; default: see --list, times --scale)
  --form FORM       their form: watch or simple (default watch)
  --help            show this text`;

/** Throws an Error that names what is wrong and what is possible. */
export function parseOptions(args: readonly string[], names: readonly string[]): BenchOptions {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      help: { type: 'boolean', short: 'h', default: false },
      list: { type: 'boolean', default: false },
      rounds: { type: 'string' },
      seconds: { type: 'string' },
      scale: { type: 'string' },
      json: { type: 'string' },
      etcd: { type: 'string' },
      against: { type: 'string' },
      nodes: { type: 'string' },
      form: { type: 'string' },
    },
  });
  const action = values.help
    ? ({ kind: 'help' } as const)
    : values.list
      ? ({ kind: 'list' } as const)
      : named(positionals, names);
  return {
    action,
    rounds: values.rounds === undefined ? undefined : wholeNumber('--rounds', values.rounds, 1, 1_000),
    seconds: number('--seconds', values.seconds ?? String(DEFAULT_SECONDS), 0.5, 3_600),
    scale: number('--scale', values.scale ?? '1', 0.001, 100),
    json: file('--json', values.json),
    etcd: file('--etcd', values.etcd),
    against: values.against,
    nodes: values.nodes === undefined ? undefined : wholeNumber('--nodes', values.nodes, 1, 100_000),
    form: form(values.form ?? 'watch'),
  };
}

function named(given: readonly string[], names: readonly string[]): Action {
  if (given.length === 0) throw new Error("name a benchmark, or 'all'");
  const wrong = given.find((name) => name !== 'all' && !names.includes(name));
  if (wrong !== undefined)
    throw new Error(`there is no benchmark '${wrong}'; there are ${names.join(', ')}, or 'all'`);
  return {
    kind: 'measure',
    names: given.includes('all') ? ['all'] : names.filter((name) => given.includes(name)),
  };
}

function number(flag: string, text: string, min: number, max: number): number {
  const value = Number(text);
  if (/^\d+(\.\d+)?$/.test(text) && value >= min && value <= max) return value;
  throw new Error(`${flag}: '${text}' is not a number from ${min} to ${max}`);
}

function wholeNumber(flag: string, text: string, min: number, max: number): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= min && value <= max) return value;
  throw new Error(`${flag}: '${text}' is not a whole number from ${min} to ${max}`);
}

function form(text: string): IngestForm {
  if (text === 'watch' || text === 'simple') return text;
  throw new Error(`--form: '${text}' is not watch or simple`);
}

function file(flag: string, text: string | undefined): string | undefined {
  if (text === '') throw new Error(`${flag} needs the name of a file`);
  return text;
}
