/**
 * An object store whose requests are spans below one parent: the purge or sweep that makes them. It wraps the store only while
 * that work is traced. The spans have numbers of keys and never a key.
 */
import { type Span, spanning } from '../../shared/tracing.js';
import type {
  CallOptions,
  Capabilities,
  DeleteTarget,
  ListOptions,
  ObjectPage,
  ObjectStore,
  Page,
  PreparedDelete,
  ReadOptions,
  PrepareDeleteOptions,
  UploadInfo,
  VersionPage,
} from './object-store.js';

/** A purge of a large stream makes hundreds of thousands of requests, and no tracing backend accepts such a trace. */
export const REQUEST_SPANS_MAX = 1_000;

export class TracedStore implements ObjectStore {
  readonly description: string;
  readonly #store: ObjectStore;
  readonly #parent: Span;
  #requests = 0;

  constructor(store: ObjectStore, parent: Span) {
    this.description = store.description;
    this.#store = store;
    this.#parent = parent;
  }

  /** All requests, also those above {@link REQUEST_SPANS_MAX}, which have no span. */
  get requests(): number {
    return this.#requests;
  }

  probe(call: CallOptions): Promise<Capabilities> {
    return this.#traced('probe', () => this.#store.probe(call));
  }

  listObjects(options: ListOptions, call: CallOptions): Promise<ObjectPage> {
    return this.#traced('listObjects', () => this.#store.listObjects(options, call), countItems);
  }

  listVersions(options: ListOptions, call: CallOptions): Promise<VersionPage> {
    return this.#traced('listVersions', () => this.#store.listVersions(options, call), countItems);
  }

  listUploads(
    options: Omit<ListOptions, 'startAfter' | 'delimiter'>,
    call: CallOptions,
  ): Promise<Page<UploadInfo>> {
    return this.#traced('listUploads', () => this.#store.listUploads(options, call), countItems);
  }

  /** Only sending is a request. */
  async prepareDelete(targets: readonly DeleteTarget[], call: PrepareDeleteOptions): Promise<PreparedDelete> {
    const prepared = await this.#store.prepareDelete(targets, call);
    return {
      targets: prepared.targets,
      expiresAtMs: prepared.expiresAtMs,
      send: (sending) =>
        this.#traced(
          'deleteObjects',
          () => prepared.send(sending),
          (outcomes) => ({
            'sexton.keys': outcomes.length,
            'sexton.keys_failed': outcomes.filter(({ kind }) => kind === 'failed').length,
          }),
        ),
    };
  }

  abortUpload(upload: UploadInfo, call: CallOptions): Promise<void> {
    return this.#traced('abortUpload', () => this.#store.abortUpload(upload, call));
  }

  putObject(
    key: string,
    body: Uint8Array,
    options: { readonly ifNoneMatch?: boolean },
    call: CallOptions,
  ): Promise<void> {
    return this.#traced('putObject', () => this.#store.putObject(key, body, options, call));
  }

  getObject(key: string, call: ReadOptions): Promise<Uint8Array | undefined> {
    return this.#traced('getObject', () => this.#store.getObject(key, call));
  }

  deleteObject(key: string, call: CallOptions): Promise<void> {
    return this.#traced('deleteObject', () => this.#store.deleteObject(key, call));
  }

  async isHiddenByObject(prefix: string, call: CallOptions): Promise<boolean> {
    const ask = this.#store.isHiddenByObject?.bind(this.#store);
    return ask !== undefined && this.#traced('isHiddenByObject', () => ask(prefix, call));
  }

  async assertPurgeable(prefix: string, call: CallOptions): Promise<void> {
    await this.#store.assertPurgeable?.(prefix, call);
  }

  close(): Promise<void> {
    return this.#store.close();
  }

  #traced<T>(
    operation: string,
    request: () => Promise<T>,
    describe?: (answer: T) => Readonly<Record<string, number>>,
  ): Promise<T> {
    if (++this.#requests > REQUEST_SPANS_MAX) return request();
    const span = this.#parent.child(`ObjectStore/${operation}`, { kind: 'client' });
    return spanning(span, async () => {
      const answer = await request();
      if (describe !== undefined) span.set(describe(answer));
      return answer;
    });
  }
}

function countItems({ items }: Page<unknown>): { readonly 'sexton.keys': number } {
  return { 'sexton.keys': items.length };
}
