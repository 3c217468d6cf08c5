/**
 * The scan's files in the bucket: their names, their order, and the removal of old ones.
 *
 * No file is ever overwritten, so none leaves old versions, and a late write of a deposed leader replaces nothing. Each leader
 * writes with an epoch above that of the newest head that it has found. The term decides between leaders that found the
 * same head. The term alone would not do, because a restored or new cluster begins with a lower one.
 */
import { PAGE_KEYS_MAX } from '../../../service/objectstore/limits.js';
import { listPages } from '../../../service/objectstore/lister.js';
import type { DeleteTarget, ObjectStore } from '../../../service/objectstore/object-store.js';
import { SCAN_PREFIX } from '../../../service/objectstore/reserved-keys.js';
import { clearScratch, type Clearance } from '../../../service/gate/destruction-gate.js';
import type { ScanDeps } from './options.js';

const NAME = /^(\d{1,15})-(\d{1,16})-(\d{1,15})\.(head|part)\.json\.gz$/;
/** With leading zeros, listings have the oldest files first. */
const DIGITS = 8;
/** A million files. There are normally fewer than a hundred. */
const PAGES_MAX = 1_000;

export interface FileId {
  readonly epoch: number;
  readonly term: number;
  readonly sequence: number;
  readonly kind: 'head' | 'part';
}

export function fileKey({ epoch, term, sequence, kind }: FileId): string {
  const numbers = [epoch, term, sequence].map((each) => String(each).padStart(DIGITS, '0'));
  return `${SCAN_PREFIX}${numbers.join('-')}.${kind}.json.gz`;
}

/** Undefined: not a file of the scan. */
export function fileIdOf(key: string): FileId | undefined {
  const match = key.startsWith(SCAN_PREFIX) ? NAME.exec(key.slice(SCAN_PREFIX.length)) : null;
  if (match === null) return undefined;
  const [, epoch, term, sequence, kind] = match;
  return {
    epoch: Number(epoch),
    term: Number(term),
    sequence: Number(sequence),
    kind: kind as FileId['kind'],
  };
}

function isBefore(a: FileId, b: FileId): boolean {
  return (a.epoch - b.epoch || a.term - b.term || a.sequence - b.sequence) < 0;
}

export async function findNewestHead({ store, signal }: ScanDeps): Promise<FileId | undefined> {
  let newest: FileId | undefined;
  for await (const files of listFiles(store, false, signal))
    for (const { key } of files) {
      const id = fileIdOf(key);
      if (id?.kind === 'head' && (newest === undefined || isBefore(newest, id))) newest = id;
    }
  return newest;
}

/** Removes the files before `head`, except the `needed` ones. Stops and throws at the first file that the store refuses. */
export async function removeOldFiles(
  deps: ScanDeps,
  head: FileId,
  needed: ReadonlySet<string>,
): Promise<void> {
  const { store, cluster, signal } = deps;
  const capabilities = deps.capabilities();
  if (capabilities === undefined) return;
  // A successor may have read the head before this one, and still needs its parts. After this call it can only read this one.
  await cluster.confirmLeadership();
  const isOld = ({ key }: DeleteTarget): boolean => {
    const id = fileIdOf(key);
    return id !== undefined && isBefore(id, head) && !needed.has(key);
  };
  const clearance = clearScratch(fileKey(head), SCAN_PREFIX);
  if (typeof clearance === 'string') return;
  for await (const files of listFiles(store, capabilities.versioning !== 'never', signal)) {
    const old = files.filter(isOld);
    while (old.length > 0) await remove(deps, old.splice(0, capabilities.deleteBatchMax), clearance);
  }
}

async function remove(
  { store, signal }: ScanDeps,
  targets: readonly DeleteTarget[],
  _clearance: Clearance<'tidy'>,
): Promise<void> {
  const prepared = await store.prepareDelete(targets, { signal });
  for (const outcome of await prepared.send({ signal })) if (outcome.kind === 'failed') throw outcome.error;
}

async function* listFiles(
  store: ObjectStore,
  withVersions: boolean,
  signal: AbortSignal,
): AsyncGenerator<readonly DeleteTarget[], void, undefined> {
  const listing = listPages<DeleteTarget>({ prefix: SCAN_PREFIX }, (page) =>
    withVersions ? store.listVersions(page, { signal }) : store.listObjects(page, { signal }),
  );
  let pages = 0;
  for await (const { items, isLast } of listing) {
    yield items.map(({ key, versionId }) => (versionId === undefined ? { key } : { key, versionId }));
    if (isLast) return;
    if (++pages === PAGES_MAX) break;
  }
  throw new Error(`${SCAN_PREFIX} has more than ${PAGES_MAX * PAGE_KEYS_MAX} objects; delete the oldest`);
}
