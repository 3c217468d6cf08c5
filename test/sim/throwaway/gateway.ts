/** The production code of the gateway for deletes, without its sockets. */
import { BACKOFF } from '../../../src/addons/parseable/catalog-follower.js';
import { Caller } from '../../../src/addons/parseable/gateway/caller.js';
import { CatalogLink, gatewaySessions } from '../../../src/addons/parseable/gateway/catalog-link.js';
import { deleteStream, type DeleteStreamDeps } from '../../../src/addons/parseable/gateway/delete-stream.js';
import { passDelete, type PassDeleteDeps } from '../../../src/addons/parseable/gateway/pass-delete.js';
import { UpstreamPool } from '../../../src/addons/parseable/gateway/upstreams.js';
import { SextonError } from '../../../src/shared/errors.js';
import { DAY_MS } from '../../../src/shared/time-units.js';
import { authorizationOf, EDITOR, NODE_URL } from '../gateway/parseable.js';
import type { Stage } from '../scenes/stage.js';
import { BROKEN_WRITE_MS, type SlowParseable, WRITE_TIMEOUT_MS } from './parseable.js';

const LIMITS = { staleAfterMs: 15_000, brokenWriteMs: BROKEN_WRITE_MS, entriesMax: 100, namesMax: 100 };
const SESSION = { ttlMs: 30_000, uploadDeadlineMs: WRITE_TIMEOUT_MS + BROKEN_WRITE_MS };
const TIMEOUT_MS = 10_000;
const HEADERS = { authorization: authorizationOf(EDITOR) };

export class Gateway {
  readonly #deps: DeleteStreamDeps & PassDeleteDeps;
  readonly #ending = new AbortController();

  constructor(stage: Stage, parseable: SlowParseable, host: string) {
    const client = stage.clientAt(host);
    const shared = {
      client,
      clock: stage.clock,
      random: stage.random.fork(`link of ${host}`),
      logger: stage.trace.logger(host),
    };
    const link = new CatalogLink(
      { ...LIMITS, nodeId: host, keepsActive: false, backoff: BACKOFF },
      { ...shared, ...gatewaySessions(client, SESSION) },
    );
    const pool = new UpstreamPool([NODE_URL], '--node');
    const caller = new Caller({ ...shared, http: parseable.port(), pool, timeoutMs: TIMEOUT_MS });
    this.#deps = {
      ...shared,
      link,
      caller,
      gracePeriodMs: DAY_MS,
      adoptTimeoutMs: TIMEOUT_MS,
      writeTimeoutMs: WRITE_TIMEOUT_MS,
    };
    link.run(this.#ending.signal).catch((error: unknown) => {
      if (!(error instanceof SextonError && error.reason === 'CLUSTER_REPLACED')) stage.loop.surprised(error);
    });
  }

  get isReady(): boolean {
    return this.#deps.link.unknownBecause() === undefined;
  }

  /** Its session expires, but a delete that it has sent continues. */
  die(): void {
    this.#ending.abort();
  }

  async delete(name: string): Promise<void> {
    if (!this.isReady) return;
    const stream = { tenant: '', name };
    const { signal } = new AbortController();
    const { kind } = await deleteStream(this.#deps, stream, HEADERS, signal);
    if (kind === 'throwaway') await passDelete(this.#deps, stream, HEADERS, signal);
  }
}
