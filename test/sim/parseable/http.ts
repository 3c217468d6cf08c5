/** HTTP between hosts of the simulated network and the Parseable nodes. */
import {
  HttpFailure,
  type HttpAnswer,
  type HttpPort,
  type HttpRequest,
} from '../../../src/addons/parseable/http-call.js';
import type { Network } from '../network.js';
import type { ProcessScope } from '../process-scope.js';
import type { Scheduler } from '../scheduler.js';
import type { Sent } from './forget-oracle.js';
import { HelpersLooks } from './helpers-looks.js';
import { LIST_PATH, streamCall, type NodeAnswer, type NodeRequest } from './node-process.js';
import type { ParseableNode } from './node.js';

export interface HttpDeps {
  readonly scheduler: Scheduler;
  readonly network: Network;
  readonly nodeAt: (host: string) => ParseableNode | undefined;
  /** Called when the helper learns that a node had held a stream until the request to forget it. */
  readonly heldUntilAsked: (host: string, name: string) => void;
  /** Called when a delete leaves the helper. */
  readonly deleteSent: (node: ParseableNode, name: string, sent: Sent) => void;
}

export interface HttpCaller {
  readonly host: string;
  readonly scope: ProcessScope;
}

export class SimulatedHttp {
  readonly #deps: HttpDeps;
  readonly #looks = new HelpersLooks();

  constructor(deps: HttpDeps) {
    this.#deps = deps;
  }

  /** The helper's HTTP interface to one node. */
  port(caller: HttpCaller): HttpPort {
    const deleted = new Set<number>();
    let previousMs = -Infinity;
    return {
      call: ({ method, url, headers, timeoutMs }: HttpRequest, signal) => {
        const { hostname, pathname: path } = new URL(url);
        const { name = '', what } = streamCall({ method, path }) ?? {};
        const lookedMs = method === 'DELETE' ? this.#looks.take(hostname, name) : undefined;
        const node = this.#deps.nodeAt(hostname);
        if (method === 'DELETE' && node !== undefined)
          this.#deps.deleteSent(node, name, { previousMs, deleted });
        // Lists and checks of the node's health use this port too, at any time.
        if (what !== undefined) previousMs = this.#deps.scheduler.nowMs;
        return this.call(
          caller,
          url,
          { method, path, lookedMs, namesTenant: 'x-p-tenant' in headers },
          timeoutMs,
          signal,
          ({ status }, heardMs) => {
            if (what === 'GET info') this.#looks.held(hostname, name, this.#deps.scheduler.nowMs);
            if (method === 'DELETE' && (status === 200 || status === 202))
              this.#deps.heldUntilAsked(hostname, name);
            if (path === LIST_PATH && status === 200) this.#looks.listed(heardMs);
          },
        );
      },
      close: () => undefined,
    };
  }

  /**
   * Rejects with HttpFailure or with the signal's reason. Never settles for a dead caller. `heardMs`: the time at which the
   * node began to handle the request.
   */
  call(
    { host, scope }: HttpCaller,
    url: string,
    request: NodeRequest,
    timeoutMs: number,
    signal?: AbortSignal,
    answered: (answer: NodeAnswer, heardMs: number) => void = () => undefined,
  ): Promise<HttpAnswer> {
    const { scheduler, network, nodeAt } = this.#deps;
    const to = new URL(url).hostname;
    return new Promise((resolve, reject) => {
      let isOpen = true;
      const settle = (how: () => void): void => {
        scope.enter(() => {
          if (!isOpen) return;
          isOpen = false;
          timeout.cancel();
          signal?.removeEventListener('abort', onAbort);
          how();
        });
      };
      const fail = (text: string) => (): void => settle(() => reject(new HttpFailure(text)));
      const onAbort = (): void => settle(() => reject(signal?.reason as Error));
      const timeout = scheduler.after(timeoutMs, fail(`no answer in ${timeoutMs} ms`));
      if (signal?.aborted === true) {
        onAbort();
        return;
      }
      signal?.addEventListener('abort', onAbort, { once: true });
      network.reliable(
        host,
        to,
        () => {
          const isHeard = nodeAt(to)?.receive(
            request,
            ({ status, body }, heardMs) => {
              network.reliable(
                to,
                host,
                () =>
                  settle(() => {
                    answered({ status, body }, heardMs);
                    resolve({ status, body, location: undefined });
                  }),
                // The answer is lost, and the caller runs into its timeout.
                () => undefined,
              );
            },
            fail('connection reset'),
          );
          if (isHeard !== true) fail('connection refused')();
        },
        fail('no route'),
      );
    });
  }
}
