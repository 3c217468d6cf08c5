/** A MinIO server on loopback, and identities on it that have exactly one policy. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { Sha256 } from '@smithy/core/checksum';
import { SignatureV4 } from '@smithy/signature-v4';
import { startProcess } from '../../support/run-process.js';

export const ROOT = { accessKeyId: 'sexton-test', secretAccessKey: 'sexton-test-secret' };

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Throws if `isReached` stays false for two minutes. */
export async function until(what: string, isReached: () => Promise<boolean>): Promise<void> {
  const endMs = Date.now() + 120_000;
  while (!(await isReached())) {
    if (Date.now() > endMs) throw new Error(`waited in vain for ${what}`);
    await setTimeout(300);
  }
}

export async function startMinio(directory: string) {
  const address = `127.0.0.1:${await freePort()}`;
  const { child, ran } = startProcess(
    'minio',
    ['server', `${directory}/minio`, '--address', address],
    undefined,
    {
      PATH: process.env['PATH'],
      HOME: directory,
      MINIO_ROOT_USER: ROOT.accessKeyId,
      MINIO_ROOT_PASSWORD: ROOT.secretAccessKey,
      MINIO_UPDATE: 'off',
      MINIO_BROWSER: 'off',
    },
  );
  const endpoint = `http://${address}`;
  const isReady = () =>
    fetch(`${endpoint}/minio/health/cluster`).then(
      ({ ok }) => ok,
      () => false,
    );
  return { endpoint, ready: () => until('MinIO', isReady), stop: () => (child.kill('SIGKILL'), ran) };
}

/** The variables of a session of the root user, which `policy` restricts. */
export async function identityWith(endpoint: string, policy: object): Promise<Record<string, string>> {
  const { host, hostname, protocol } = new URL(endpoint);
  const body = new URLSearchParams({
    Action: 'AssumeRole',
    Version: '2011-06-15',
    Policy: JSON.stringify(policy),
  }).toString();
  const signer = new SignatureV4({ service: 'sts', region: 'us-east-1', credentials: ROOT, sha256: Sha256 });
  const { headers } = await signer.sign({
    method: 'POST',
    protocol,
    hostname,
    path: '/',
    headers: {
      host,
      'content-type': 'application/x-www-form-urlencoded',
      'x-amz-content-sha256': createHash('sha256').update(body).digest('hex'),
    },
    body,
  });
  const answer = await (await fetch(endpoint, { method: 'POST', headers, body })).text();
  const field = (name: string): string => {
    const value = new RegExp(`<${name}>(.*?)</`).exec(answer)?.[1];
    if (value === undefined) throw new Error(`MinIO refuses the policy: ${answer}`);
    return value;
  };
  return {
    AWS_ACCESS_KEY_ID: field('AccessKeyId'),
    AWS_SECRET_ACCESS_KEY: field('SecretAccessKey'),
    AWS_SESSION_TOKEN: field('SessionToken'),
  };
}
