/** What `sexton doctor` reports. */

/** An error stops writes, reads or purges now. A warning will, or hides one. */
export type Severity = 'error' | 'warning' | 'ok';

export interface Finding {
  readonly severity: Severity;
  readonly message: string;
  /** What to do; undefined: the message says it, or nothing is wrong. */
  readonly next: string | undefined;
}

export const error = (message: string, next?: string): Finding => ({ severity: 'error', message, next });
export const warning = (message: string, next?: string): Finding => ({ severity: 'warning', message, next });
export const ok = (message: string): Finding => ({ severity: 'ok', message, next: undefined });

const ORDER: readonly Severity[] = ['error', 'warning', 'ok'];

/** Keeps the order of findings with the same severity: the checks are listed by importance. */
export function worstFirst(findings: readonly Finding[]): readonly Finding[] {
  return findings.toSorted((a, b) => ORDER.indexOf(a.severity) - ORDER.indexOf(b.severity));
}
