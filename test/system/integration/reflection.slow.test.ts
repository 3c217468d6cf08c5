/** The package for reflection is bundled, and reads its .proto files only at the first call. */
import { expect, it, onTestFinished } from 'vitest';
import { askReflection } from '../../support/reflection.js';
import { testCluster } from './processes.js';

it('a node of the built program lists its services', async () => {
  const running = await testCluster({ members: 1 });
  onTestFinished(() => running.close());
  running.cluster.start();
  await running.client.createStream({ name: 'web' });
  const [list] = await askReflection(running.cluster.member(1).endpoint, 'v1', [{ listServices: '*' }]);
  expect(list?.listServicesResponse?.service).toContainEqual({ name: 'sexton.v1.StreamService' });
});
