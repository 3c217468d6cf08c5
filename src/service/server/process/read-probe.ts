/**
 * Can this node serve a linearizable read now? Readiness needs a real one, because a node can consider itself healthy while every read
 * hangs (etcd #22214: health was green). A node that has just started must also be linked with every running member: a rolling restart
 * stops the next one as soon as this one is ready, and the rest must then form a majority.
 *
 * At most one probe runs at a time. Callers that ask meanwhile get its result.
 */
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { Clock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { SextonError } from '../../../shared/errors.js';
import { withTimeLimit } from '../../../shared/time-limit.js';

export type Readiness = { readonly ready: true } | { readonly ready: false; readonly cause: string };

interface ReadProbeDeps {
  readonly cluster: Pick<ClusterApi, 'linearizableRead' | 'unlinkedMembers'>;
  readonly clock: Clock;
  readonly timeoutMs: number;
}

export class ReadProbe {
  readonly #deps: ReadProbeDeps;
  #underWay: Promise<Readiness> | undefined;

  constructor(deps: ReadProbeDeps) {
    this.#deps = deps;
  }

  /** Never rejects. Always answers within the timeout. */
  check(): Promise<Readiness> {
    this.#underWay ??= this.#read().finally(() => {
      this.#underWay = undefined;
    });
    return this.#underWay;
  }

  async #read(): Promise<Readiness> {
    const { cluster, clock, timeoutMs } = this.#deps;
    const error = (): Error =>
      new SextonError('DEADLINE_EXCEEDED', `no linearizable read within ${timeoutMs} ms`);
    try {
      await withTimeLimit({ clock, limitMs: timeoutMs, error }, (signal) =>
        cluster.linearizableRead({ signal, deadlineMs: timeoutMs }),
      );
      // One broken link must not keep serving members out of a load balancer for good.
      const [unlinked] = cluster.unlinkedMembers('firstMinute');
      return unlinked === undefined
        ? { ready: true }
        : { ready: false, cause: `this member is still connecting with member ${unlinked}` };
    } catch (failure) {
      return { ready: false, cause: errorText(failure) };
    }
  }
}
