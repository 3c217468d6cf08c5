/** What a bucket may demand of a write: a checksum, and headers for encryption. */
import { createHash, getFips } from 'node:crypto';
import { crc32 } from 'node:zlib';
import type { PutObjectCommandInput, S3Client } from '@aws-sdk/client-s3';
import { HttpRequest } from '@smithy/protocol-http';
import type { Encryption, S3Config } from './config.js';

export function checksumHeader(body: Uint8Array, checksum: 'crc32' | 'md5'): Record<string, string> {
  if (checksum === 'md5') return { 'content-md5': createHash('md5').update(body).digest('base64') };
  const sum = Buffer.alloc(4);
  sum.writeUInt32BE(crc32(body));
  return { 'x-amz-checksum-crc32': sum.toString('base64') };
}

/**
 * A bucket with a default retention of Object Lock refuses objects and parts without a checksum. Every server knows MD5, unlike the
 * checksums that the SDK offers. Node has no MD5 in FIPS mode.
 */
export function addChecksums(client: S3Client): void {
  client.middlewareStack.add(
    (next) => (args) => {
      const { request } = args;
      if (HttpRequest.isInstance(request) && request.method === 'PUT' && request.body instanceof Uint8Array)
        request.headers = {
          ...checksumHeader(request.body, getFips() === 1 ? 'crc32' : 'md5'),
          ...request.headers,
        };
      return next(args);
    },
    { step: 'build', name: 'sextonChecksum' },
  );
}

type EncryptionInput = Pick<
  PutObjectCommandInput,
  'ServerSideEncryption' | 'SSEKMSKeyId' | 'SSECustomerAlgorithm' | 'SSECustomerKey'
>;

/** For a write. */
export function encryptionInput(config: S3Config, sse: Encryption | undefined): EncryptionInput {
  if (sse === 'customer') return customerKeyInput(config);
  return { ServerSideEncryption: sse, SSEKMSKeyId: config.kmsKeyId };
}

/** Also for a read. The SDK adds the digest of the key. */
export function customerKeyInput({ customerKey }: S3Config): EncryptionInput {
  return customerKey === undefined ? {} : { SSECustomerAlgorithm: 'AES256', SSECustomerKey: customerKey };
}

/** The same for a request that is built without the SDK. */
export function customerKeyHeaders({ customerKey }: S3Config): Record<string, string> {
  if (customerKey === undefined) return {};
  return {
    'x-amz-server-side-encryption-customer-algorithm': 'AES256',
    'x-amz-server-side-encryption-customer-key': customerKey,
    'x-amz-server-side-encryption-customer-key-md5': createHash('md5')
      .update(customerKey, 'base64')
      .digest('base64'),
  };
}
