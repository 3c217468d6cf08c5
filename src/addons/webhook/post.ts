/** One request to the receiver. Its result never contains a part of the URL, although errors and answers often quote one. */
import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { unescape } from 'node:querystring';
import type { Clock } from '../../shared/clock.js';
import { isProxyException } from '../../shared/proxy-exceptions.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import { SECOND_MS } from '../../shared/time-units.js';

const POST_MS_MAX = 10 * SECOND_MS;
/** Slack explains a refusal in one such word, for example `channel_is_archived`. */
const ERROR_WORD = /^[a-z]+(?:_[a-z]+){1,5}$/;
const ERROR_WORD_BYTES_MAX = 60;

export interface PostFailure {
  readonly cause: string;
  /** From `Retry-After`. */
  readonly retryAfterMs?: number;
}

/** Undefined: the receiver has accepted the message. */
export type Post = (url: string, body: object, signal: AbortSignal) => Promise<PostFailure | undefined>;

interface MachineProxy {
  /** Messages name only this, because the URL may contain a password. */
  readonly variable: string;
  readonly url: string;
}

/** The result never rejects. */
export function httpPost(clock: Clock, env: NodeJS.ProcessEnv): Post {
  return async (text, body, signal) => {
    const url = new URL(text);
    const proxy = proxyFor(url, env);
    if (proxy !== undefined && !/^https?:$/.test(URL.parse(proxy.url)?.protocol ?? ''))
      return { cause: `${proxy.variable} must name a proxy as http://HOST:PORT or https://HOST:PORT` };
    const late = new Error(`the receiver has not answered within ${POST_MS_MAX / SECOND_MS} s`);
    const limit = { clock, limitMs: POST_MS_MAX, error: () => late, signal };
    const failure = await withTimeLimit(limit, (limited) => exchange(url, proxy, body, limited)).catch(
      (error: unknown) => ({ cause: error === late ? late.message : causeOf(error) }),
    );
    const route = proxy === undefined ? 'no proxy was used' : `the proxy in ${proxy.variable} was used`;
    return failure && { ...failure, cause: `${failure.cause}; ${route}` };
  };
}

function proxyFor(url: URL, env: NodeJS.ProcessEnv): MachineProxy | undefined {
  if (isProxyException(env, url)) return undefined;
  const name = url.protocol === 'https:' ? 'https_proxy' : 'http_proxy';
  for (const variable of [name, name.toUpperCase()]) {
    const value = env[variable]?.trim();
    // Like curl, this takes `host:port` alone.
    if (value) return { variable, url: value.includes('://') ? value : `http://${value}` };
  }
  return undefined;
}

/** It follows no redirect. One could lead away from https, and most kinds turn the request into a GET without the message. */
async function exchange(
  url: URL,
  proxy: MachineProxy | undefined,
  body: object,
  signal: AbortSignal,
): Promise<PostFailure | undefined> {
  const { Agent, request } = url.protocol === 'https:' ? https : http;
  // An agent of its own keeps the proxy from all other requests. Its timeout ends a tunnel that the proxy never opens.
  const proxyEnv = proxy && { http_proxy: proxy.url, https_proxy: proxy.url };
  const agent = new Agent({ proxyEnv, timeout: POST_MS_MAX + SECOND_MS });
  const { username, password, origin, pathname, search } = url;
  try {
    const sent = request(`${origin}${pathname}${search}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'user-agent': 'sexton' },
      // Node's own decoding refuses a password with a bare percent sign.
      auth: username + password === '' ? undefined : `${unescape(username)}:${unescape(password)}`,
      agent,
      signal,
    }).end(JSON.stringify(body));
    // Until the answer begins, `once` reports an error. Later the answer does.
    sent.on('error', () => undefined);
    const [answer] = (await once(sent, 'response')) as [IncomingMessage];
    return await refusalIn(answer, url);
  } finally {
    agent.destroy();
  }
}

async function refusalIn(answer: IncomingMessage, { href }: URL): Promise<PostFailure | undefined> {
  const { statusCode = 0, headers } = answer;
  if (statusCode >= 200 && statusCode < 300) return undefined;
  const word = await beginningOf(answer);
  const detail = ERROR_WORD.test(word) && !href.includes(word) ? ` (${word})` : '';
  const seconds = headers['retry-after'] ?? '';
  return {
    cause: `the receiver answers with the HTTP status ${statusCode}${detail}`,
    ...(/^\d+$/.test(seconds) && { retryAfterMs: Number(seconds) * SECOND_MS }),
  };
}

/** Reads only the first chunk. Leaving the loop cancels the rest. */
async function beginningOf(answer: AsyncIterable<Buffer>): Promise<string> {
  for await (const chunk of answer) return chunk.toString('utf8', 0, ERROR_WORD_BYTES_MAX).trim();
  return '';
}

/** The message of the error names the host, but its code does not. */
function causeOf(error: unknown): string {
  const { code = 'unknown error', statusCode } = error as { code?: string; statusCode?: number };
  return code === 'ERR_PROXY_TUNNEL' && statusCode !== undefined
    ? `the proxy refuses the connection with the HTTP status ${statusCode}`
    : `the receiver cannot be reached (${code})`;
}
