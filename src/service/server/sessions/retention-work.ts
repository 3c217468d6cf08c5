/** ListRetentionWork. The leader answers from its memory. */
import { isInScope } from '../../catalog/sessions/scope.js';
import type { NodeApi } from '../../node/api/node-api.js';
import { asIncarnation } from '../../../shared/ids.js';
import { Violations } from '../convert/violations.js';
import type { HandlersOf } from '../grpc/handlers.js';

const INCARNATIONS_MAX = 1_000;

export function retentionWorkHandlers({
  cluster,
  sessions,
}: Pick<NodeApi, 'cluster' | 'sessions'>): HandlersOf<'ListRetentionWork'> {
  return {
    ListRetentionWork: async ({ incarnations, changedAfter }, call) => {
      const violations = new Violations();
      if (incarnations.length > INCARNATIONS_MAX)
        violations.add('incarnations', `must have at most ${INCARNATIONS_MAX} entries`);
      else if (incarnations.some((incarnation) => !Number.isSafeInteger(incarnation) || incarnation < 1))
        violations.add('incarnations', 'each must be a positive number below 2^53');
      violations.throwIfAny();
      if (sessions.asLeader() === undefined) return undefined;
      // A deposed leader does not know the latest hold.
      await cluster.linearizableRead(call);
      const retentions = sessions.asLeader()?.retentions;
      if (retentions === undefined) return undefined;
      const { streams, isComplete, revision } =
        incarnations.length > 0
          ? retentions.of(incarnations.map(asIncarnation))
          : retentions.changedAfter(changedAfter);
      return {
        streams: streams
          .filter(({ stream }) => isInScope(call.principal.streams, stream))
          .map(({ stream: { tenant, name, incarnation, prefix, hold }, isPending }) => ({
            tenant,
            name,
            incarnation,
            prefix,
            held: hold !== undefined,
            pending: isPending,
          })),
        complete: isComplete,
        revision,
      };
    },
  };
}
