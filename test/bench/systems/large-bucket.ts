/**
 * A process with an imitation of S3, which holds millions of objects in memory. Arguments: the bucket, and the delay of each request.
 * It sends its port, and then answers each {@link Fill} with the number of objects that earlier streams have left.
 */
import { parseableObjects } from '../../../src/addons/demo/parseable-layout.js';
import { S3Endpoint } from '../../support/s3-endpoint/endpoint.js';
import { CREDENTIALS } from './purge-store.js';

/** The arguments of `parseableObjects`. */
export type Fill = [stream: string, objects: number, startMs: number];

const DATA = Buffer.from('PAR1');
const ETAG = `"${'e'.repeat(32)}"`;

const [name = '', delayMs = ''] = process.argv.slice(2);
const endpoint: S3Endpoint = await S3Endpoint.start({
  credentials: {
    accessKeyId: CREDENTIALS.AWS_ACCESS_KEY_ID,
    secretAccessKey: CREDENTIALS.AWS_SECRET_ACCESS_KEY,
  },
  onRequest: () => {
    // The endpoint remembers every delete request.
    endpoint.deletes.length = 0;
    return { kind: 'delay', delayMs: Number(delayMs) };
  },
});
const bucket = endpoint.createBucket(name);

process.on('message', (fill: Fill) => {
  const left = bucket.objects.size - bucket.keys('.sexton/').length;
  for (const { key, body } of parseableObjects(...fill)) {
    // The purge reads the metadata of a stream, which therefore needs its own etag.
    if (key.includes('/.stream/')) bucket.put(key, Buffer.from(body));
    else bucket.put(key, DATA, ETAG);
  }
  process.send?.(left);
});
process.send?.(endpoint.port);
