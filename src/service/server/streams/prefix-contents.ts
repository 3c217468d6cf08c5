/**
 * Checks whether objects already exist below the prefix of a new stream, and says so to the person who
 * creates it. They may be late objects of an earlier incarnation, which its sweeps leave alone as soon as another
 * stream owns the prefix. Or a writer that the catalog does not know already uses the prefix. Neither is an
 * error: the new owner may want the data. The create is refused only if the first page of keys shows a tenant,
 * another complete stream or a backup, which no purge would delete.
 *
 * A default prefix has objects if lost history had given the name the same incarnation. It is known only after the create, so
 * the check lists the numbered folders of the name, and the create avoids them all.
 *
 * A slow store must not block a create: the check takes at most two seconds, and its failure does not fail
 * the create.
 */
import { CAUTIOUS_KEYS, incarnationAt } from '../../bucket-layout/default-layout.js';
import { foreignSignOf } from '../../bucket-layout/foreign-data.js';
import { TIME_MS_MAX } from '../../catalog/limits.js';
import { prefixViolations } from '../../catalog/names.js';
import { timeText } from '../../catalog/refusals.js';
import type { CallContext } from '../../node/api/calls.js';
import { firstItems, listPages } from '../../objectstore/lister.js';
import type { ObjectInfo, ObjectStore } from '../../objectstore/object-store.js';
import type { Clock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { SextonError } from '../../../shared/errors.js';
import { withTimeLimit } from '../../../shared/time-limit.js';
import { storeWaitMs } from '../grpc/call-scope.js';

const PATIENCE_MS = 2_000;
const PAGE_KEYS = 100;
/** Limits the listing of a name's folder, the size of the command, and the number of its proposals. */
const FOLDER_ENTRIES_MAX = 1_000;

export interface NumberedFolders {
  readonly numbers: readonly number[];
  /** For people: why there may be more. */
  readonly note: string | undefined;
}

export interface CheckedPrefix {
  /** False if that is not known. */
  readonly isEmpty: boolean;
  /** For people: what was found, or why the check has failed. */
  readonly note: string | undefined;
}

export class PrefixContents {
  readonly #store: ObjectStore;
  readonly #clock: Clock;

  constructor(store: ObjectStore, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  /**
   * A prefix that is not valid gets no note: the catalog reports that better.
   * Rejects with PREFIX_OVERLAP, and with the reason of the caller's signal when it aborts.
   */
  async check(prefix: string, caller: CallContext): Promise<CheckedPrefix> {
    if (prefixViolations(prefix).length > 0) return { isEmpty: false, note: undefined };
    let objects: readonly ObjectInfo[];
    try {
      objects = await this.#patiently(caller, (limited) => this.#firstPage(prefix, limited));
    } catch (error) {
      caller.signal.throwIfAborted();
      return { isEmpty: false, note: uncheckedNote(prefix, error) };
    }
    refuseForeign(prefix, objects);
    return { isEmpty: objects.length === 0, note: objects[0] && foundNote(prefix, objects[0]) };
  }

  /** The folders directly below `prefix` that look like incarnations. Rejects only when the caller's signal aborts. */
  async numberedFolders(prefix: string, caller: CallContext): Promise<NumberedFolders> {
    const numbers: number[] = [];
    const list = async (limited: AbortSignal): Promise<void> => {
      const options = { prefix, delimiter: '/', maxKeys: FOLDER_ENTRIES_MAX } as const;
      const pages = listPages(options, (page) => this.#store.listObjects(page, { signal: limited }));
      let entries = 0;
      for await (const { items, folders } of pages) {
        numbers.push(...folders.flatMap((folder) => incarnationAt(folder) ?? []));
        entries += items.length + folders.length;
        if (entries > FOLDER_ENTRIES_MAX) throw new Error(`it has over ${FOLDER_ENTRIES_MAX} entries`);
      }
    };
    let note: string | undefined;
    try {
      if (prefixViolations(prefix).length === 0) await this.#patiently(caller, list);
    } catch (error) {
      caller.signal.throwIfAborted();
      note = uncheckedNote(prefix, error);
    }
    return { numbers: numbers.slice(0, FOLDER_ENTRIES_MAX), note };
  }

  #patiently<T>(caller: CallContext, work: (limited: AbortSignal) => Promise<T>): Promise<T> {
    const limitMs = Math.min(PATIENCE_MS, storeWaitMs(caller));
    const error = (): Error => new Error(`no answer within ${limitMs / 1000} s`);
    return withTimeLimit({ clock: this.#clock, limitMs, error, signal: caller.signal }, work);
  }

  #firstPage(prefix: string, signal: AbortSignal): Promise<readonly ObjectInfo[]> {
    return firstItems(
      listPages({ prefix, maxKeys: PAGE_KEYS }, (page) => this.#store.listObjects(page, { signal })),
    );
  }
}

function refuseForeign(prefix: string, objects: readonly ObjectInfo[]): void {
  for (const { key } of objects) {
    const sign = foreignSignOf(CAUTIOUS_KEYS, key.slice(prefix.length));
    if (sign === undefined) continue;
    const message = `prefix '${prefix}' contains ${JSON.stringify(key)}, which is ${sign}: choose another name or prefix`;
    throw new SextonError('PREFIX_OVERLAP', message, { metadata: { prefix } });
  }
}

function uncheckedNote(prefix: string, error: unknown): string {
  return `could not check whether objects already exist below ${JSON.stringify(prefix)} (${errorText(error)})`;
}

function foundNote(prefix: string, { key, lastModifiedMs }: ObjectInfo): string {
  // The lister turns a time that is out of range into one of the limits.
  const isTime = lastModifiedMs > 0 && lastModifiedMs < TIME_MS_MAX;
  const written = isTime ? `, written ${timeText(lastModifiedMs)}` : '';
  return (
    `objects already exist below ${JSON.stringify(prefix)}, the first is ${JSON.stringify(key)}${written}: ` +
    'a stream with this prefix owns them, and no sweep removes them. ' +
    'If another program needs them, move them away before you delete that stream, or they may be purged with it. ' +
    "Its purge stops at objects that are older than the stream, and asks you. To take over existing data, adopt it instead of creating a stream: see 'sexton adopt --help'"
  );
}
