/**
 * The status page of a node, for people with a browser. It only reads.
 *
 *   /                  the page, without data
 *   /status/events     the status of the cluster, once a second, as server-sent events
 *   /status/streams    one page of the list of streams, as JSON
 *
 * The page asks for the last two with `fetch`, because it has to send a token and an EventSource cannot.
 */
import type { ServerResponse } from 'node:http';
import type { Principal } from '../../access/roles.js';
import { SextonError } from '../../shared/errors.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import { type PageHtml, readPageHtml } from './page-html.js';
import type { StreamList } from './status-document.js';
import { StatusFeed, type StatusFeedDeps, type ViewerAccess } from './status-feed.js';
import { searchStreams } from './stream-search.js';

const SEARCH_TIMEOUT_MS = 10_000;

export class StatusPage {
  readonly #deps: StatusFeedDeps;
  readonly #feed: StatusFeed;
  #html: Promise<PageHtml> | undefined;

  constructor(deps: StatusFeedDeps) {
    this.#deps = deps;
    this.#feed = new StatusFeed(deps);
  }

  html(): Promise<PageHtml> {
    return (this.#html ??= readPageHtml());
  }

  /** Answers with events until the viewer leaves. */
  watch(response: ServerResponse, access: ViewerAccess): void {
    this.#feed.add(response, access);
  }

  streams(query: URLSearchParams, principal: Principal): Promise<StreamList> {
    const { clock, node } = this.#deps;
    const error = (): Error => new SextonError('DEADLINE_EXCEEDED', 'the search took too long');
    return withTimeLimit({ clock, limitMs: SEARCH_TIMEOUT_MS, error }, (signal) =>
      searchStreams(node.streams, query, { signal, deadlineMs: SEARCH_TIMEOUT_MS, principal }),
    );
  }

  stop(): void {
    this.#feed.stop();
  }
}
