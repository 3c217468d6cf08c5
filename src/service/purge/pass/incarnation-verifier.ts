/**
 * P12: checks that the objects below a caller-chosen prefix still belong to the deleted incarnation. The writer may begin a new
 * incarnation at any moment, under the same prefix and without the catalog. The metadata shows it, because the writer writes the
 * metadata before any data.
 *
 *   keys listed -> look -> prepared -> quorum round trip -> look again -> sent
 *
 * If a look finds no new incarnation, the keys that were listed before it belong to the deleted incarnation. There are two
 * exceptions: names that recur from incarnation to incarnation (`KeyRules.recurs`), and a data file that a node kept and
 * uploads again. Deletes use a condition where the store supports it. Otherwise the request expires after {@link
 * EXPOSED_EXPIRY_MS}. What remains exposed, in a store without conditions, is a new incarnation that begins between the
 * second look and the arrival of the request.
 *
 * The second look always lists the metadata itself. If the whole prefix was on one page, the first look takes the metadata's keys
 * from that page.
 *
 * Looks use the throttle slot that their request already holds. Therefore a throttled look slows the requests down (P6),
 * and with a limit of one a request cannot wait for itself. Looks are shared: one at a time for each attempt.
 */
import type { KeyRules, StreamMetadata } from '../../bucket-layout/bucket-layout.js';
import {
  type MetadataFile,
  incarnationOfMetadata,
  type IncarnationVerdict,
} from '../../bucket-layout/incarnation-of-metadata.js';
import { tombstoneOf } from '../../catalog/streams/milestones.js';
import type { StreamRecord } from '../../catalog/types.js';
import { listPages } from '../../objectstore/lister.js';
import { ObjectStoreError, type ObjectInfo } from '../../objectstore/object-store.js';
import { abortable } from '../../../shared/abort.js';
import { forEachParallel } from '../../../shared/parallel.js';
import { SharedRound } from '../../../shared/shared-round.js';
import { discardCommand, withAnswers } from '../command-text.js';
import { realDeleteTimeMs, type PurgeEnvironment } from '../environment.js';
import { readsMetadata } from '../evidence/rules.js';
import { failureOf, PurgeFailure, type StoreAction, StreamRecreated } from '../failure.js';

/**
 * Expiry of an unconditional delete request for keys below a caller-chosen prefix. Long enough for a round trip and a
 * look; doubled each time that it was too short.
 */
export const EXPOSED_EXPIRY_MS = 10_000;
/** With a single look in flight, a batch would wait for half a look on average before its own begins, twice. */
const LOOKS_AT_ONCE = 4;
const READS_AT_ONCE = 8;
/** Limit on pages of metadata keys. Each node writes two keys. */
const PAGES_MAX = 100;

interface Judged {
  readonly etag: string | undefined;
  readonly metadata: StreamMetadata | undefined;
}

export class IncarnationVerifier {
  readonly #env: PurgeEnvironment;
  readonly #stream: StreamRecord;
  readonly #keyRules: KeyRules;
  readonly #round: SharedRound<IncarnationVerdict>;
  /** A file that has not changed since it was read is not read again. */
  readonly #judged = new Map<string, Judged>();
  /** See {@link listed}. Each page serves one look. */
  #onlyPage: readonly ObjectInfo[] | undefined;
  #sawMetadata = false;

  constructor(env: PurgeEnvironment, stream: StreamRecord, keyRules: KeyRules) {
    this.#env = env;
    this.#stream = stream;
    this.#keyRules = keyRules;
    this.#round = new SharedRound(() => this.#look(this.#listMetadata()), { atOnce: LOOKS_AT_ONCE });
  }

  /** Whether any look has found metadata of the deleted incarnation. */
  get sawMetadata(): boolean {
    return this.#sawMetadata;
  }

  /** Takes over the files that the last look has read. They are judged again, and count only while a listing shows the same etag. */
  reuseReadsOf(earlier: IncarnationVerifier): void {
    for (const [key, read] of earlier.#judged) this.#judged.set(key, read);
  }

  /** Call it for each page of the whole prefix: with its current objects if it is the only page, and otherwise with undefined. */
  listed(onlyPage: readonly ObjectInfo[] | undefined): void {
    this.#onlyPage = onlyPage && this.#streamJsonsIn(onlyPage);
  }

  /** Like {@link assertNoNewIncarnation}, but may be as old as the latest listing of the prefix. It is never enough to send a delete. */
  assertNoneListed(): Promise<void> {
    const page = this.#onlyPage;
    this.#onlyPage = undefined;
    return page === undefined ? this.assertNoNewIncarnation() : this.#assertNone(() => this.#look([page]));
  }

  /**
   * Resolves when a look that began after this call has found no incarnation other than the deleted one. Throws StreamRecreated, or
   * PurgeFailure (for example METADATA_UNCLEAR). It makes no look where {@link readsMetadata} needs none.
   */
  assertNoNewIncarnation(): Promise<void> {
    return this.#assertNone(() => this.#round.answer());
  }

  async #assertNone(look: () => Promise<IncarnationVerdict>): Promise<void> {
    const { cluster, leading } = this.#env;
    if (!readsMetadata(this.#stream, cluster.stream(this.#stream.incarnation))) return;
    const verdict = await abortable(look(), leading);
    switch (verdict.kind) {
      case 'none':
        return;
      case 'dead':
        this.#sawMetadata = true;
        return;
      case 'recreated':
        throw new StreamRecreated(verdict.createdMs, verdict.key);
      case 'unclear':
        throw new PurgeFailure('METADATA_UNCLEAR', unclearText(this.#stream, verdict.why));
    }
  }

  async #look(
    streamJsons: AsyncIterable<readonly ObjectInfo[]> | Iterable<readonly ObjectInfo[]>,
  ): Promise<IncarnationVerdict> {
    const files: MetadataFile[] = [];
    await forEachParallel(streamJsons, READS_AT_ONCE, async (object) => {
      const file = await this.#read(object);
      if (file !== undefined) files.push(file);
    });
    const { state, purge, purgeTimeMs } = this.#stream;
    return incarnationOfMetadata(files, {
      // The real time may be estimated too early. That does no harm only while the stream can be undeleted.
      deletedMs:
        state === 'DELETED'
          ? realDeleteTimeMs(this.#env, this.#stream)
          : tombstoneOf(this.#stream).deleteTimeMs,
      purgeBeganMs: state === 'DELETED' ? this.#env.clock.wallMs() : purge.beginTimeMs,
      purgedMs: purgeTimeMs,
    });
  }

  #streamJsonsIn(objects: readonly ObjectInfo[]): readonly ObjectInfo[] {
    return objects.filter(({ key }) => this.#keyRules.makesStream(key.slice(this.#stream.prefix.length)));
  }

  async *#listMetadata(): AsyncGenerator<readonly ObjectInfo[]> {
    const { store } = this.#env;
    const prefix = this.#stream.prefix + this.#keyRules.metadataKeysPrefix;
    const listing = listPages({ prefix }, (page) =>
      this.#ask('listMetadata', prefix, (call) => store.listObjects(page, call)),
    );
    let pages = 0;
    for await (const { items, isLast } of listing) {
      yield this.#streamJsonsIn(items);
      if (isLast) return;
      if (++pages === PAGES_MAX) break;
    }
    throw new PurgeFailure(
      'METADATA_UNCLEAR',
      `${JSON.stringify(prefix)} holds more than ${PAGES_MAX} pages of keys`,
    );
  }

  /** Undefined: the file was deleted after it was listed. */
  async #read({ key, etag }: ObjectInfo): Promise<MetadataFile | undefined> {
    const known = this.#judged.get(key);
    if (known !== undefined && etag !== undefined && known.etag === etag)
      return { key, metadata: known.metadata };
    let bytes: Uint8Array | undefined;
    try {
      bytes = await this.#ask('readMetadata', key, (call) => this.#env.store.getObject(key, call));
    } catch (error) {
      // Too large to read in one request: the file exists, but its content is unknown.
      if (error instanceof ObjectStoreError && error.kind === 'INVALID') return { key, metadata: undefined };
      throw error;
    }
    if (bytes === undefined) return undefined;
    const metadata = this.#keyRules.parseMetadata(bytes);
    this.#judged.set(key, { etag, metadata });
    return { key, metadata };
  }

  async #ask<T>(
    action: StoreAction,
    subject: string,
    request: (call: { readonly signal: AbortSignal }) => Promise<T>,
  ): Promise<T> {
    const { clock, metrics, leading } = this.#env;
    const startedMs = clock.monotonicMs();
    try {
      const answer = await request({ signal: leading });
      metrics.requestFinished('look', 'ok', clock.monotonicMs() - startedMs);
      return answer;
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      metrics.requestFinished('look', error.kind, clock.monotonicMs() - startedMs);
      // The batch retries these errors. An error that only an operator can resolve ends the attempt.
      const isRetriedByBatch = error.kind === 'THROTTLED' || error.kind === 'TRANSIENT';
      if (isRetriedByBatch || (error.kind === 'INVALID' && action === 'readMetadata')) throw error;
      throw failureOf(error, action, JSON.stringify(subject), { env: this.#env, stream: this.#stream });
    }
  }
}

function unclearText(stream: StreamRecord, why: string): string {
  if (stream.state === 'PURGED') return why;
  if (stream.state === 'DELETED')
    return withAnswers(`the metadata may belong to a new stream: ${why}`, stream);
  return (
    `nothing more is deleted below ${JSON.stringify(stream.prefix)}: ${why}. If that object belongs to the deleted stream, ` +
    `remove it. To discard everything written since, run \`${discardCommand(stream)}\``
  );
}
