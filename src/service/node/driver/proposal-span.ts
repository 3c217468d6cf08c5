/**
 * The span of one proposal: from its submission on this node until the entry is applied here. On the leader its events show
 * where the time went. The appends of the members are spans below it (`entry-traces.ts`).
 */
import type { Command, CommandResult } from '../../catalog/types.js';
import type { LogIndex } from '../../../shared/ids.js';
import { failureName, type Span } from '../../../shared/tracing.js';

export function proposalSpan(parent: Span, command: Command): Span {
  return parent.child('sexton.propose', { attributes: { 'sexton.command': command.kind } });
}

/** Ends the span with the outcome. A refusal by the catalog is an answer, not an error. */
export function endWithOutcome<Outcome extends { readonly result: CommandResult; readonly index: LogIndex }>(
  span: Span,
  outcome: Promise<Outcome>,
): Promise<Outcome> {
  return outcome.then(
    (applied) => {
      const { result, index } = applied;
      span.set({
        'sexton.raft.index': index,
        ...(result.ok ? {} : { 'sexton.refusal': result.refusal.reason }),
      });
      span.end();
      return applied;
    },
    (error: unknown) => {
      span.end(failureName(error));
      throw error;
    },
  );
}
