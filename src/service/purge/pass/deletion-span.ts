/**
 * The span of one attempt at a purge or a sweep. The attempt uses `env`, which makes its requests to the object store and its
 * proposals children of this span.
 */
import type { StreamRecord } from '../../catalog/types.js';
import { TracedStore } from '../../objectstore/traced-store.js';
import type { Span } from '../../../shared/tracing.js';
import type { PurgeEnvironment } from '../environment.js';

export class DeletionSpan {
  readonly env: PurgeEnvironment;
  readonly #span: Span;
  readonly #store: TracedStore;
  #failure: string | undefined;

  private constructor(env: PurgeEnvironment, span: Span) {
    this.#span = span;
    this.#store = new TracedStore(env.store, span);
    this.env = { ...env, store: this.#store, span };
  }

  /** Undefined: tracing is off. */
  static start(
    kind: 'purge' | 'sweep',
    env: PurgeEnvironment,
    stream: StreamRecord,
  ): DeletionSpan | undefined {
    if (env.tracer === undefined) return undefined;
    const attributes = {
      'sexton.tenant': stream.tenant,
      'sexton.stream': stream.name,
      'sexton.prefix': stream.prefix,
      'sexton.incarnation': stream.incarnation,
      'sexton.object_store': env.store.description,
    };
    return new DeletionSpan(env, env.tracer.start(`sexton.${kind}`, { attributes }));
  }

  /** `outcome`: for example `purged` or `blocked`. */
  set outcome(outcome: string) {
    this.#span.set({ 'sexton.outcome': outcome });
  }

  /** `reason`: why the purge is blocked, or which error ended the attempt. */
  failed(reason: string): void {
    this.#failure = reason;
  }

  /** `removals`: what this attempt deleted. Call it once, at the end. */
  end(removals: number): void {
    this.#span.set({ 'sexton.requests': this.#store.requests, 'sexton.removals': removals });
    this.#span.end(this.#failure);
  }
}
