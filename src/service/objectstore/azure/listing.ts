/**
 * Lists blobs, and their versions and snapshots. Azure has no delete markers: a deleted blob only has no current version.
 * Soft-deleted blobs are not listed; the receipt of a purge says that they may exist.
 */
import {
  type BlobItem,
  type BlobPrefix,
  type ContainerListBlobsOptions,
  StorageResponseFormat,
} from '@azure/storage-blob';
import { compareKeys, sortByKey } from '../key-order.js';
import { pageKeys } from '../limits.js';
import {
  ObjectStoreError,
  type CallOptions,
  type ListOptions,
  type VersionInfo,
  type VersionPage,
} from '../object-store.js';
import { parseXml, type XmlElement } from '../s3/xml.js';
import { storeSizeBytes, storeTimeMs } from '../store-numbers.js';
import type { AzureAccount } from './account.js';

/** The SDK reads a page in one step, which takes about 60 ms at this size. Heartbeats wait meanwhile. */
const PAGE_BLOBS_MAX = 256;

/** What a `versionId` of the port stands for. It is `null` for a blob without versions. */
export interface BlobVersion {
  readonly snapshot?: string;
  readonly version?: string;
  /** Only of the current version, which can be deleted only through its blob. */
  readonly etag?: string;
}

export function parseVersionId(versionId: string | undefined): BlobVersion {
  return versionId === undefined || versionId === 'null'
    ? {}
    : Object.fromEntries(new URLSearchParams(versionId));
}

function versionIdOf({
  snapshot,
  versionId: version,
  isCurrentVersion,
  properties: { etag },
}: BlobItem): string {
  if (snapshot) return new URLSearchParams({ snapshot }).toString();
  if (!version) return 'null';
  return new URLSearchParams(isCurrentVersion === true ? { version, etag } : { version }).toString();
}

/** The marker of the service, and `startAfter`, which a server may ignore and which is therefore applied to every page. */
type Position = readonly [marker: string, after: string];

export async function listBlobs(
  account: AzureAccount,
  options: ListOptions,
  withVersions: boolean,
  call: CallOptions,
): Promise<Required<VersionPage>> {
  const { prefix, delimiter, page, startAfter = '' } = options;
  const [marker, after] = page === undefined ? ['', startAfter] : positionOf(page);
  const paging = {
    maxPageSize: Math.min(pageKeys(options.maxKeys), PAGE_BLOBS_MAX),
    ...(marker === '' ? {} : { continuationToken: marker }),
  };
  const query: ContainerListBlobsOptions = {
    // The SDK's default is Apache Arrow. It takes an empty body in that format for a complete listing, which would prove a purge.
    responseFormat: StorageResponseFormat.Xml,
    prefix,
    includeVersions: withVersions,
    // The service may refuse snapshots together with a delimiter. A snapshot never exists without its blob or a version of it.
    includeSnapshots: withVersions && delimiter === undefined,
    // With a delimiter, the service supports only one level in `startFrom`.
    ...(marker === '' && delimiter === undefined && after.startsWith(prefix) && after !== ''
      ? { startFrom: after }
      : {}),
  };
  const { container } = account;
  const { segment, continuationToken = '' } = await account.request(
    `listing ${JSON.stringify(prefix)}`,
    call,
    async (abort) => {
      const listing =
        delimiter === undefined
          ? container.listBlobsFlat({ ...query, ...abort })
          : container.listBlobsByHierarchy(delimiter, { ...query, ...abort });
      const answer = await firstOf<ListingAnswer>(listing.byPage(paging)).catch((cause: unknown) => {
        // The SDK trips over a missing element, and its text then names only a variable of its own.
        throw cause instanceof TypeError
          ? new Error('the SDK cannot read the answer as a listing', { cause })
          : cause;
      });
      // An empty listing proves a purge. The page of a proxy must not pass for one.
      if (answer.containerName !== account.config.container)
        throw new Error('the answer is not a listing of this container');
      checkReadWhole(answer);
      if (!isComplete(answer)) throw new Error('the listing has an entry without its name or its properties');
      // If a server ignored the prefix, a purge would delete live objects.
      const { blobItems, blobPrefixes = [] } = answer.segment;
      const outside = [...blobItems, ...blobPrefixes].find(({ name }) => !name.startsWith(prefix));
      if (outside !== undefined)
        throw new Error(
          `the answer contains ${JSON.stringify(outside.name)}, which is outside the requested prefix`,
        );
      if (marker !== '' && answer.continuationToken === marker)
        throw new Error('the listing does not advance');
      return answer;
    },
  );
  const items = segment.blobItems.filter(({ name }) => compareKeys(name, after) > 0).map(infoOf);
  const folders = (segment.blobPrefixes ?? []).map(({ name }) => name);
  return {
    items: sortByKey(items, ({ key }) => key),
    commonPrefixes: sortByKey(
      folders.filter((name) => after.startsWith(name) || compareKeys(name, after) > 0),
      (name) => name,
    ),
    next:
      continuationToken === '' ? undefined : JSON.stringify([continuationToken, after] satisfies Position),
  };
}

interface ListingAnswer {
  readonly _response: {
    readonly headers: { get(name: string): string | undefined };
    readonly bodyAsText: string;
  };
  readonly containerName: string;
  readonly continuationToken?: string;
  readonly segment: {
    readonly blobItems: readonly BlobItem[];
    readonly blobPrefixes?: readonly BlobPrefix[];
  };
}

/** The SDK reads what it can of broken XML. A page that has lost its blobs or its marker would pass for the end of the listing. */
function checkReadWhole({ _response: response, segment, continuationToken = '' }: ListingAnswer): void {
  const named = (parent: XmlElement | undefined, name: string): readonly XmlElement[] =>
    parent?.children.filter((child) => child.name === name) ?? [];
  const root = parseXml(response.bodyAsText);
  const lists = named(root, 'Blobs');
  const markers = named(root, 'NextMarker');
  const isWhole =
    lists.length === 1 &&
    lists[0]?.children.length === segment.blobItems.length + (segment.blobPrefixes?.length ?? 0) &&
    markers.length <= 1 &&
    (markers[0]?.text ?? '') === continuationToken;
  if (!isWhole) throw new Error('the listing does not have one list of blobs and at most one marker');
}

/** The SDK does not check an answer against its types. */
function isComplete({ segment: { blobItems, blobPrefixes = [] } }: ListingAnswer): boolean {
  const isOfType = (value: unknown, type: string): boolean => value !== null && typeof value === type;
  return (
    [...blobItems, ...blobPrefixes].every(({ name }) => isOfType(name, 'string')) &&
    blobItems.every(({ properties }) => isOfType(properties, 'object'))
  );
}

async function firstOf<T>(pages: AsyncIterable<T>): Promise<T> {
  for await (const page of pages) return page;
  throw new Error('the listing has no page');
}

function infoOf(blob: BlobItem): VersionInfo {
  const { name: key, snapshot, versionId, isCurrentVersion, properties } = blob;
  return {
    key,
    sizeBytes: storeSizeBytes(properties.contentLength ?? 0, key),
    lastModifiedMs: storeTimeMs(Number(properties.lastModified), key),
    etag: properties.etag,
    versionId: versionIdOf(blob),
    isDeleteMarker: false,
    isLatest: !snapshot && (!versionId || isCurrentVersion === true),
  };
}

function positionOf(page: string): Position {
  try {
    return JSON.parse(page) as Position;
  } catch {
    throw new ObjectStoreError('INVALID', undefined, 'page is not a token of this store');
  }
}
