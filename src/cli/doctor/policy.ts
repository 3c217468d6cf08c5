/** Whether the cluster has a policy. Its absence is a choice, and does not change the exit status. */
import type { SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { type Finding, notChecked, notice, ok } from './finding.js';

export async function examinePolicy(client: SextonClient): Promise<Finding> {
  try {
    const { policy } = await client.guards.getPolicy();
    if (policy !== undefined && policy.throwawayPrefixes.length > 0)
      return ok(
        `a policy is set; throwaway streams, whose delete is final, begin with ${policy.throwawayPrefixes.join(' or ')}`,
      );
    if (policy !== undefined) return ok('a policy is set');
    return notice(
      "no policy is set, so one operator's token can purge every stream at once",
      'have an admin set one',
      'sexton policy set --default-grace-period 7d --min-grace-period 1d --max-purges-per-hour 20',
    );
  } catch (error) {
    if (!(error instanceof SextonError) || error.reason === 'CANCELLED') throw error;
    return notChecked(
      error,
      `the policy was not checked: ${error.message}`,
      'correct the cause, and then check the policy',
      'sexton policy get',
    );
  }
}
