/** What `sexton doctor` reports. */
import type { NextCommand } from '../error-advice.js';

/** An error stops writes, reads or purges now. A warning will, or hides one. */
export type Severity = 'error' | 'warning' | 'ok';

interface Problem {
  readonly severity: 'error' | 'warning';
  readonly message: string;
  /** What to do, in words. */
  readonly advice: string;
  /** Repairs the problem, shows more about it, or checks the repair. */
  readonly next: NextCommand;
}

export type Finding = Problem | { readonly severity: 'ok'; readonly message: string };

export function error(message: string, advice: string, next: NextCommand): Finding {
  return { severity: 'error', message, advice, next };
}

export function warning(message: string, advice: string, next: NextCommand): Finding {
  return { severity: 'warning', message, advice, next };
}

export function ok(message: string): Finding {
  return { severity: 'ok', message };
}

const ORDER: readonly Severity[] = ['error', 'warning', 'ok'];

/** Keeps the order of findings with the same severity: the checks are listed by importance. */
export function worstFirst(findings: readonly Finding[]): readonly Finding[] {
  return findings.toSorted((a, b) => ORDER.indexOf(a.severity) - ORDER.indexOf(b.severity));
}
