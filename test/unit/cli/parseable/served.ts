/** A gRPC server with real sessions and a real check, for the commands that concern Parseable. */
import { onTestFinished } from 'vitest';
import type { NodeKind } from '../../../../src/service/catalog/types.js';
import type { SessionReport } from '../../../../src/service/node/api/session-api.js';
import type { BackupEvidence } from '../../../../src/service/server/recovery/backup-evidence.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { systemRandom } from '../../../../src/shared/random.js';
import { FakeNode } from '../../../support/fake-node/node.js';
import { FakeScans } from '../../../support/fake-scans.js';
import { startGrpc } from '../../../support/grpc-fixture.js';
import { MemoryObjectStore } from '../../../support/memory-object-store.js';
import { openSession } from '../../service/catalog/support/memory-catalog.js';
import { report } from '../../service/node/leader/session-world.js';
import { run } from '../run.js';

export async function served({
  backupPrefix,
  ...more
}: { readonly backupPrefix?: string; readonly backups?: BackupEvidence } = {}) {
  const node = new FakeNode({ memberId: 1 });
  node.raiseFeatureLevel();
  const bucket = new MemoryObjectStore({ clock: systemClock });
  const audits = {
    store: bucket.as('node'),
    random: systemRandom,
    backupPrefix,
    metrics: { auditFinished: () => undefined },
  };
  const grpc = await startGrpc(node, { audits, scans: () => new FakeScans(), ...more });
  const leading = new AbortController();
  await node.sessions.serve(leading.signal);
  onTestFinished(async () => {
    leading.abort();
    await grpc.close();
  });
  const openFor = async (url: string, nodeKind: NodeKind, fields: Partial<SessionReport> = {}) => {
    const { index } = node.apply(openSession(url, { coversEarlier: true, nodeKind }));
    await node.sessions.asLeader()?.keepAlive(report(index, 0, fields));
  };
  const sexton = (line: string, env: NodeJS.ProcessEnv = {}) =>
    run([...line.split(' '), `--endpoints=${grpc.address}`], { env });
  return { node, bucket, openFor, sexton, address: grpc.address };
}
