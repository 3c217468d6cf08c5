/**
 * Requests one page of a listing, and reads its fields.
 *
 * A listing decides what is deleted and what counts as gone. Therefore a response is accepted only if it is complete (P4): it
 * has the expected root element, says whether there is more and where to continue, and has no key outside the requested prefix.
 * If a server ignored `prefix`, we would otherwise delete live objects.
 */
import { unlessEmpty } from '../../../shared/absent.js';
import { ObjectStoreError, type CallOptions, type ObjectInfo } from '../object-store.js';
import { storeTimeMs } from '../store-numbers.js';
import { ENDPOINT_REMEDY } from './errors.js';
import type { S3Transport } from './transport.js';
import { childText, parseXml, textOf, XmlError, type XmlElement } from './xml.js';

/**
 * About 200 keys. Such a page does not wait for a turn: the check for a new incarnation (P12) should be fresh when its
 * delete is sent.
 */
const SHORT_PAGE_BYTES = 64 * 1024;
/** The name of Google's header in requests that are signed as for AWS. */
const INTEROP_HEADER = { 'x-amz-interop-list-objects-format': 'enabled' };

type Query = Readonly<Record<string, string>> & { readonly prefix: string };
type RootName = 'ListBucketResult' | 'ListVersionsResult' | 'ListMultipartUploadsResult';

/** Throws UNSUPPORTED if the server does not know the listing and answers with one of objects, and TRANSIENT for a malformed response. */
export async function requestPage(
  transport: S3Transport,
  query: Query,
  rootName: RootName,
  doing: string,
  call: CallOptions,
): Promise<Answer> {
  const { listings, where } = transport;
  const malformed = (what: string, remedy?: string): ObjectStoreError =>
    new ObjectStoreError('TRANSIENT', 'MalformedAnswer', `${doing} at ${where}: ${what}`, { remedy });
  const read = async (asked: Query, hasInteropHeader: boolean): Promise<XmlElement> => {
    const headers = hasInteropHeader ? INTEROP_HEADER : {};
    const response = await transport.call({ method: 'GET', query: asked, headers }, doing, call);
    if (response.body.length > SHORT_PAGE_BYTES) await transport.turns.take();
    const body = textOf(response);
    if (/^\s*<(!doctype )?html/i.test(body)) throw malformed('the response is a web page', ENDPOINT_REMEDY);
    try {
      return parseXml(body);
    } catch (error) {
      if (error instanceof XmlError) throw malformed(`the response is not complete XML: ${error.message}`);
      throw error;
    }
  };
  const isOfVersions = rootName === 'ListVersionsResult';
  const hasInteropHeader = isOfVersions && listings.needsInteropHeader;
  let root = await read(query, hasInteropHeader);
  if (isOfVersions && !hasInteropHeader && root.name === 'ListBucketResult') {
    root = await read(query, true);
    listings.needsInteropHeader ||= root.name === rootName;
  }
  if (root.name !== rootName) {
    const error = malformed(`the response is a <${root.name}>, not a <${rootName}>`);
    throw root.name === 'ListBucketResult'
      ? new ObjectStoreError('UNSUPPORTED', error.code, error.message)
      : error;
  }
  // AWS writes a space as a plus sign, and a plus sign as %2B. Some servers leave a plus sign as it is. Only such a server repeats
  // the text when it is asked for the key with the plus sign.
  const text =
    listings.plusMeans === undefined && isEncoded(root)
      ? keyTexts(root).find((key) => key.includes('+'))
      : undefined;
  if (text !== undefined) {
    const { 'list-type': listType, delimiter } = query;
    const again = {
      ...(listType === undefined ? { versions: '' } : { 'list-type': listType }),
      ...(delimiter === undefined ? {} : { delimiter }),
      'encoding-type': 'url',
      'max-keys': '1',
      prefix: decodeKey(text, '+', malformed),
    };
    const repeated = keyTexts(await read(again, isOfVersions && listings.needsInteropHeader));
    listings.plusMeans = repeated.some((key) => key.startsWith(text)) ? '+' : ' ';
  }
  return new Answer(root, query.prefix, listings.plusMeans ?? ' ', malformed);
}

/** Google Cloud Storage spells the element with a hyphen, except with `list-type=2`. */
function isEncoded(root: XmlElement): boolean {
  return (childText(root, 'EncodingType') ?? childText(root, 'Encoding-Type'))?.toLowerCase() === 'url';
}

/** The keys and folders of a page, as they are written. */
function keyTexts(root: XmlElement): string[] {
  return root.children.map((element) => childText(element, 'Key') ?? childText(element, 'Prefix') ?? '');
}

function decodeKey(text: string, plusMeans: string, malformed: (what: string) => ObjectStoreError): string {
  if (!/[%+]/.test(text)) return text;
  try {
    return decodeURIComponent(text.includes('+') ? text.replaceAll('+', plusMeans) : text);
  } catch {
    throw malformed(`${JSON.stringify(text)} is not percent-encoded UTF-8`);
  }
}

/**
 * V8 keeps a substring as a view of the whole text, so each key in a report would keep its page alive. To slice a joined text, V8
 * first copies its parts.
 */
function ownCopy(text: string): string {
  return ` ${text}`.slice(1);
}

class Answer {
  readonly root: XmlElement;
  readonly #prefix: string;
  readonly #malformed: (what: string) => ObjectStoreError;
  readonly #encoded: boolean;
  readonly #plusMeans: string;

  constructor(
    root: XmlElement,
    prefix: string,
    plusMeans: string,
    malformed: (what: string) => ObjectStoreError,
  ) {
    this.root = root;
    this.#prefix = prefix;
    this.#plusMeans = plusMeans;
    this.#malformed = malformed;
    this.#encoded = isEncoded(root);
  }

  text(element: XmlElement, name: string): string {
    const text = childText(element, name);
    if (text === undefined) throw this.#malformed(`a <${element.name}> without its <${name}>`);
    return text;
  }

  key(element: XmlElement, name: string): string {
    const key = ownCopy(this.#decode(this.text(element, name)));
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
      etag: unlessEmpty(ownCopy(childText(element, 'ETag') ?? '')),
    };
  }

  token(keyName: string, idName: string): string | undefined {
    const key = childText(this.root, keyName);
    if (key === undefined) return undefined;
    return `${childText(this.root, idName) ?? ''}\n${this.#decode(key)}`;
  }

  /**
   * The position to continue from. A server that reports more without a new position would cause an endless loop. `isEnd`: other
   * signs show that this is the last page. They count only if the response does not say it.
   */
  next(page: string | undefined, token: string | undefined, isEnd = false): string | undefined {
    const truncated = childText(this.root, 'IsTruncated')?.trim().toLowerCase();
    if (truncated === 'false' || (truncated === undefined && isEnd)) return undefined;
    if (truncated !== 'true') throw this.#malformed('the response does not say whether there are more pages');
    if (token === undefined || token === '')
      throw this.#malformed('the response announces more pages but has no position to continue from');
    if (token === page) throw this.#malformed('the listing does not advance');
    return token;
  }

  #decode(text: string): string {
    return this.#encoded ? decodeKey(text, this.#plusMeans, this.#malformed) : text;
  }
}
