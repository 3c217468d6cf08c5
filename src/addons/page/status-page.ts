/**
 * The status page of a node, for people with a browser. It only reads.
 *
 *   /                  the page, without data
 *   /status/events     the status of the cluster, once a second, as server-sent events
 *   /status/streams    one page of the list of streams, as JSON
 *   /status/stream     one stream, as JSON
 *   /status/usage      totals and history of storage use, as JSON
 *
 * The page asks for its data with `fetch`, because it has to send a token and an EventSource cannot.
 */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import type { Principal } from '../../service/access/roles.js';
import { SextonError } from '../../shared/errors.js';
import { packagePath } from '../../shared/package-path.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import type { Caller } from '../../service/server/grpc/call-scope.js';
import { streamDetails, searchStreams } from './streams.js';
import { UsageReader } from './usage.js';
import type { StreamDetails, StreamList, Usage } from './status-document.js';
import { StatusFeed, type StatusFeedDeps, type ViewerAccess } from './status-feed.js';
import { StatusSources } from './status-sources.js';

const SEARCH_TIMEOUT_MS = 10_000;

export class StatusPage {
  readonly #deps: StatusFeedDeps;
  readonly #feed: StatusFeed;
  readonly #sources: StatusSources;
  #html: Promise<PageHtml> | undefined;

  constructor(deps: StatusFeedDeps) {
    this.#deps = deps;
    this.#feed = new StatusFeed(deps);
    this.#sources = new StatusSources(deps);
  }

  html(): Promise<PageHtml> {
    return (this.#html ??= readPageHtml());
  }

  /** Answers with events until the viewer leaves. */
  watch(response: ServerResponse, access: ViewerAccess): void {
    this.#feed.add(response, access);
  }

  streams(query: URLSearchParams, principal: Principal): Promise<StreamList> {
    return this.#answer(principal, (usage, caller) =>
      searchStreams(this.#deps.node.streams, usage, query, caller),
    );
  }

  stream(query: URLSearchParams, principal: Principal): Promise<StreamDetails> {
    return this.#answer(principal, (usage, caller) =>
      streamDetails({ node: this.#deps.node, usage, leader: this.#sources }, query, caller),
    );
  }

  usage(principal: Principal): Promise<Usage> {
    return this.#answer(principal, (usage) => usage.overview());
  }

  stop(): void {
    this.#feed.stop();
    this.#sources.close();
  }

  #answer<Answer>(
    principal: Principal,
    read: (usage: UsageReader, caller: Caller) => Promise<Answer>,
  ): Promise<Answer> {
    const usage = new UsageReader((request) => this.#sources.usage(request, principal));
    const error = (): Error => new SextonError('DEADLINE_EXCEEDED', 'the search took too long');
    return withTimeLimit({ clock: this.#deps.clock, limitMs: SEARCH_TIMEOUT_MS, error }, (signal) =>
      read(usage, { signal, deadlineMs: SEARCH_TIMEOUT_MS, principal }),
    );
  }
}

// ------------------------------------------------------------------------------------------------- the page

const PAGE_DIRECTORY = packagePath('src/addons/page/browser/');

/** Each file after those that it imports. */
const SCRIPTS = [
  'format.js',
  'elements.js',
  'charts.js',
  'size-chart.js',
  'connection.js',
  'resource.js',
  'address.js',
  'storage.js',
  'alarms.js',
  'members.js',
  'summary.js',
  'guards.js',
  'purges.js',
  'streams.js',
  'decisions.js',
  'stream-view.js',
  'store.js',
  'main.js',
];

export interface PageHtml {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/**
 * Puts the page together from the files in `browser/`: one document without any request for style or script. It has no data of the
 * cluster, and therefore needs no credentials.
 */
async function readPageHtml(): Promise<PageHtml> {
  const read = (name: string): Promise<string> => readFile(PAGE_DIRECTORY + name, 'utf8');
  const [html, style, ...modules] = await Promise.all(['page.html', 'page.css', ...SCRIPTS].map(read));
  const script = modules.map(withoutModules).join('');
  const body = (html ?? '')
    .replace('<style></style>', () => `<style>${style ?? ''}</style>`)
    .replace('<script type="module"></script>', () => `<script type="module">${script}</script>`);
  const policy = [
    "default-src 'none'",
    `style-src ${hashOf(style ?? '')}`,
    `script-src ${hashOf(script)}`,
    "connect-src 'self'",
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ];
  return {
    headers: {
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': policy.join('; '),
      'cache-control': 'no-cache',
      'cross-origin-opener-policy': 'same-origin',
      'referrer-policy': 'no-referrer',
      'x-content-type-options': 'nosniff',
    },
    body,
  };
}

/** All files share the scope of one module, so that they need neither imports nor exports. */
function withoutModules(text: string): string {
  return text.replace(/^import [^;]*;\n/gm, '').replace(/^export /gm, '');
}

function hashOf(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
}
