/** Runs the check of one stream within the budget. A bug or a failure of the parser ends this check, and nothing else. */
import type { StreamRecord } from '../catalog/types.js';
import { errorText } from '../shared/error-text.js';
import { SextonError } from '../shared/errors.js';
import { FatalError } from '../shared/fatal.js';
import type { CheckBudget } from './budget.js';
import { checkStream } from './check-stream.js';
import type { CheckMemo, StreamCheck } from './findings.js';
import type { CheckDeps } from './options.js';

export interface ContainedDeps extends CheckDeps {
  readonly budget: CheckBudget;
  /** A person waits for the result. */
  readonly isUrgent: boolean;
}

/** Like {@link checkStream}. It also throws FatalError, if the node's own storage fails. */
export async function containedCheck(
  deps: ContainedDeps,
  stream: StreamRecord,
  previous: CheckMemo | undefined,
): Promise<StreamCheck> {
  const { budget, signal, isUrgent, onHiddenFiles } = deps;
  try {
    return await budget.withShare(signal, isUrgent, (share) => {
      const lending: Pick<CheckDeps, 'onHiddenFiles'> = onHiddenFiles
        ? { onHiddenFiles: (kind, files) => share.aside(() => onHiddenFiles(kind, files)) }
        : {};
      return checkStream({ ...deps, ...lending, share }, stream, previous);
    });
  } catch (error) {
    if (signal.aborted || error instanceof SextonError || error instanceof FatalError) throw error;
    const { tenant, name, incarnation, prefix } = stream;
    const failure = `the check failed: ${errorText(error)}`;
    return {
      tenant,
      name,
      incarnation,
      prefix,
      scope: 'USAGE_ONLY',
      findings: [],
      usage: undefined,
      leftOut: { youngFiles: 0, days: 0 },
      complete: false,
      incompleteReasons: [failure],
      failure,
      manifestsRead: 0,
      memo: previous ?? { incarnation, days: {} },
    };
  }
}
