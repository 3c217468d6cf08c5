/** `sexton doctor --test-webhook`. Every member posts, because any of them may lead, and each has its own setting and network. */
import type { Alarm, SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { SECOND_MS } from '../../shared/time-units.js';
import type { ReportStep } from '../terminal/steps.js';
import type { DeploymentLook } from './deployment.js';
import { type Finding, ok, warning } from './finding.js';

/** A member waits 10 s for the receiver. */
const CALL_MS_MAX = 15 * SECOND_MS;
const TEST_AGAIN = 'sexton doctor --test-webhook';

/** The returned look lacks the alarms about earlier messages of the tested members, because the tests are newer. */
export async function testWebhooks(
  client: Pick<SextonClient, 'testWebhook'>,
  look: DeploymentLook,
  report: ReportStep,
): Promise<{ readonly look: DeploymentLook; readonly tests: readonly Finding[] }> {
  report({ name: 'testing the webhook', limitMs: CALL_MS_MAX });
  // Two endpoints may lead to one member. A node that does not answer has its own finding.
  const endpoints = new Map<number, string>();
  for (const { endpoint, status } of look.nodes)
    if (!(status instanceof Error)) endpoints.set(status.memberId, endpoint);
  const tests = await Promise.all(
    Array.from(endpoints, ([id, endpoint]) => testMember(client, `member ${id}`, endpoint)),
  );
  const current = <Status extends { readonly alarms: readonly Alarm[] }>(status: Status): Status => ({
    ...status,
    alarms: status.alarms.filter(
      ({ kind, memberId }) => kind !== 'WEBHOOK_FAILED' || !endpoints.has(memberId),
    ),
  });
  const nodes = look.nodes.map((node) =>
    node.status instanceof Error ? node : { ...node, status: current(node.status) },
  );
  const leader = look.leader instanceof Error ? look.leader : current(look.leader);
  return { look: { ...look, nodes, leader }, tests };
}

async function testMember(
  client: Pick<SextonClient, 'testWebhook'>,
  member: string,
  endpoint: string,
): Promise<Finding> {
  try {
    const { configured, failure } = await client.testWebhook(endpoint, { timeoutMs: CALL_MS_MAX });
    if (!configured)
      return warning(
        `${member} has no webhook`,
        'set SEXTON_ALARM_WEBHOOK and SEXTON_NOTICE_WEBHOOK on every member, and restart each',
        TEST_AGAIN,
      );
    return failure === ''
      ? ok(
          `the webhook has accepted a test message from ${member}; look for it in your chat, because some receivers accept it and show nothing`,
        )
      : warning(
          `the test message of ${member} has failed: ${failure}`,
          `check the URL of that webhook, and the network from ${member} to the receiver`,
          TEST_AGAIN,
        );
  } catch (error) {
    if (!(error instanceof SextonError) || error.reason === 'CANCELLED') throw error;
    return warning(
      `${member} could not be asked for a test message: ${error.message}`,
      'the test needs an operator without limits, and a member of version 3.0.0 or later',
      TEST_AGAIN,
    );
  }
}
