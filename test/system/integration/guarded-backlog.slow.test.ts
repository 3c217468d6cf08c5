/** A backlog on real sockets and in real time. test/unit/client/s3/backlog.test.ts has many more on a simulated link. */
import { S3 } from '@aws-sdk/client-s3';
import { expect, it, onTestFinished } from 'vitest';
import { guardS3 } from '../../../src/client/index.js';
import { S3Endpoint, TEST_CREDENTIALS } from '../../support/s3-endpoint/endpoint.js';
import { testCluster } from './processes.js';

it('guardS3 stores a backlog that takes four times as long as one attempt may', async () => {
  const running = await testCluster({ members: 1 });
  onTestFinished(() => running.close());
  running.cluster.start();
  const store = await S3Endpoint.start({ onRequest: () => ({ kind: 'delay', delayMs: 100 }) });
  onTestFinished(() => store.stop());
  const bucket = store.createBucket('logs');
  const plain = new S3({
    endpoint: store.url,
    region: 'us-east-1',
    forcePathStyle: true,
    credentials: { ...TEST_CREDENTIALS },
    maxAttempts: 10,
    requestHandler: { httpAgent: { maxSockets: 4 }, socketAcquisitionWarningTimeout: 60_000 },
  });
  onTestFinished(() => plain.destroy());
  const stream = await running.client.createStream({ name: 'web' });
  const session = await running.client.openIngestSession({ nodeId: 'n', uploadTimeoutMs: 1_000 });
  const s3 = guardS3(session, stream, plain);
  const keys = Array.from({ length: 160 }, (_, at) => `${stream.prefix}${at}`);

  await Promise.all(keys.map((Key) => s3.putObject({ Bucket: 'logs', Key, Body: Key })));
  expect(keys.map((key) => String(bucket.current(key)?.body))).toEqual(keys);
});
