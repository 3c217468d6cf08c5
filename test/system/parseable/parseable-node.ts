/** One Parseable node, called as its own clients call it: events in, SQL, and the calls on streams. */

const CALL_TIMEOUT_MS = 60_000;
/** SQL looks at events of this long before now: longer than any run, shorter than the life of test data. */
const LOOK_BACK_MS = 24 * 3_600_000;
const LOOK_AHEAD_MS = 600_000;

export interface Credentials {
  readonly username: string;
  readonly password: string;
}

interface Answer {
  readonly status: number;
  readonly text: string;
}

/** `events` is undefined when the node refuses the query; `text` is what it said. */
export interface SqlCount {
  readonly events: number | undefined;
  readonly text: string;
}

export class ParseableNode {
  readonly url: string;
  readonly #authorization: string;

  constructor(url: string, { username, password }: Credentials) {
    this.url = url;
    this.#authorization = `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
  }

  /** As clients send: Parseable makes a stream of a name that it does not know. The answer's status. */
  async ingest(stream: string, events: readonly object[]): Promise<number> {
    return (await this.#call('POST', '/api/v1/ingest', events, { 'x-p-stream': stream })).status;
  }

  /** The same for a steady shipper, which keeps its connections. Rejects after the time limit. */
  ingestWithin(stream: string, events: readonly object[], timeoutMs: number): Promise<Answer> {
    return this.#call(
      'POST',
      '/api/v1/ingest',
      events,
      { 'x-p-stream': stream, connection: 'keep-alive' },
      timeoutMs,
    );
  }

  /** Creates a user and a role of that name, which may send events to any stream. */
  async createShipper(name: string): Promise<Credentials> {
    await this.#succeed('PUT', `/api/v1/role/${name}`, [{ privilege: 'ingestor' }]);
    return { username: name, password: await this.#succeed('POST', `/api/v1/user/${name}`, [name]) };
  }

  /** The field `number` of every event that SQL sees. */
  async numbers(stream: string): Promise<readonly number[]> {
    const text = await this.#succeed('POST', '/api/v1/query', queryOf(`select "number" from "${stream}"`));
    return (JSON.parse(text) as readonly { readonly number: number }[]).map(({ number }) => number);
  }

  /** `spans`: an OTLP request in JSON. The answer's status. */
  async trace(stream: string, spans: object): Promise<number> {
    const headers = { 'x-p-stream': stream, 'x-p-log-source': 'otel-traces' };
    return (await this.#call('POST', '/v1/traces', spans, headers)).status;
  }

  /** To a stream that the node knows; any name fits into a path, ASCII alone into a header. The answer's status. */
  async append(stream: string, events: readonly object[]): Promise<number> {
    return (await this.#call('POST', pathOf(stream), events)).status;
  }

  /** How many events SQL sees. A stream none of whose events has been uploaded has no columns yet: 0. */
  async count(stream: string): Promise<SqlCount> {
    const query = queryOf(`select count(*) as n from "${stream}"`);
    const { status, text } = await this.#call('POST', '/api/v1/query', query);
    if (status !== 200) return { events: text.includes('No field named') ? 0 : undefined, text };
    const [row] = JSON.parse(text) as readonly { readonly n: number }[];
    return { events: row?.n ?? 0, text };
  }

  /** The status of `POST /api/v1/counts`, which draws the console's histograms, for the time since then. */
  async countsStatus(stream: string, sinceMs: number): Promise<number> {
    const range = { startTime: new Date(sinceMs).toISOString(), endTime: new Date().toISOString() };
    return (await this.#call('POST', '/api/v1/counts', { stream, ...range, numBins: 1 })).status;
  }

  /** Those of the console's three lists that mention the stream. */
  async consoleListsWith(stream: string): Promise<readonly string[]> {
    const found: string[] = [];
    for (const [method, path, body] of [
      ['GET', 'home', undefined],
      ['GET', `home/search?key=${stream}`, undefined],
      ['POST', 'datasets', {}],
    ] as const) {
      const { status, text } = await this.#call(method, `/api/prism/v1/${path}`, body);
      if (status !== 200) throw new Error(`${this.url} answers ${status} at ${path}: ${text.slice(0, 200)}`);
      if (text.includes(`"${stream}"`)) found.push(path);
    }
    return found;
  }

  /** Creates it. The answer's status. */
  async create(stream: string, headers: Readonly<Record<string, string>> = {}): Promise<number> {
    return (await this.#call('PUT', pathOf(stream), undefined, headers)).status;
  }

  /** Deletes it by Parseable's own call. The answer's status. */
  async remove(stream: string): Promise<number> {
    return (await this.removeWithAnswer(stream)).status;
  }

  removeWithAnswer(stream: string): Promise<Answer> {
    return this.#call('DELETE', pathOf(stream));
  }

  /** The answer's status. */
  async setRetention(stream: string, rules: readonly object[]): Promise<number> {
    return (await this.#call('PUT', `${pathOf(stream)}/retention`, rules)).status;
  }

  async retention(stream: string): Promise<readonly object[]> {
    return JSON.parse((await this.#call('GET', `${pathOf(stream)}/retention`)).text) as readonly object[];
  }

  /** Whether the node knows the stream. */
  async holds(stream: string): Promise<boolean> {
    const { status, text } = await this.#call('GET', `${pathOf(stream)}/info`);
    if (status === 200) return true;
    if (status === 404) return false;
    throw new Error(`${this.url} answers ${status} for the info of ${stream}: ${text.slice(0, 200)}`);
  }

  /** Names of all streams that the deployment lists. */
  async streams(): Promise<readonly string[]> {
    const { status, text } = await this.#call('GET', '/api/v1/logstream');
    if (status !== 200) throw new Error(`${this.url} answers ${status} for the list of streams`);
    return (JSON.parse(text) as readonly { readonly name: string }[]).map(({ name }) => name);
  }

  /** As this query node lists them. */
  async runningIngestUrls(): Promise<readonly string[]> {
    const text = await this.#succeed('GET', '/api/v1/cluster/info', undefined);
    const rows = JSON.parse(text) as { domain_name: string; node_type: string; reachable: boolean }[];
    return rows
      .filter((row) => row.reachable && row.node_type === 'ingestor')
      .map((row) => new URL(row.domain_name).origin);
  }

  /** What the node says of itself; throws when it cannot be reached or does not accept the credentials. */
  async about(): Promise<{ readonly version: string; readonly mode: string }> {
    const { status, text } = await this.#call('GET', '/api/v1/about');
    if (status !== 200) throw new Error(`${this.url} answers ${status} at /api/v1/about`);
    return JSON.parse(text) as { readonly version: string; readonly mode: string };
  }

  async majorVersion(): Promise<number> {
    return Number.parseInt((await this.about()).version.replace(/^v/, ''));
  }

  /** Whether it answers at all. */
  async isReachable(): Promise<boolean> {
    return (await this.#readiness()) !== undefined;
  }

  async isReady(): Promise<boolean> {
    return (await this.#readiness()) === 200;
  }

  /** Undefined: not reachable. */
  async #readiness(): Promise<number | undefined> {
    try {
      return (await this.#call('GET', '/api/v1/readiness')).status;
    } catch {
      return undefined;
    }
  }

  /** The text of the answer. Throws unless its status is 200. */
  async #succeed(method: string, path: string, body: unknown): Promise<string> {
    const { status, text } = await this.#call(method, path, body);
    if (status !== 200) throw new Error(`${this.url} answers ${status} at ${path}: ${text.slice(0, 200)}`);
    return text;
  }

  async #call(
    method: string,
    path: string,
    body?: unknown,
    headers: Readonly<Record<string, string>> = {},
    timeoutMs = CALL_TIMEOUT_MS,
  ): Promise<Answer> {
    const response = await fetch(`${this.url}${path}`, {
      method,
      redirect: 'error',
      signal: AbortSignal.timeout(timeoutMs),
      headers: {
        // Parseable closes an idle connection after 5 s. On a busy machine, that can hit the next request.
        connection: 'close',
        authorization: this.#authorization,
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...headers,
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    return { status: response.status, text: await response.text() };
  }
}

function queryOf(sql: string): object {
  const nowMs = Date.now();
  return {
    query: sql,
    startTime: new Date(nowMs - LOOK_BACK_MS).toISOString(),
    endTime: new Date(nowMs + LOOK_AHEAD_MS).toISOString(),
  };
}

function pathOf(stream: string): string {
  return `/api/v1/logstream/${encodeURIComponent(stream)}`;
}
