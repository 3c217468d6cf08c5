/**
 * `guardS3` on a real server. The server must accept its presigned requests, a large file must arrive although one request in ten fails,
 * and a request that is delivered after the purge must be refused.
 */
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { S3, type S3ClientConfig } from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { NodeHttpHandler } from '@smithy/node-http-handler';
import { HttpResponse } from '@smithy/protocol-http';
import { guardS3, type SextonClient } from '../../../../src/client/index.js';
import { Skipped, type Scenario, type Stage } from '../stage.js';

const FILE_BYTES = 100_000_000;
const SHORT_DEADLINE_MS = 8_000;

type Handle = NodeHttpHandler['handle'];

/** A client whose requests pass `proxy`, which gets the function that delivers them. */
function clientBehind(stage: Stage, proxy: (deliver: Handle) => Handle, config: S3ClientConfig = {}): S3 {
  const handler = new NodeHttpHandler();
  stage.defer(async () => handler.destroy());
  const { endpoint, region } = stage.settings;
  const requestHandler = { handle: proxy((request, options) => handler.handle(request, options)) };
  return new S3({ endpoint, region, forcePathStyle: true, requestHandler, ...config });
}

function gatewayTimeout(): { response: HttpResponse } {
  return { response: new HttpResponse({ statusCode: 504, body: Readable.from([]) }) };
}

async function uploadsArrive(stage: Stage, client: SextonClient): Promise<void> {
  const stream = await client.createStream({ name: 'app' });
  const session = await client.openIngestSession({ nodeId: 'steady' });
  let requests = 0;
  const failing =
    (deliver: Handle): Handle =>
    async (request, options) =>
      ++requests % 10 === 0 ? gatewayTimeout() : deliver(request, options);
  // The bytes are compared below. Garage returns a multipart object's checksum in a form that the SDK misreads.
  const config = { maxAttempts: 10, responseChecksumValidation: 'WHEN_REQUIRED' } as const;
  const s3 = guardS3(session, stream, clientBehind(stage, failing, config));
  const Bucket = stage.bucket.name;

  const small = { Bucket, Key: `${stream.prefix}date=2026-01-01/ö +.log` };
  await s3.putObject({ ...small, Body: 'hello', Metadata: { node: 'steady' } });
  const { Body, Metadata } = await s3.getObject(small);
  stage.must((await Body?.transformToString()) === 'hello', 'a small object arrives as it was sent');
  stage.must(Metadata?.['node'] === 'steady', 'its metadata arrives');
  await s3.deleteObject(small);

  await stage.until('the leader has confirmed its bucket', () => session.s3Bucket === Bucket);
  const refusal = await s3.putObject({ ...small, Bucket: `${Bucket}-2`, Body: 'hello' }).catch(String);
  stage.must(
    typeof refusal === 'string' && refusal.includes('the cluster purges only'),
    'a write to another bucket is refused',
  );

  const large = { Bucket, Key: `${stream.prefix}large` };
  const body = randomBytes(FILE_BYTES);
  await new Upload({ client: s3, params: { ...large, Body: Readable.from([body]) } }).done();
  const stored = await (await s3.getObject(large)).Body?.transformToByteArray();
  stage.must(stored !== undefined && body.equals(stored), 'a large object arrives as it was sent');
  await session.close({ waitMs: 0 });
}

async function lateRequestIsRefused(stage: Stage, client: SextonClient): Promise<void> {
  const stream = await client.createStream({ name: 'web' });
  const session = await client.openIngestSession({ nodeId: 'delayed', uploadDeadlineMs: SHORT_DEADLINE_MS });
  const held: (() => ReturnType<Handle>)[] = [];
  const holding =
    (deliver: Handle): Handle =>
    async (request, options) => {
      if (held.length > 0) return deliver(request, options);
      held.push(() => deliver(request));
      return gatewayTimeout();
    };
  const s3 = guardS3(session, stream, clientBehind(stage, holding));
  await s3.putObject({ Bucket: stage.bucket.name, Key: `${stream.prefix}a`, Body: 'hello' });
  await client.deleteStream({ name: 'web', gracePeriodMs: 0 });
  await stage.untilPurged(client, 'web');
  await session.close();

  const [late] = await Promise.all(held.map((deliver) => deliver()));
  stage.must(late !== undefined, 'the first request was held back');
  const { statusCode } = late.response;
  const message = /<Message>(.*?)</.exec(await text(late.response.body as Readable))?.[1] ?? '';
  stage.say(`the request that was delivered after PURGED got ${statusCode} ${message}`);
  await stage.mustBeEmpty(stream.prefix, 'after a late request');
}

async function run(stage: Stage): Promise<void> {
  if (stage.settings.api !== 's3') throw new Skipped('guardS3 is only for S3');
  const { client } = await stage.cluster({ members: 1 });
  await lateRequestIsRefused(stage, client);
  await uploadsArrive(stage, client);
}

export const guardedUploads: Scenario = {
  name: 'guarded-uploads',
  about: 'uploads through guardS3 arrive, and none arrives after the purge',
  run,
};
