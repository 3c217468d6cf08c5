/**
 * A small imitation of Azure Blob Storage, for what Azurite lacks and for tests without it: versions, refusals, soft delete and
 * hierarchical accounts. It has one container, and checks the expiry of a SAS but no signature.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

interface Blob {
  readonly name: string;
  readonly body: string;
  readonly etag: string;
  readonly version: string | undefined;
  readonly snapshot?: string;
  readonly writtenMs: number;
  isCurrent: boolean;
}

interface Answer {
  readonly status: number;
  readonly headers?: Record<string, string>;
  readonly body?: string;
}

const ARROW = 'application/vnd.apache.arrow.stream';
const XML = { 'content-type': 'application/xml' };

export function refusal(status: number, code: string): Answer {
  const body = `<Error><Code>${code}</Code><Message>Refused.</Message></Error>`;
  return { status, headers: { ...XML, 'x-ms-error-code': code }, body };
}

export class AzureEndpoint {
  blobs: Blob[] = [];
  isVersioned = false;
  isHierarchical = false;
  hasSoftDelete = false;
  /** The store's clock minus ours. */
  aheadMs = 0;
  /** Answers a request, or a part of a batch, in place of the store. */
  intercept: (method: string, url: URL) => Answer | undefined = () => undefined;
  /** Sees each request before it is answered. */
  onRequest: (request: IncomingMessage, body: string) => void = () => undefined;
  /** Changes the text of a listing. */
  distortListing: (text: string, query: URLSearchParams) => string = (listing) => listing;
  ignoresConditions = false;
  /** So many requests get no answer, because their connection is closed. */
  connectionsToCut = 0;
  #writes = 0;
  readonly #server = createServer((request, response) => {
    if (this.connectionsToCut-- > 0) return void request.socket.destroy();
    void text(request).then((body) => {
      this.onRequest(request, body);
      const answer = this.#answer(
        request.method ?? '',
        request.url ?? '',
        (name) => request.headers[name]?.toString(),
        body,
      );
      const date = new Date(Date.now() + this.aheadMs).toUTCString();
      response.writeHead(answer.status, {
        date,
        'content-length': Buffer.byteLength(answer.body ?? ''),
        ...answer.headers,
      });
      return response.end(answer.body);
    });
  });

  /** Returns the variables of a Parseable node for it. */
  async start(): Promise<Record<string, string>> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    const { port } = this.#server.address() as AddressInfo;
    return {
      P_AZR_URL: `http://127.0.0.1:${port}/acct`,
      P_AZR_ACCOUNT: 'acct',
      P_AZR_CONTAINER: 'logs',
      P_AZR_ACCESS_KEY: 'a2V5',
    };
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  put(name: string, body = 'x', writtenMs = Date.now() + this.aheadMs): Blob {
    this.#retire(name);
    const nth = ++this.#writes;
    const version = this.isVersioned ? `2026-01-01T00:00:00.${String(nth).padStart(7, '0')}Z` : undefined;
    const blob = { name, body, etag: `0x8D${nth}`, version, writtenMs, isCurrent: true };
    this.blobs.push(blob);
    return blob;
  }

  #retire(name: string): void {
    for (const blob of this.blobs) if (blob.name === name) blob.isCurrent = false;
    this.blobs = this.blobs.filter((blob) => blob.isCurrent || (blob.version ?? blob.snapshot) !== undefined);
  }

  #answer(method: string, path: string, header: (name: string) => string | undefined, body: string): Answer {
    const url = new URL(path, 'http://store');
    const query = url.searchParams;
    const intercepted = this.intercept(method, url);
    if (intercepted !== undefined) return intercepted;
    if (Date.parse(query.get('se') ?? '') <= Date.now() + this.aheadMs)
      return refusal(403, 'AuthenticationFailed');
    // As with a SAS expiration policy.
    if (query.has('se') && !(Date.parse(query.get('st') ?? '') <= Date.now() + this.aheadMs))
      return refusal(403, 'AuthenticationFailed');
    if (query.get('restype') === 'account')
      return { status: 200, headers: { 'x-ms-is-hns-enabled': String(this.isHierarchical) } };
    if (query.get('restype') === 'service') {
      const policy = `<DeleteRetentionPolicy><Enabled>${this.hasSoftDelete}</Enabled></DeleteRetentionPolicy>`;
      return {
        status: 200,
        headers: XML,
        body: `<StorageServiceProperties>${policy}</StorageServiceProperties>`,
      };
    }
    const [, , container, ...segments] = url.pathname.split('/');
    if (container !== 'logs') return refusal(404, 'ContainerNotFound');
    // An account that has this format answers in it. The SDK reads an empty body as an empty listing.
    if (header('accept')?.includes(ARROW)) return { status: 200, headers: { 'content-type': ARROW } };
    if (query.get('comp') === 'list') return this.#list(query);
    if (query.get('comp') === 'batch') return this.#batch(body);
    const name = decodeURIComponent(segments.join('/'));
    const current = this.blobs.find((blob) => blob.name === name && blob.isCurrent);
    if (method === 'PUT') {
      if (!this.ignoresConditions && current !== undefined && header('if-none-match') === '*')
        return refusal(409, 'BlobAlreadyExists');
      if (![undefined, `"${current?.etag}"`].includes(header('if-match')))
        return refusal(412, 'ConditionNotMet');
      const { version } = this.put(name, body);
      return { status: 201, headers: version === undefined ? {} : { 'x-ms-version-id': version } };
    }
    const id = query.get('versionid') ?? query.get('snapshot');
    const blob =
      id === null
        ? current
        : this.blobs.find((each) => each.name === name && (each.snapshot ?? each.version) === id);
    if (blob === undefined) return refusal(404, 'BlobNotFound');
    if (method === 'GET') return { status: 200, headers: { etag: `"${blob.etag}"` }, body: blob.body };
    if (id !== null) {
      if (blob.isCurrent) return refusal(403, 'OperationNotAllowedOnRootBlob');
      this.blobs = this.blobs.filter((each) => each !== blob);
      return { status: 202 };
    }
    if (!this.ignoresConditions && ![undefined, `"${blob.etag}"`].includes(header('if-match')))
      return refusal(412, 'ConditionNotMet');
    const others = this.blobs.filter((each) => each.name !== name || each.snapshot === undefined);
    if (others.length < this.blobs.length && header('x-ms-delete-snapshots') !== 'include')
      return refusal(409, 'SnapshotsPresent');
    this.blobs = others;
    this.#retire(name);
    return { status: 202 };
  }

  #list(query: URLSearchParams): Answer {
    const include = query.get('include') ?? '';
    if (include.includes('snapshots') && query.has('delimiter')) return refusal(400, 'InvalidQueryParameter');
    const isShown = ({ isCurrent, snapshot }: Blob): boolean =>
      isCurrent || include.includes(snapshot === undefined ? 'versions' : 'snapshots');
    const all = this.blobs
      .filter((blob) => blob.name.startsWith(query.get('prefix') ?? '') && isShown(blob))
      .sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name)));
    const from = Number(query.get('marker'));
    const to = from + Number(query.get('maxresults') ?? 5_000);
    const tag = (name: string, value: unknown): string =>
      value === undefined ? '' : `<${name}>${value as string}</${name}>`;
    const items = all.slice(from, to).map(({ name, body, etag, version, snapshot, writtenMs, isCurrent }) => {
      const ids =
        tag('Snapshot', snapshot) +
        tag('VersionId', version) +
        tag('IsCurrentVersion', (version && isCurrent) || undefined);
      const properties =
        tag('Last-Modified', new Date(writtenMs).toUTCString()) +
        tag('Etag', etag) +
        tag('Content-Length', body.length);
      return tag('Blob', tag('Name', name) + ids + tag('Properties', properties));
    });
    const content = tag('Blobs', items.join('')) + tag('NextMarker', to < all.length ? to : '');
    return {
      status: 200,
      headers: XML,
      body: `<EnumerationResults ContainerName="logs">${this.distortListing(content, query)}</EnumerationResults>`,
    };
  }

  #batch(body: string): Answer {
    const parts = [
      ...body.matchAll(/Content-ID: (\d+)\r\n\r\nDELETE (\S+) HTTP\/1.1\r\n(.*?)\r\n\r\n/gs),
    ].map(([, id, path = '', head = '']) => {
      const header = (name: string) => new RegExp(`^${name}: (.*)$`, 'im').exec(head)?.[1];
      const { status, headers } = this.#answer('DELETE', path, header, '');
      const code = headers?.['x-ms-error-code'];
      return `--b\r\nContent-ID: ${id}\r\n\r\nHTTP/1.1 ${status} Status\r\n${code ? `x-ms-error-code: ${code}\r\n` : ''}\r\n`;
    });
    return {
      status: 202,
      headers: { 'content-type': 'multipart/mixed; boundary=b' },
      body: `${parts.join('')}--b--`,
    };
  }
}
