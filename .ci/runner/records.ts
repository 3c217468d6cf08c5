/** The committed results: the last pass of each step, and the failures. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';

export const RECORDS_FILE = '.ci/records.json';
export const LOGS = '.tmp/release';

export interface Cost {
  readonly elapsedS: number;
  readonly cpuS: number;
  /** The machine's load average over the last five minutes. */
  readonly load: number;
}

export interface Failure {
  readonly step: string;
  readonly seed: number | undefined;
  readonly commit: string;
  /** The fingerprint with which its latest repeat has passed. */
  passedWith?: string;
  /** Only this closes it. A repeat explains nothing: a seed does not determine the timing, and not every edit is a fix. */
  cause?: string;
}

export interface Records {
  /** By step. */
  readonly passes: Record<string, Cost & { readonly fingerprint: string }>;
  /** By {@link nameOf}. A closed failure stays, so that its seed runs again in every release. */
  readonly failures: Record<string, Failure>;
}

export const nameOf = (step: string, seed: number | undefined): string =>
  seed === undefined ? step : `${step}.${seed}`;

export const readRecords = (): Records => JSON.parse(readFileSync(RECORDS_FILE, 'utf8')) as Records;

/** Replaces the file in one step, so that a kill cannot tear it. Each record has one line, so that git can merge two runs. */
export function updateRecords(change: (records: Records) => void): void {
  const records = readRecords();
  change(records);
  const lines = (part: object): string =>
    Object.entries(part)
      .map(([name, record]) => `\n    "${name}": ${JSON.stringify(record)}`)
      .toSorted()
      .join(',');
  const text = `{\n  "passes": {${lines(records.passes)}\n  },\n  "failures": {${lines(records.failures)}\n  }\n}\n`;
  writeFileSync(`${LOGS}/records.json`, text, { flush: true });
  renameSync(`${LOGS}/records.json`, RECORDS_FILE);
}
