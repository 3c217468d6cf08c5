/** A client sends its only event shortly before the end of a grace period. No node uploads it, so only the gateway knows of it. */
import { EVENT_MARGIN_MS } from '../../../src/purge/evidence/rules.js';
import { delay } from '../../../src/shared/clock.js';
import { Violation } from '../violation.js';
import { insist, type OutageDeps } from './outage.js';
import { authorizationOf, EDITOR } from './parseable.js';

const NAME = 'late';
/** Covers the errors of the clocks, and the time that a node needs for the event. */
const SLACK_MS = 15_000;

export async function sendLateEvent(
  deps: Pick<
    OutageDeps,
    | 'plan'
    | 'parseable'
    | 'gateways'
    | 'admin'
    | 'oracle'
    | 'streams'
    | 'send'
    | 'clock'
    | 'random'
    | 'violated'
  >,
): Promise<void> {
  const { plan, parseable, gateways, admin, oracle, streams, send, clock, random, violated } = deps;
  const tenant = plan.hasTenants ? EDITOR.tenant : '';
  const stream = { tenant, name: NAME };
  const record = () => streams().find(({ name }) => name === NAME);
  const folder = parseable.folderOf(EDITOR, NAME);
  const prefix = `${folder}/`;
  await insist(clock, () => admin.resumePurges('cluster'));
  await insist(clock, () => admin.createStream({ ...stream, prefix }));
  // Metadata from around the delete would stop the purge by itself.
  parseable.create(folder);
  await delay(clock, SLACK_MS);
  oracle.permits(record()?.incarnation);
  await insist(clock, () => admin.deleteStream({ ...stream, gracePeriodMs: EVENT_MARGIN_MS + 2 * SLACK_MS }));
  await delay(clock, EVENT_MARGIN_MS + SLACK_MS);
  const gateway = random.pick(gateways);
  const headers = { authorization: authorizationOf(EDITOR), ...(tenant && { 'x-p-tenant': tenant }) };
  await send(gateway, { method: 'POST', name: NAME, below: '', headers });
  await delay(clock, 2 * SLACK_MS);
  if (gateway.acknowledged.has(NAME) && record()?.state !== 'DELETED')
    violated(new Violation('an acknowledged event needs a decision', `${prefix} is ${record()?.state}`));
}
