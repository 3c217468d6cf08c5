/**
 * Unfinished multipart uploads: parts that no listing of objects contains and that the store bills. One listing covers
 * the bucket, and the uploads are added up by the prefix that they belong to. Uploads of DELETED and PURGING streams
 * are skipped, because their purge removes them. Uploads below unknown prefixes are skipped too, because they are not
 * log data.
 */
import type { StreamRecord } from '../catalog/types.js';
import type { AuditCatalog } from './catalog-port.js';
import type { Finding } from './findings.js';
import { finding, isLive, isTooYoung, numberedNote, type Ages } from './judgement.js';
import { nameOfPrefix, ownerByLooks } from '../bucket-layout/layouts.js';
import { isHidden } from '../bucket-layout/segments.js';
import { ListingFailed, type Lister } from './lister.js';
import { Tally } from './tally.js';

/** Prefixes that are added up at the same time. Listings are in the order of keys, and one would normally be enough. */
const OPEN_PREFIXES_MAX = 64;

export interface UploadsDeps {
  readonly lister: Lister;
  readonly catalog: AuditCatalog;
  readonly ages: () => Ages;
  readonly put: (finding: Finding) => Promise<void>;
  readonly incomplete: (reason: string) => void;
  readonly signal: AbortSignal;
}

interface Group {
  readonly prefix: string;
  readonly stream: StreamRecord | undefined;
  /**
   * Everything below the prefix belongs to this group: a living stream owns the prefix (C1), or no stream owns a prefix
   * below it.
   */
  readonly isWhole: boolean;
  readonly old: Tally;
  readonly young: Tally;
}

/** Throws bugs, SextonError and the signal's reason. A failed listing makes the audit incomplete. */
export async function auditUploads(deps: UploadsDeps, prefix: string): Promise<void> {
  const { lister, ages, incomplete } = deps;
  const groups = new Map<string, Group>();
  try {
    for await (const uploads of lister.uploads(prefix)) {
      for (const { key, initiatedMs } of uploads) {
        const group = await groupOf(deps, groups, key);
        if (group === undefined) continue;
        const tally = isTooYoung(initiatedMs, ages()) ? group.young : group.old;
        tally.add({ key, sizeBytes: 0, lastModifiedMs: initiatedMs });
      }
    }
  } catch (error) {
    if (!(error instanceof ListingFailed)) throw error;
    // The open groups are only partly listed.
    incomplete(`unfinished uploads: ${error.message}`);
    return;
  }
  for (const group of groups.values()) await report(deps, group);
}

async function groupOf(
  deps: UploadsDeps,
  groups: Map<string, Group>,
  key: string,
): Promise<Group | undefined> {
  if (isHidden(key)) return undefined;
  const folder = key.slice(0, key.lastIndexOf('/') + 1);
  if (folder === '') return undefined;
  for (const group of groups.values()) if (group.isWhole && key.startsWith(group.prefix)) return group;
  const view = await deps.catalog.lookUp(folder, deps.signal);
  const stream = [view.owner, view.above].find((owner) => isLive(owner)) ?? view.owner ?? view.above;
  const prefix = stream?.prefix ?? ownerByLooks(key)?.prefix;
  if (prefix === undefined) return undefined;
  const known = groups.get(prefix);
  if (known !== undefined) return known;
  const isWhole = isLive(stream) || !(await deps.catalog.lookUp(prefix, deps.signal)).anyBelow;
  const group = { prefix, stream, isWhole, old: new Tally(), young: new Tally() };
  if (groups.size >= OPEN_PREFIXES_MAX) {
    for (const [oldest, done] of groups) {
      groups.delete(oldest);
      await report(deps, done);
      break;
    }
  }
  groups.set(prefix, group);
  return group;
}

async function report(deps: UploadsDeps, { prefix, stream, isWhole, old, young }: Group): Promise<void> {
  const { ages, put, catalog, incomplete, signal } = deps;
  if (stream?.state === 'DELETED' || stream?.state === 'PURGING') return;
  if (!isLive(stream)) {
    const now = await catalog.lookUp(prefix, signal);
    if (isLive(now.owner) || isLive(now.above) || (isWhole && now.anyBelow)) {
      incomplete(`unfinished uploads below ${prefix}: its streams changed while they were listed`);
      return;
    }
  }
  const unowned = isLive(stream) ? 'the catalog has it' : await unownedObstacle(deps, prefix, stream);
  for (const tally of [old, young]) {
    if (!tally.isEmpty)
      await put(finding('UNFINISHED_UPLOAD', prefix, tally.totals(), ages(), { stream, obstacle: unowned }));
  }
}

/** If the prefix has no objects, adopting it as DELETED aborts its uploads. */
async function unownedObstacle(
  { lister, catalog, incomplete, signal }: UploadsDeps,
  prefix: string,
  purged: StreamRecord | undefined,
): Promise<string | undefined> {
  if (nameOfPrefix(prefix) === undefined) return 'its name is not valid for a stream; give another name';
  try {
    if ((await lister.peek(prefix, 1)).length > 0) return 'see the other findings about this prefix';
  } catch (error) {
    if (!(error instanceof ListingFailed)) throw error;
    incomplete(error.message);
    return 'its objects could not be listed';
  }
  const doubt = purged === undefined ? numberedNote(prefix) : undefined;
  return doubt === undefined || (await catalog.hasReceipt(prefix, signal)) ? undefined : doubt;
}
