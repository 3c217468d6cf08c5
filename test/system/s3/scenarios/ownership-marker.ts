/**
 * P9: a second cluster with another id is refused the bucket, for purges and for audits. On an operator's word it
 * takes the bucket over, and then the first one is refused.
 */
import type { SextonClient } from '../../../../src/client/index.js';
import { EXIT_STATUS } from '../../../../src/shared/fatal.js';
import type { Scenario, Stage } from '../stage.js';

const OBJECTS = 40;
const FIRST = 'first-owner';
const SECOND = 'second-owner';

async function untilRefused(stage: Stage, client: SextonClient, owner: string): Promise<void> {
  const message = await stage.until(`purging stops over the marker of ${owner}`, async () => {
    const { summary } = await client.listPurgesPage();
    return summary.stopReason === 'FOREIGN_MARKER' && summary.stopMessage;
  });
  stage.must(message.includes(owner), `the refusal names the owner, ${owner}; it says: ${message}`);
}

async function run(stage: Stage): Promise<void> {
  // A backup that happens to have its stream would rightly block the recovery of the second cluster.
  const first = await stage.cluster({ clusterId: FIRST, members: 1, serveArguments: ['--backup-to=off'] });
  const mine = await first.client.createStream({ name: 'web' });
  await stage.fill(mine.prefix, OBJECTS);
  await first.client.deleteStream({ name: 'web', gracePeriodMs: 0 });
  await stage.untilPurged(first.client, 'web');
  const marker = await stage.bucket.get('.sexton/owner.json');
  stage.must(
    marker?.includes(FIRST) === true,
    `the bucket bears the name of its first cluster; it says: ${marker}`,
  );

  const env: NodeJS.ProcessEnv = { ...process.env };
  const second = await stage.cluster({ clusterId: SECOND, members: 1, env });
  const theirs = await second.client.createStream({ name: 'app' });
  const before = await stage.fill(theirs.prefix, OBJECTS);
  // The cluster is in its recovery from here on.
  await untilRefused(stage, second.client, FIRST);
  await second.client.deleteStream({ name: 'app', gracePeriodMs: 0 });
  const audit = await stage.program(['audit', `--endpoints=${second.cluster.endpoints.join()}`]);
  stage.must(
    audit.code === EXIT_STATUS.REFUSED && audit.stderr.includes(FIRST),
    `an audit by another cluster is refused; it ended with ${audit.code}: ${audit.stderr}`,
  );
  await stage.throughout(3_000, 'nothing of the refused cluster is purged', async () => {
    const { stream } = await second.client.getStream({ name: 'app' });
    return stream.state === 'DELETED';
  });
  await stage.mustHold(theirs.prefix, before, 'while its cluster is refused');
  stage.say(`${SECOND} was refused: purge and audit`);

  await second.cluster.stop();
  await first.cluster.stop();
  env['SEXTON_TAKE_OVER_BUCKET_FROM'] = FIRST;
  second.cluster.start();
  await stage.until('the new catalog owns the bucket, and waits for an operator', async () => {
    const { purges, objectStore } = await second.client.leaderStatus();
    return objectStore.ready && purges.stopReason === 'RESTORED';
  });
  await second.client.resumePurges('cluster');
  // The backups in the bucket are compared only once the catalog has recorded the takeover, which follows the marker.
  await stage.until('nothing speaks against the end of the recovery', async () => {
    const { objections } = await second.client.finishRecovery({ validateOnly: true });
    return objections.length === 0;
  });
  await stage.throughout(3_000, 'the resume alone purges nothing', async () => {
    const { stream } = await second.client.getStream({ name: 'app' });
    return stream.state === 'DELETED';
  });
  await stage.mustHold(theirs.prefix, before, 'until the recovery is finished');
  const { paused } = await second.client.finishRecovery();
  stage.must(
    paused.some(({ name }) => name === 'app'),
    'the delete during the recovery stays paused after its end',
  );
  await second.client.resumePurges({ name: 'app' });
  await stage.untilPurged(second.client, 'app');
  await stage.mustBeEmpty(theirs.prefix, 'after the bucket was taken over');
  first.cluster.start();
  await untilRefused(stage, first.client, SECOND);
  stage.say(`${SECOND} took the bucket over; ${FIRST} is refused`);
}

export const ownershipMarker: Scenario = {
  name: 'ownership-marker',
  about: 'a second cluster is refused the bucket, and takes it on an operator’s word (P9)',
  run,
};
