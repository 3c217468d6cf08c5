/** What `sexton doctor` reports. */
import type { NextCommand } from '../error-advice.js';
import type { SextonError } from '../../shared/errors.js';

/**
 * An error stops writes, reads or all purges now, or is a critical alarm. A warning can lead to an error, or hides one. A notice is a
 * risk that may be a choice, or a check that is not open to this caller. It does not change the exit status.
 */
export type Severity = 'error' | 'warning' | 'notice' | 'ok';

interface Problem {
  readonly severity: Exclude<Severity, 'ok'>;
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

export function notice(message: string, advice: string, next: NextCommand): Finding {
  return { severity: 'notice', message, advice, next };
}

/** A check that this cluster or this caller does not have is a notice. A request that has failed may hide a problem. */
export function notChecked(
  { reason }: SextonError,
  message: string,
  advice: string,
  next: NextCommand,
): Finding {
  const isRefused = ['UNIMPLEMENTED', 'FEATURE_NOT_ENABLED', 'PERMISSION_DENIED'].includes(reason);
  return (isRefused ? notice : warning)(message, advice, next);
}

export function ok(message: string): Finding {
  return { severity: 'ok', message };
}

const ORDER: readonly Severity[] = ['error', 'warning', 'notice', 'ok'];

/** Keeps the order of findings with the same severity: they are listed by importance. */
export function worstFirst(findings: readonly Finding[]): readonly Finding[] {
  return findings.toSorted((a, b) => ORDER.indexOf(a.severity) - ORDER.indexOf(b.severity));
}
