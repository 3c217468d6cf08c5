/** The default of `--endpoints` is a guess at three local nodes. A smaller cluster is not unwell because it lacks some of them. */
import type { Command } from 'commander';
import type { SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';

/** A local node answers at once or not at all. */
const CALL_MS_MAX = 2_000;

/** The endpoints that must answer: all that the caller has named. Silent defaults are left out if every member has answered. */
export async function expectedEndpoints(
  client: Pick<SextonClient, 'endpoints' | 'nodeStatus'>,
  command: Command,
  timeoutMs: number,
): Promise<readonly string[]> {
  if (command.getOptionValueSource('endpoints') !== 'default') return client.endpoints;
  const call = { timeoutMs: Math.min(timeoutMs, CALL_MS_MAX) };
  const silent = new Set<string>();
  const answers = await Promise.all(
    client.endpoints.map(async (endpoint) => {
      try {
        return [await client.nodeStatus(endpoint, call)];
      } catch (error) {
        if (!(error instanceof SextonError) || error.reason === 'CANCELLED') throw error;
        if (error.reason === 'UNREACHABLE') silent.add(endpoint);
        return [];
      }
    }),
  );
  const nodes = answers.flat();
  const members = nodes.flatMap((node) => node.members);
  const isWhole =
    members.length > 0 && members.every(({ memberId }) => nodes.some((node) => node.memberId === memberId));
  return client.endpoints.filter((endpoint) => !isWhole || !silent.has(endpoint));
}
