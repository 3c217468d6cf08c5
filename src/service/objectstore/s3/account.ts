/**
 * The address of the bucket, and the credentials and connections for it.
 * The rules of the AWS SDK determine the address: endpoints by region and
 * partition, and the place of the bucket's name. All requests therefore reach the same address, whether the SDK's client
 * (`client.ts`) or `transport.ts` builds them.
 */
import { homedir } from 'node:os';
import { S3Client, type S3ClientConfig } from '@aws-sdk/client-s3';
import { type Clock, systemClock } from '../../../shared/clock.js';
import { Renewal } from '../../../shared/renewal.js';
import type { ObjectStoreError } from '../object-store.js';
import type { S3Config } from './config.js';
import { S3Credentials } from './credentials.js';
import { isGone } from './errors.js';
import { KeptConnections } from './kept-connections.js';

export type Failure = Pick<ObjectStoreError, 'kind' | 'code'>;

export interface S3Account {
  /** The URL of the bucket, without a trailing slash: `http://host:port/bucket` or `https://bucket.host`. */
  readonly bucketUrl: string;
  readonly credentials: S3Credentials;
  readonly connections: KeptConnections;
  /** Renews both (`renewal.ts`). A missing object and an unmet condition are ordinary answers. */
  readonly failed: (failure: Failure) => void;
}

/** The settings that select the server. Endpoints in files and variables that only the SDK reads have no effect. */
export function addressOf(config: S3Config): S3ClientConfig {
  const { endpoint, region, pathStyle } = config;
  const { UseFIPS, UseDualStack } = variantOf(config);
  return {
    useFipsEndpoint: UseFIPS,
    useDualstackEndpoint: UseDualStack,
    region,
    forcePathStyle: pathStyle,
    ignoreConfiguredEndpointUrls: true,
    ...(endpoint === undefined ? {} : { endpoint }),
  };
}

/** The SDK refuses a variant beside an endpoint. */
function variantOf({ endpoint, usesFips = false, usesDualStack = false }: S3Config): {
  readonly UseFIPS: boolean;
  readonly UseDualStack: boolean;
} {
  return {
    UseFIPS: usesFips && endpoint === undefined,
    UseDualStack: usesDualStack && endpoint === undefined,
  };
}

export function openS3Account(config: S3Config, clock: Clock = systemClock): S3Account {
  const { endpoint, region, bucket, pathStyle } = config;
  provideHome();
  const client = new S3Client(addressOf(config));
  const { url } = client.config.endpointProvider({
    Region: region,
    Bucket: bucket,
    ForcePathStyle: pathStyle,
    ...variantOf(config),
    ...(endpoint === undefined ? {} : { Endpoint: endpoint }),
  });
  client.destroy();
  const bucketUrl = url.href.replace(/\/+$/, '');
  const credentials = new S3Credentials(config, bucketUrl);
  const connections = new KeptConnections(config);
  const renewal = new Renewal(clock, () => {
    connections.renew();
    credentials.renew();
  });
  const failed = ({ kind, code }: Failure): void => {
    if (kind !== 'PRECONDITION_FAILED' && !isGone(code)) renewal.requestFailed();
  };
  return { bucketUrl, credentials, connections, failed };
}

/**
 * Every client of the SDK looks for files in the home directory, even if it is given all its settings. It fails if there is none: in
 * a container with a uid that belongs to no user, and without HOME.
 */
function provideHome(): void {
  try {
    homedir();
  } catch {
    process.env['HOME'] = '/';
  }
}
