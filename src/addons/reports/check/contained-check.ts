/** Runs the check of one stream within the budget. A bug or a failure of the parser ends this check, and nothing else. */
import { errorText } from '../../../shared/error-text.js';
import { SextonError } from '../../../shared/errors.js';
import { FatalError } from '../../../shared/fatal.js';
import type { CheckBudget } from './budget.js';
import { checkRetention, checkStream, emptyResult } from './check-stream.js';
import type { CheckMemo, StreamCheck } from './findings.js';
import type { CheckDeps } from './options.js';
import { Reasons } from './report.js';
import type { CheckedStream } from './targets.js';

export interface ContainedDeps extends CheckDeps {
  readonly budget: CheckBudget;
  /** A person waits for the result. */
  readonly isUrgent: boolean;
  /** Runs {@link checkRetention} instead. */
  readonly retentionOnly?: boolean;
  /** The caller has asked for this stream by name. */
  readonly isNamed?: boolean;
}

/** Like {@link checkStream}. It also throws FatalError, if the node's own storage fails. */
export async function containedCheck(
  deps: ContainedDeps,
  stream: CheckedStream,
  previous: CheckMemo | undefined,
): Promise<StreamCheck> {
  const { budget, signal, isUrgent, onHiddenFiles } = deps;
  try {
    return await budget.withShare(signal, isUrgent, (share) => {
      if (deps.retentionOnly === true) return checkRetention({ ...deps, share }, stream, deps.isNamed);
      const lending: Pick<CheckDeps, 'onHiddenFiles'> = onHiddenFiles
        ? { onHiddenFiles: (kind, files) => share.aside(() => onHiddenFiles(kind, files)) }
        : {};
      return checkStream({ ...deps, ...lending, share }, stream, previous);
    });
  } catch (error) {
    if (signal.aborted || error instanceof SextonError || error instanceof FatalError) throw error;
    const reasons = new Reasons();
    reasons.add(`the check failed: ${errorText(error)}`);
    return { ...emptyResult(stream, reasons), ...(previous && { memo: previous }) };
  }
}
