/** The end of a hold or a pause is answered after its record in the backup location, or with a note. */
import { expect, it, onTestFinished } from 'vitest';
import type { BackupEvidence } from '../../../../src/service/server/recovery/backup-evidence.js';
import { startGrpc } from '../../../support/grpc-fixture.js';
import { clock, World } from '../../service/audit/world.js';
import { run } from '../run.js';

it.each([
  ['stream hold web --reason case', 'stream release web'],
  ['purge pause web', 'purge resume web'],
  ['purge pause --all', 'purge resume --all'],
])("after '%s', '%s' warns if it is not recorded", async (begin, end) => {
  let obstacle: string | undefined;
  const backups: BackupEvidence = {
    compare: () => Promise.resolve(undefined),
    missingProtections: () => Promise.resolve({ protections: [], doubts: [] }),
    recorded: () => Promise.resolve(obstacle),
    isRecordFullFor: () => false,
    status: () => ({}) as ReturnType<BackupEvidence['status']>,
  };
  const { node } = new World();
  node.raiseFeatureLevel();
  const server = await startGrpc(node, { clock, backups });
  onTestFinished(() => server.close());
  const sexton = (line: string) => run([...line.split(' '), `--endpoints=${server.address}`]);
  for (const line of ['stream create web', 'stream delete web --grace-period 1d']) await sexton(line);
  const warnings = [];
  for (obstacle of [undefined, 'the store is away']) {
    await sexton(begin);
    const { status, stderr } = await sexton(end);
    warnings.push([status, /not recorded yet, because (.*?)\./.exec(stderr)?.[1]]);
  }
  expect(warnings).toEqual([
    [0, undefined],
    [0, 'the store is away'],
  ]);
});
