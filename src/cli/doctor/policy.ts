/** Whether the cluster has a policy. Its absence is a choice, and does not change the exit status. */
import type { SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { type Finding, ok } from './finding.js';

export async function examinePolicy(client: SextonClient): Promise<Finding> {
  try {
    const { policy } = await client.guards.getPolicy();
    return ok(
      policy === undefined
        ? "no policy is set, so one operator's token can purge every stream at once; see 'sexton policy set --help'"
        : 'a policy is set',
    );
  } catch (error) {
    if (!(error instanceof SextonError) || error.reason === 'CANCELLED') throw error;
    // For example, the leader runs a version without policies.
    return ok(`the policy was not checked: ${error.message}`);
  }
}
