/** What a viewer with limits sees of the document that all viewers share. */
import type { StreamLimits } from '../../access/roles.js';
import { isInScope } from '../../catalog/sessions/scope.js';
import type { StreamName } from '../admission/principal-limits.js';
import { withVisibleAlarms } from '../grpc/limited-reads.js';
import type { StatusDocument } from './status-document.js';

export function limitedDocument(document: StatusDocument, limits: StreamLimits): StatusDocument {
  const own = <Row extends StreamName>(rows: readonly Row[]): readonly Row[] =>
    rows.filter((row) => isInScope(limits, row));
  const { leader, guards } = document;
  const next = leader?.purges.next ?? null;
  return {
    ...withVisibleAlarms(limits, document),
    isLimited: true,
    leader: leader && {
      ...leader,
      purges: {
        ...leader.purges,
        rows: own(leader.purges.rows),
        next: !next?.stream || isInScope(limits, next.stream) ? next : null,
      },
      // A row does not say whose session it is.
      sessions: { ...leader.sessions, rows: [] },
    },
    guards: guards && {
      ...guards,
      holds: own(guards.holds),
      unapproved: own(guards.unapproved),
      receipts: own(guards.receipts),
    },
  };
}
