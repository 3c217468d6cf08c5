/** Finds out what an S3 server may keep of deleted objects. It needs `s3:GetReplicationConfiguration`, and works without it. */
import { partition } from '@aws-sdk/core/client';
import { isStoreError, ObjectStoreError, type CallOptions, type RetainedCopies } from '../object-store.js';
import type { S3Config } from './config.js';
import { isGoogle } from './google.js';
import type { UploadDialect } from './listing.js';
import type { S3Transport } from './transport.js';
import { childText, parseXml, XmlError, type XmlElement } from './xml.js';

/** A failure of the store is an answer here: only an abort rejects. */
export async function retainedCopies(
  transport: S3Transport,
  { endpoint, region, softDelete }: S3Config,
  uploads: UploadDialect,
  call: CallOptions,
): Promise<RetainedCopies> {
  return {
    ...(await replication(transport, call)),
    softDelete: softDelete === undefined ? softDeleteAt(endpoint, region) : softDelete ? 'enabled' : 'never',
    hidesUploads: !uploads.isComplete,
  };
}

export function softDeleteAt(endpoint: string | undefined, region: string): RetainedCopies['softDelete'] {
  if (endpoint === undefined) return 'never';
  const { hostname } = new URL(endpoint);
  if (hostname.endsWith(`.${partition(region).dnsSuffix}`)) return 'never';
  return isGoogle(endpoint) ? 'default' : 'unknown';
}

async function replication(
  transport: S3Transport,
  call: CallOptions,
): Promise<Pick<RetainedCopies, 'replicatedPrefixes' | 'failure'>> {
  try {
    const request = { method: 'GET', query: { replication: '' } } as const;
    const { body } = await transport.call(request, 'reading the replication rules', call);
    return { replicatedPrefixes: prefixesOfRules(Buffer.from(body).toString()) };
  } catch (error) {
    if (!(error instanceof ObjectStoreError || error instanceof XmlError)) throw error;
    const isAbsent =
      error instanceof ObjectStoreError && error.code === 'ReplicationConfigurationNotFoundError';
    return {
      replicatedPrefixes: isAbsent ? [] : undefined,
      ...(isStoreError(error, 'TRANSIENT', 'THROTTLED') && { failure: error.message }),
    };
  }
}

/** Undefined: a server that does not know the request has answered with a listing. Throws XmlError. */
export function prefixesOfRules(xml: string): string[] | undefined {
  const root = parseXml(xml);
  if (root.name !== 'ReplicationConfiguration') return undefined;
  const rules = root.children.filter(
    (rule) => rule.name === 'Rule' && childText(rule, 'Status') === 'Enabled',
  );
  return rules.map((rule) => prefixIn(rule) ?? '');
}

/** A rule has its prefix in `Filter`, in `Filter/And`, or, in the older form, directly. */
function prefixIn(element: XmlElement): string | undefined {
  const inner = element.children.find(({ name }) => name === 'Filter' || name === 'And');
  return childText(element, 'Prefix') ?? (inner && prefixIn(inner));
}
