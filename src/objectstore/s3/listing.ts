/**
 * Pages of the three listings that a purge needs: current objects, versions with delete markers, and unfinished uploads.
 *
 * A listing decides what is deleted and what counts as gone. Therefore a response is accepted only if it is complete (P4): it
 * has the expected root element, `IsTruncated`, a position to continue from if there is more, and no key outside the requested
 * prefix. If a server ignored `prefix`, we would otherwise delete live objects. Keys are percent-encoded
 * (`encoding-type=url`), because XML cannot carry all of them. Keys of uploads are not.
 */
import { unlessEmpty } from '../../shared/absent.js';
import { mapParallel } from '../../shared/parallel.js';
import { sortByKey } from '../key-order.js';
import { pageKeys } from '../limits.js';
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
import { storeTimeMs } from '../store-numbers.js';
import { textOf, type S3Response, type S3Transport } from './transport.js';
import { childText, parseXml, XmlError, type XmlElement } from './xml.js';

/** About 200 keys. Such a page does not wait for a turn: the check for a new life (P12) should be fresh when its delete is sent. */
const SHORT_PAGE_BYTES = 64 * 1024;
/** Limit on parallel listings of the uploads of single keys. */
const KEYS_AT_ONCE = 4;

type PlainListOptions = Omit<ListOptions, 'startAfter' | 'delimiter'>;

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
    ...(options.page !== undefined ? { 'continuation-token': options.page } : {}),
    ...(options.page === undefined && options.startAfter !== undefined
      ? { 'start-after': options.startAfter }
      : {}),
  };
  const answer = await ask(transport, query, 'ListBucketResult', doing, options.prefix, call);
  const items: ObjectInfo[] = [];
  const commonPrefixes: string[] = [];
  for (const element of answer.root.children) {
    if (element.name === 'Contents') items.push(answer.object(element));
    else if (element.name === 'CommonPrefixes') commonPrefixes.push(answer.key(element, 'Prefix'));
  }
  return {
    items,
    commonPrefixes,
    next: answer.next(options.page, childText(answer.root, 'NextContinuationToken')),
  };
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
  const answer = await ask(transport, query, 'ListVersionsResult', doing, options.prefix, call);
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
  const answer = await ask(transport, query, 'ListMultipartUploadsResult', doing, options.prefix, call);
  const items = answer.root.children
    .filter((element) => element.name === 'Upload')
    .map((element) => ({
      key: answer.key(element, 'Key'),
      uploadId: answer.text(element, 'UploadId'),
      initiatedMs: answer.time(element, 'Initiated'),
    }));
  return { items, next: answer.next(options.page, answer.token('NextKeyMarker', 'NextUploadIdMarker')) };
}

/** How this server lists unfinished uploads. The probe determines it. */
export interface UploadDialect {
  /** False: only {@link listUploadsOfBucket} finds them (seen: MinIO). */
  byPrefix: boolean;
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
    // One page is enough: a purge lists again until nothing is left.
    const page = await listUploads(transport, { prefix: key }, call);
    return page.items.filter((upload) => upload.key === key);
  });
  return { items: sortByKey(found.flat(), ({ key }) => key), next };
}

/** A marker is a key and an id. The id has no line break; a key may have some. */
function splitToken(page: string | undefined): { key: string; id: string } {
  const at = page?.indexOf('\n') ?? -1;
  if (page === undefined || at < 0) return { key: '', id: '' };
  return { key: page.slice(at + 1), id: page.slice(0, at) };
}

async function ask(
  transport: S3Transport,
  query: Readonly<Record<string, string>>,
  rootName: string,
  doing: string,
  prefix: string,
  call: CallOptions,
): Promise<Answer> {
  const response = await transport.call({ method: 'GET', query }, doing, call);
  if (response.body.length > SHORT_PAGE_BYTES) await transport.turns.take();
  const malformed = (what: string): ObjectStoreError =>
    new ObjectStoreError('TRANSIENT', 'MalformedAnswer', `${doing} at ${transport.where}: ${what}`);
  return new Answer(parseAnswer(response, rootName, malformed), prefix, malformed);
}

function parseAnswer(
  response: S3Response,
  rootName: string,
  malformed: (what: string) => ObjectStoreError,
): XmlElement {
  try {
    const root = parseXml(textOf(response));
    if (root.name !== rootName) throw malformed(`the response is a <${root.name}>, not a <${rootName}>`);
    return root;
  } catch (error) {
    if (error instanceof XmlError) throw malformed(`the response is not complete XML: ${error.message}`);
    throw error;
  }
}

class Answer {
  readonly root: XmlElement;
  readonly #prefix: string;
  readonly #malformed: (what: string) => ObjectStoreError;
  readonly #encoded: boolean;
  readonly #truncated: boolean;

  constructor(root: XmlElement, prefix: string, malformed: (what: string) => ObjectStoreError) {
    this.root = root;
    this.#prefix = prefix;
    this.#malformed = malformed;
    this.#encoded = childText(root, 'EncodingType')?.toLowerCase() === 'url';
    const truncated = childText(root, 'IsTruncated')?.trim().toLowerCase();
    if (truncated !== 'true' && truncated !== 'false')
      throw malformed('the response does not say whether there are more pages');
    this.#truncated = truncated === 'true';
  }

  text(element: XmlElement, name: string): string {
    const text = childText(element, name);
    if (text === undefined) throw this.#malformed(`a <${element.name}> without its <${name}>`);
    return text;
  }

  key(element: XmlElement, name: string): string {
    const key = this.#decode(this.text(element, name));
    if (key.startsWith(this.#prefix)) return key;
    throw this.#malformed(
      `the response contains ${JSON.stringify(key)}, which is outside the requested prefix`,
    );
  }

  time(element: XmlElement, name: string): number {
    const ms = Date.parse(this.text(element, name));
    if (Number.isNaN(ms)) throw this.#malformed(`<${name}> of a <${element.name}> is not a time`);
    return storeTimeMs(ms, element.name);
  }

  object(element: XmlElement): ObjectInfo {
    const sizeBytes = Number(childText(element, 'Size') ?? 0);
    if (!Number.isSafeInteger(sizeBytes) || sizeBytes < 0)
      throw this.#malformed(`<Size> of a <${element.name}> is not a size`);
    return {
      key: this.key(element, 'Key'),
      sizeBytes,
      lastModifiedMs: this.time(element, 'LastModified'),
      etag: unlessEmpty(childText(element, 'ETag')),
    };
  }

  token(keyName: string, idName: string): string | undefined {
    const key = childText(this.root, keyName);
    if (key === undefined) return undefined;
    return `${childText(this.root, idName) ?? ''}\n${this.#decode(key)}`;
  }

  /** The position to continue from. A server that reports more without a new position would cause an endless loop. */
  next(page: string | undefined, token: string | undefined): string | undefined {
    if (!this.#truncated) return undefined;
    if (token === undefined || token === '')
      throw this.#malformed('the response announces more pages but has no position to continue from');
    if (token === page) throw this.#malformed('the listing does not advance');
    return token;
  }

  #decode(text: string): string {
    if (!this.#encoded || !/[%+]/.test(text)) return text;
    try {
      // AWS writes a space as a plus sign, and a plus sign as %2B.
      return decodeURIComponent(text.includes('+') ? text.replaceAll('+', ' ') : text);
    } catch {
      throw this.#malformed(`${JSON.stringify(text)} is not percent-encoded UTF-8`);
    }
  }
}
