/**
 * Pages of the three listings that a purge needs: current objects, versions with delete markers, and unfinished uploads.
 * `listing-answer.ts` checks the responses. Keys are percent-encoded (`encoding-type=url`), because XML cannot carry all of them.
 * Keys of uploads are not.
 */
import { mapParallel } from '../../../shared/parallel.js';
import { sortByKey } from '../key-order.js';
import { pageKeys } from '../limits.js';
import { firstItems, listPages } from '../lister.js';
import { ObjectStoreError } from '../object-store.js';
import type {
  CallOptions,
  ListOptions,
  ObjectInfo,
  ObjectPage,
  Page,
  UploadInfo,
  VersionPage,
} from '../object-store.js';
import { requestPage } from './listing-answer.js';
import type { S3Transport } from './transport.js';
import { childText } from './xml.js';

/** Limit on parallel listings of the uploads of single keys. */
const KEYS_AT_ONCE = 4;

type PlainListOptions = Omit<ListOptions, 'startAfter' | 'delimiter'>;

/** Marks a page that begins after a key. No server's token begins with a line break. */
const AFTER_KEY = '\n';

export async function listObjects(
  transport: S3Transport,
  options: ListOptions,
  call: CallOptions,
): Promise<ObjectPage> {
  const doing = `listing ${JSON.stringify(options.prefix)}`;
  const query = {
    'list-type': '2',
    'encoding-type': 'url',
    'max-keys': String(pageKeys(options.maxKeys)),
    prefix: options.prefix,
    ...(options.delimiter === undefined ? {} : { delimiter: options.delimiter }),
    ...objectPosition(options),
  };
  const answer = await requestPage(transport, query, 'ListBucketResult', doing, call);
  const items: ObjectInfo[] = [];
  const commonPrefixes: string[] = [];
  for (const element of answer.root.children) {
    if (element.name === 'Contents') items.push(answer.object(element));
    else if (element.name === 'CommonPrefixes') commonPrefixes.push(answer.key(element, 'Prefix'));
  }
  const token = childText(answer.root, 'NextContinuationToken');
  // S3Proxy's token is the last key. It encodes the token like a key, but does not decode it again, and repeats or skips keys.
  const last = answer.root.children.findLast(({ name }) => name === 'Contents');
  const lastKey = items.at(-1)?.key ?? '';
  const isEncodedKey = last !== undefined && token === childText(last, 'Key') && token !== lastKey;
  return {
    items,
    commonPrefixes,
    next: answer.next(options.page, isEncodedKey ? AFTER_KEY + lastKey : token),
  };
}

function objectPosition({ page, startAfter }: ListOptions): Readonly<Record<string, string>> {
  if (page === undefined) return startAfter === undefined ? {} : { 'start-after': startAfter };
  return page.startsWith(AFTER_KEY)
    ? { 'start-after': page.slice(AFTER_KEY.length) }
    : { 'continuation-token': page };
}

export async function listVersions(
  transport: S3Transport,
  options: ListOptions,
  call: CallOptions,
): Promise<VersionPage> {
  const doing = `listing versions of ${JSON.stringify(options.prefix)}`;
  const { page, startAfter } = options;
  const { key, id } =
    page === undefined && startAfter !== undefined ? { key: startAfter, id: '' } : splitToken(page);
  const query = {
    versions: '',
    'encoding-type': 'url',
    'max-keys': String(pageKeys(options.maxKeys)),
    prefix: options.prefix,
    ...(options.delimiter === undefined ? {} : { delimiter: options.delimiter }),
    ...(page === undefined && startAfter === undefined ? {} : versionMarkers(key, id)),
  };
  const answer = await requestPage(transport, query, 'ListVersionsResult', doing, call);
  const items = answer.root.children
    .filter((element) => element.name === 'Version' || element.name === 'DeleteMarker')
    .map((element) => ({
      ...answer.object(element),
      versionId: childText(element, 'VersionId') ?? 'null',
      isDeleteMarker: element.name === 'DeleteMarker',
      isLatest: childText(element, 'IsLatest') === 'true',
    }));
  const commonPrefixes = answer.root.children
    .filter((element) => element.name === 'CommonPrefixes')
    .map((element) => answer.key(element, 'Prefix'));
  const next = answer.next(options.page, answer.token('NextKeyMarker', 'NextVersionIdMarker'));
  // versitygw 1.8 names the delete markers of a page first, and then its versions.
  return { items: sortByKey(items, ({ key: each }) => each), commonPrefixes, next };
}

/** A page that ends with a common prefix has a key to continue from but no version. Servers refuse an empty version marker. */
function versionMarkers(key: string, id: string): Record<string, string> {
  return id === '' ? { 'key-marker': key } : { 'key-marker': key, 'version-id-marker': id };
}

export async function listUploads(
  transport: S3Transport,
  options: PlainListOptions,
  call: CallOptions,
): Promise<Page<UploadInfo>> {
  const doing = `listing unfinished uploads of ${JSON.stringify(options.prefix)}`;
  const { key, id } = splitToken(options.page);
  // Without encoding-type: when asked for it, radosgw 16 encodes the keys of uploads but does not say so in its response. An
  // abort with the encoded key would name an upload that does not exist, which counts as success.
  const query = {
    uploads: '',
    'max-uploads': String(pageKeys(options.maxKeys)),
    prefix: options.prefix,
    ...(options.page === undefined ? {} : { 'key-marker': key, 'upload-id-marker': id }),
  };
  let answer;
  try {
    answer = await requestPage(transport, query, 'ListMultipartUploadsResult', doing, call);
  } catch (error) {
    // The answer of `rclone serve s3` for a bucket that never had an upload.
    if (error instanceof ObjectStoreError && error.code === 'NoSuchUpload')
      return { items: [], next: undefined };
    throw error;
  }
  const items = answer.root.children
    .filter((element) => element.name === 'Upload')
    .map((element): UploadInfo => {
      const upload = { key: answer.key(element, 'Key'), uploadId: answer.text(element, 'UploadId') };
      // SeaweedFS 4.18 omits the time.
      const hasTime = (childText(element, 'Initiated') ?? '') !== '';
      if (hasTime) return { ...upload, initiatedMs: answer.time(element, 'Initiated') };
      return { ...upload, initiatedMs: Math.floor(transport.time.nowMs()), isAgeUnknown: true };
    });
  // `rclone serve s3` omits `IsTruncated` if it is false. A purge lists again until a page is empty.
  const isEnd = (childText(answer.root, 'NextKeyMarker') ?? '') === '';
  // SeaweedFS 4.18 ends a full page with only the id, and continues from there if the key marker is empty.
  const nextId = childText(answer.root, 'NextUploadIdMarker') ?? '';
  const token =
    answer.token('NextKeyMarker', 'NextUploadIdMarker') ?? (nextId === '' ? undefined : `${nextId}\n`);
  return { items, next: answer.next(options.page, token, isEnd) };
}

/** How this server lists unfinished uploads. The probe determines it. */
export interface UploadDialect {
  /** False: only {@link listUploadsOfBucket} finds them (seen: MinIO). */
  byPrefix: boolean;
  /** False: the listing may omit uploads, or the probe could not check it. */
  isComplete: boolean;
}

/**
 * Like {@link listUploads}, for a server that finds uploads only without a prefix or by their complete key. The first listing only
 * yields the keys to ask for, because MinIO 2025-01-20 includes the uploads of all other buckets in it.
 */
export async function listUploadsOfBucket(
  transport: S3Transport,
  options: PlainListOptions,
  call: CallOptions,
): Promise<Page<UploadInfo>> {
  const { items, next } = await listUploads(transport, { ...options, prefix: '' }, call);
  const keys = new Set(items.map(({ key }) => key).filter((key) => key.startsWith(options.prefix)));
  const found = await mapParallel([...keys], KEYS_AT_ONCE, async (key) => {
    // One page with uploads is enough: a purge lists again until nothing is left.
    const pages = listPages({ prefix: key }, (page) => listUploads(transport, page, call));
    return (await firstItems(pages)).filter((upload) => upload.key === key);
  });
  return { items: sortByKey(found.flat(), ({ key }) => key), next };
}

/** A marker is a key and an id. The id has no line break; a key may have some. */
function splitToken(page: string | undefined): { key: string; id: string } {
  const at = page?.indexOf('\n') ?? -1;
  if (page === undefined || at < 0) return { key: '', id: '' };
  return { key: page.slice(at + 1), id: page.slice(0, at) };
}
