/** What an operator should know about the Parseable beside the cluster. These are notices, because each may be a choice. */
import type { Session, SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { holderOf } from '../../shared/vocabulary/session-holders.js';
import { DOCTOR } from '../error-advice.js';
import { type Finding, notice, ok } from './finding.js';

const NAMED_MAX = 5;

export async function examineParseable(
  client: SextonClient,
  sessions: readonly Session[],
  signal: AbortSignal,
): Promise<Finding[]> {
  const nodes = sessions.filter((session) => session.state === 'OPEN' && holderOf(session) === 'helper');
  return nodes.length === 0
    ? []
    : [...(await examineVersions(nodes)), ...(await examineStatistics(client, signal))];
}

async function examineVersions(nodes: readonly Session[]): Promise<Finding[]> {
  const { versionWarning } = await import('../../addons/parseable/node-answers.js');
  const versions = new Set(nodes.flatMap(({ nodeVersion }) => nodeVersion ?? []));
  return [...versions].flatMap((version) => {
    const warning = versionWarning(version);
    if (warning === '') return [];
    const ids = nodes.flatMap(({ nodeId, nodeVersion }) => (nodeVersion === version ? nodeId : []));
    const more = ids.length > NAMED_MAX ? ` and ${ids.length - NAMED_MAX} more` : '';
    return notice(
      `${warning}, which runs on ${ids.slice(0, NAMED_MAX).join(', ')}${more}`,
      'read docs/parseable/known-limits.md#supported-versions, and check the result of your first purges',
      'sexton audit',
    );
  });
}

async function examineStatistics(client: SextonClient, signal: AbortSignal): Promise<Finding[]> {
  const { readFieldStatistics, retentionCommand, statisticsNodes, statisticsText } =
    await import('../../addons/parseable/field-statistics.js');
  try {
    const statistics = await readFieldStatistics(client, '', signal);
    if (!statistics.exists) return [];
    if (!statistics.outlastsGrace)
      return [ok("the retention of Parseable's stream pstats fits the grace period")];
    if (statistics.retentionDays === undefined && !(await hasDeletedStream(client, signal)))
      return [ok("the helper gives Parseable's stream pstats a retention at the first delete")];
    return [
      notice(
        statisticsText(statistics),
        'give pstats a retention that is no longer than the grace period, as a Parseable admin',
        retentionCommand(await statisticsNodes(client, signal), statistics.fittingDays),
      ),
    ];
  } catch (error) {
    if (!(error instanceof SextonError) || error.reason === 'CANCELLED') throw error;
    const message = `the retention of Parseable's stream pstats was not checked: ${error.message}`;
    return [notice(message, 'remove the cause, and repeat the check', DOCTOR)];
  }
}

async function hasDeletedStream(client: SextonClient, signal: AbortSignal): Promise<boolean> {
  const streams = client.listStreams({ states: ['DELETED', 'PURGING', 'PURGED'], pageSize: 1 }, { signal });
  for await (const _ of streams) return true;
  return (await client.guards.listReceiptsPage({ pageSize: 1 }, { signal })).receipts.length > 0;
}
