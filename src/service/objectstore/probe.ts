/**
 * What the probes of all stores share. A purge needs to list, read and delete, in a bucket that has the ownership marker. Whatever
 * else a probe cannot establish counts as absent.
 */
import { setTimeout } from 'node:timers/promises';
import { clearScratch } from '../gate/destruction-gate.js';
import {
  isStoreError,
  ObjectStoreError,
  type CallOptions,
  type ListOptions,
  type ObjectInfo,
  type VersionPage,
} from './object-store.js';
import { OWNERSHIP_MARKER_KEY, SCRATCH_PREFIX, SCRATCH_STALE_MS } from './reserved-keys.js';

/** Both segments have the characters that URLs and listings encode. Parseable's keys have `=` and `%`. */
export const HARD_NAME = 'date=1 a+b%2B/c=2 d+e%2B';

/** The pauses between attempts, for a store whose listings lag. */
const WAITS_MS = [100, 400, 1_500];
/** Limit on the pages of one listing. It has one entry, but a store may send empty pages first. */
const PAGES_MAX = 10;

type List = (
  options: ListOptions,
) => Promise<
  Pick<VersionPage, 'commonPrefixes' | 'next'> & { readonly items: readonly { readonly key: string }[] }
>;

export interface Listings {
  /** For messages. */
  readonly where: string;
  readonly objects: List;
  /** Undefined: the store cannot list versions. */
  readonly versions: List | undefined;
  /** False: purges only use the listing of versions to confirm the listing of objects. */
  readonly isVersioned: boolean;
}

/** The store did not accept something that only the probe writes. */
export class ScratchWriteError extends ObjectStoreError {}

/** For `catch` on a write of the probe. */
export function scratchWriteFailed(error: unknown): never {
  if (!(error instanceof ObjectStoreError)) throw error;
  const { kind, code, problem, cause, remedy, permission } = error;
  throw new ScratchWriteError(kind, code, problem, { cause, remedy, permission });
}

export interface ProbeWays<Result> {
  readonly objects: List;
  /** Throws {@link ScratchWriteError} if a write fails. */
  readonly withWrites: () => Promise<Result>;
  readonly withoutWrites: (writeProblem: string) => Promise<Result>;
}

/**
 * Probes with writes if possible. A full bucket refuses them, and purges must still free it. A bucket without a marker gets no such
 * exception: the marker has to be written first, and it shows that the listings have passed {@link checkListings} before (P4).
 */
export async function probeEitherWay<Result>(ways: ProbeWays<Result>, mayRepeat = true): Promise<Result> {
  try {
    return await ways.withWrites();
  } catch (error) {
    if (!(error instanceof ScratchWriteError)) throw error;
    if ((await firstName(ways.objects, { prefix: OWNERSHIP_MARKER_KEY })) !== OWNERSHIP_MARKER_KEY)
      throw error;
    // Some servers answer 500 when they are full. A single such answer must not cost the features.
    if (mayRepeat && isStoreError(error, 'TRANSIENT', 'THROTTLED')) return probeEitherWay(ways, false);
    return ways.withoutWrites(error.message);
  }
}

/**
 * A purge deletes the keys that a listing shows, and takes an empty listing for a proof (P4). Each kind of listing must therefore
 * show a scratch object whose key is as hard as real ones, unchanged.
 *
 * The caller has written `base + HARD_NAME`. Returns the limits that it found. Throws UNSUPPORTED if no purge could be trusted.
 */
export async function checkListings(
  { where, objects, versions, isVersioned }: Listings,
  base: string,
  call: CallOptions,
): Promise<string[]> {
  const unsuitable = (kind: string, fault: string): ObjectStoreError =>
    new ObjectStoreError('UNSUPPORTED', 'ListingUntrusted', `the listing of ${kind} at ${where} ${fault}`, {
      remedy:
        'a purge would miss objects: bypass any cache or proxy in front of the server, or else upgrade or replace the server',
    });
  const ofObjects = await findFault(objects, base, WAITS_MS, call);
  if (ofObjects !== undefined) throw unsuitable('objects', ofObjects);
  const fault = versions && (await findFault(versions, base, isVersioned ? WAITS_MS : [], call));
  if (fault === undefined) return [];
  if (isVersioned) throw unsuitable('versions', fault);
  return ['the listing of versions is wrong; if the bucket has versions, purges leave them'];
}

/** The first listing has a plain prefix, so that a changed key is seen as such. A store may ignore the delimiter. */
async function findFault(
  list: List,
  base: string,
  waitsMs: readonly number[],
  call: CallOptions,
): Promise<string | undefined> {
  const key = base + HARD_NAME;
  const folder = key.slice(0, key.lastIndexOf('/') + 1);
  const plain = `${base}date`;
  const faultOf = async (options: ListOptions): Promise<string | undefined> => {
    let name = await firstName(list, options);
    for (const waitMs of waitsMs) {
      if (name !== undefined) break;
      await pause(waitMs, call);
      name = await firstName(list, options);
    }
    if (name === undefined) return `does not show ${JSON.stringify(key)}, which was just written`;
    if (name === key || (name === folder && 'delimiter' in options)) return undefined;
    return `shows ${JSON.stringify(key)} as ${JSON.stringify(name)}`;
  };
  const forms = [{ prefix: plain }, { prefix: plain, delimiter: '/' }, { prefix: folder }] as const;
  const faults = forms.map(faultOf);
  await Promise.allSettled(faults);
  // In order: a fault of one form explains the error of a later one.
  for (const fault of faults) if ((await fault) !== undefined) return fault;
  return undefined;
}

async function firstName(list: List, options: ListOptions): Promise<string | undefined> {
  let position: { readonly page?: string } = {};
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const { items, commonPrefixes = [], next } = await list({ ...options, ...position });
    // A server on a file system may list the folder as an object.
    const name = items.find(({ key }) => !key.endsWith('/'))?.key ?? commonPrefixes[0];
    if (name !== undefined || next === undefined) return name;
    position = { page: next };
  }
  return undefined;
}

/** Whether a probe may remove the object, because a probe that died has left it (P13). `nowMs`: by the store's clock. */
export function isStaleScratch({ key, lastModifiedMs }: ObjectInfo, nowMs: number): boolean {
  return lastModifiedMs < nowMs - SCRATCH_STALE_MS && typeof clearScratch(key, SCRATCH_PREFIX) !== 'string';
}

/** Rejects with the signal's reason. Unlike the timers of the shared clock, this one keeps `doctor` alive. */
export function pause(delayMs: number, call: CallOptions): Promise<void> {
  return setTimeout(delayMs, undefined, call).catch(() => call.signal.throwIfAborted());
}
