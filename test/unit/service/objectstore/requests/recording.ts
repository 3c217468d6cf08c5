/** Writes requests down in a form that is the same in every run, on every machine, and with every version in a user agent. */
import type { IncomingHttpHeaders } from 'node:http';

export interface SeenRequest {
  readonly method: string;
  readonly path: string;
  readonly query: Iterable<readonly [name: string, value: string]>;
  readonly headers: IncomingHttpHeaders;
}

/** Of these parameters and headers only the name is recorded. Their values depend on the time, the port, the order or chance. */
const VARYING = new Set([
  'amz-sdk-invocation-id',
  'blockid',
  'content-length',
  'content-md5',
  'host',
  'partnumber',
  'se',
  'sig',
  'st',
  'user-agent',
  'version-id-marker',
  'versionid',
  'x-amz-checksum-crc32',
  'x-amz-credential',
  'x-amz-date',
  'x-amz-expires',
  'x-amz-signature',
  'x-amz-user-agent',
  'x-ms-client-request-id',
  'x-ms-date',
]);

const UUID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

function isVarying(name: string): boolean {
  return VARYING.has(name.toLowerCase());
}

function shown(name: string, value: string): string {
  // The scheme, and for S3 the headers that are signed.
  if (name === 'authorization')
    return value
      .replace(/ (.*(?=SignedHeaders)|\w+:.*)/, ' ')
      .replace(/, Signature=.*/, '')
      .trim();
  // Only the quotes of an etag matter.
  if (name === 'if-match') return value.replace(/\w+/, 'ETAG');
  return value.replace(/^[0-9a-f]{64}$/, 'SHA256');
}

export class Recording {
  readonly #sections: string[] = [];
  #requests = new Set<string>();

  add({ method, path, query, headers }: SeenRequest): void {
    const parameters = Array.from(
      query,
      ([name, value]) => `${name}=${isVarying(name) ? '*' : value}`,
    ).sort();
    const names = Object.keys(headers).sort();
    const lines = [
      `${method} ${path}${parameters.length === 0 ? '' : '?'}${parameters.join('&')}`,
      ...names
        .filter((name) => !isVarying(name))
        .map((name) => `  ${name}: ${shown(name, String(headers[name]))}`),
      `  with any value: ${names.filter(isVarying).join(', ') || 'none'}`,
    ];
    this.#requests.add(lines.join('\n').replaceAll(UUID, 'UUID'));
  }

  /** Records each distinct request of `work`. They are sorted, because some are sent in parallel. */
  async section<Result>(title: string, work: () => Promise<Result>): Promise<Result> {
    this.#requests = new Set();
    const result = await work();
    this.#sections.push(`# ${title}`, ...[...this.#requests].sort());
    return result;
  }

  get text(): string {
    return `${this.#sections.join('\n\n')}\n`;
  }
}
