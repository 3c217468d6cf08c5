/**
 * The listing requests of a purge, and the complete listings that prove that nothing is left (P4). `pass-listing.ts` lists what
 * a pass deletes.
 */
import {
  firstItems,
  listPages,
  StrayKeyError,
  type FetchPage,
  type ListedEntry,
  type ListedPage,
} from '../../objectstore/lister.js';
import {
  ObjectStoreError,
  type ListOptions,
  type ObjectInfo,
  type UploadInfo,
  type VersionInfo,
  type VersionPage,
} from '../../objectstore/object-store.js';
import { PurgeFailure, type StoreAction } from '../failure.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import type { ListedKey } from './listed-key.js';
import { retried } from './request-retry.js';
import { hashOf } from './key-sample.js';
import { isUnrecoverable } from '../../../shared/fatal.js';

export type Pages<T> = AsyncGenerator<ListedPage<T>, void, undefined>;

export interface ListingKind {
  /** Versions and delete markers instead of current objects. */
  readonly versions: boolean;
  /** Current objects are deleted as versions from before versioning. A plain delete would only hide them behind a marker. */
  readonly asNullVersions?: boolean;
}

/** What a pass can delete: current objects, or versions and delete markers. */
export async function* listKeys(
  deletion: PrefixDeletion,
  { versions, asNullVersions = false }: ListingKind,
  options: ListOptions,
): Pages<ListedKey> {
  if (versions) {
    for await (const page of versionPages(deletion, options)) {
      // A marker is nobody's data. A standalone node leaves new ones when it deletes the stream, and they show no successor.
      for (const { key, lastModifiedMs, isLatest, isDeleteMarker } of page.items)
        if (!isDeleteMarker) deletion.occupants.saw(key, lastModifiedMs, isLatest);
      yield { ...page, items: page.items.map(listedVersion) };
    }
    return;
  }
  for await (const page of objectPages(deletion, options)) {
    for (const { key, lastModifiedMs } of page.items) deletion.occupants.saw(key, lastModifiedMs, true);
    const items = page.items.map((item) =>
      asNullVersions
        ? listedVersion({ ...item, versionId: 'null', isLatest: true, isDeleteMarker: false })
        : listedObject(deletion, item),
    );
    yield { ...page, items };
  }
}

function listedObject(
  { conditional, recurringConditional, keyRules, stream }: PrefixDeletion,
  { key, sizeBytes, etag, lastModifiedMs: writtenMs }: ObjectInfo,
): ListedKey {
  const sendsCondition =
    conditional || (recurringConditional && keyRules.recurs(key.slice(stream.prefix.length)));
  // P11, P12: deletes the object that was listed, not one that was written under its key since.
  const target = sendsCondition && etag !== undefined ? { key, ifMatch: etag } : { key };
  return { target, sizeBytes, writtenMs, identity: hashOf(`${key}\n${writtenMs}`) };
}

function listedVersion(version: VersionInfo): ListedKey {
  const { key, versionId, isDeleteMarker, sizeBytes, lastModifiedMs: writtenMs } = version;
  const identity = hashOf(`${key}\n${writtenMs}\n${versionId}`);
  const listed = { target: { key, versionId }, sizeBytes, writtenMs, identity };
  return isDeleteMarker ? { ...listed, sizeBytes: 0, isDeleteMarker } : listed;
}

/**
 * The folders directly in `folder`, from the one that contains `startAfter` on: at most one page. Empty if the store does not name
 * them, or if the request fails. No purge depends on them, so the request is not repeated.
 */
export async function listFolders(
  deletion: PrefixDeletion,
  versions: boolean,
  folder: string,
  startAfter: string,
): Promise<readonly string[]> {
  const { env, stopSignal } = deletion;
  const options = { prefix: folder, startAfter, delimiter: '/' } as const;
  const call = { signal: env.leading };
  try {
    const { commonPrefixes = [] } = await env.requests.run(
      'list',
      stopSignal,
      (): Promise<Pick<VersionPage, 'commonPrefixes'>> =>
        versions ? env.store.listVersions(options, call) : env.store.listObjects(options, call),
    );
    return commonPrefixes;
  } catch (error) {
    // `StoreRequests` has counted the failure, and other requests notice a stop.
    if (isUnrecoverable(error)) throw error;
    return [];
  }
}

/** Unfinished uploads anywhere below the prefix. */
export async function* listUploads(deletion: PrefixDeletion): AsyncGenerator<readonly UploadInfo[]> {
  const { env, stream } = deletion;
  const fetch: FetchPage<UploadInfo> = (page) => env.store.listUploads(page, { signal: env.leading });
  for await (const { items } of pages(deletion, 'listUploads', { prefix: stream.prefix }, fetch)) yield items;
}

export async function* listObjects(
  deletion: PrefixDeletion,
  prefix: string,
): AsyncGenerator<readonly ObjectInfo[]> {
  for await (const { items } of objectPages(deletion, { prefix })) yield items;
}

/** It lists, because Sexton's identity need not be allowed to read the key. */
export async function hasObject(deletion: PrefixDeletion, key: string): Promise<boolean> {
  for await (const objects of listObjects(deletion, key))
    if (objects.some((object) => object.key === key)) return true;
  return false;
}

/** An object, or one of its versions. */
export type StoredObject = ObjectInfo & { readonly isLatest?: boolean };

/**
 * The listings that a purge may delete from, as values of `versions`. In a versioned bucket that is the listing of versions, and the
 * listing of objects for what the first one omits. Either can be too short, so whoever decides about the deletes must read both.
 */
export function listingsToDeleteFrom({ env }: PrefixDeletion): readonly boolean[] {
  return env.capabilities().versioning === 'never' ? [false] : [false, true];
}

/** The current objects, or all versions. Delete markers are left out, because they are nobody's data. */
export async function* storedPages(
  deletion: PrefixDeletion,
  versions: boolean,
  options: ListOptions,
): Pages<StoredObject> {
  if (!versions) return yield* objectPages(deletion, options);
  for await (const page of versionPages(deletion, options))
    yield { ...page, items: page.items.filter(({ isDeleteMarker }) => !isDeleteMarker) };
}

/** Everything below the stream's prefix, in one sequence of pages. */
export async function* listStored(
  deletion: PrefixDeletion,
  versions: boolean,
): AsyncGenerator<readonly StoredObject[]> {
  for await (const { items } of storedPages(deletion, versions, { prefix: deletion.stream.prefix }))
    yield items;
}

/** A key that still exists, or undefined after a complete listing without one (P4). */
export async function firstObjectLeft(deletion: PrefixDeletion): Promise<string | undefined> {
  return (await firstItems(objectPages(deletion, { prefix: deletion.stream.prefix })))[0]?.key;
}

/**
 * Names something that was written before `beforeMs`, by the store's clock: an object, an older version or an unfinished
 * upload. Undefined after complete listings without one.
 */
export async function olderLeft(deletion: PrefixDeletion, beforeMs: number): Promise<string | undefined> {
  const object = await olderObjectLeft(deletion, beforeMs);
  if (object !== undefined) return JSON.stringify(object);
  const { multipartUploads, versioning } = deletion.env.capabilities();
  if (multipartUploads) {
    for await (const uploads of listUploads(deletion)) {
      const older = uploads.find(
        ({ initiatedMs, isAgeUnknown = false }) => isAgeUnknown || initiatedMs < beforeMs,
      );
      if (older !== undefined) return `an unfinished upload of ${JSON.stringify(older.key)}`;
    }
  }
  if (versioning === 'never') return undefined;
  for await (const { items: versions } of versionPages(deletion, { prefix: deletion.stream.prefix })) {
    const older = versions.find(({ lastModifiedMs }) => lastModifiedMs < beforeMs);
    // The current version of that key may belong to the new stream.
    if (older !== undefined)
      return `the old version ${older.versionId} of ${JSON.stringify(older.key)}, not its current one,`;
  }
  return undefined;
}

async function olderObjectLeft(deletion: PrefixDeletion, beforeMs: number): Promise<string | undefined> {
  for await (const objects of listObjects(deletion, deletion.stream.prefix)) {
    const older = objects.find(({ lastModifiedMs }) => lastModifiedMs < beforeMs);
    if (older !== undefined) return older.key;
  }
  return undefined;
}

/** The key of a version or marker that still exists, or undefined after a complete listing without one (P4). */
export async function firstVersionLeft(deletion: PrefixDeletion): Promise<string | undefined> {
  return (await firstItems(versionPages(deletion, { prefix: deletion.stream.prefix })))[0]?.key;
}

function objectPages(deletion: PrefixDeletion, options: ListOptions): Pages<ObjectInfo> {
  const { store, leading: signal } = deletion.env;
  const listing = pages(deletion, 'listObjects', options, (page) => store.listObjects(page, { signal }));
  return shownToVerifier(deletion, options, listing, () => true);
}

function versionPages(deletion: PrefixDeletion, options: ListOptions): Pages<VersionInfo> {
  const { store, leading: signal } = deletion.env;
  const listing = pages(deletion, 'listVersions', options, (page) => store.listVersions(page, { signal }));
  return shownToVerifier(deletion, options, listing, (each) => each.isLatest && !each.isDeleteMarker);
}

/** A page with the whole prefix also shows the metadata, and saves the verifier a listing (P12). */
async function* shownToVerifier<T extends ObjectInfo>(
  { stream, verifier }: PrefixDeletion,
  { prefix, startAfter, delimiter }: ListOptions,
  listing: Pages<T>,
  isCurrent: (item: T) => boolean,
): Pages<T> {
  let isFirst = startAfter === undefined;
  for await (const page of listing) {
    if (prefix === stream.prefix && delimiter === undefined)
      verifier.listed(isFirst && page.isLast ? page.items.filter(isCurrent) : undefined);
    isFirst = false;
    yield page;
  }
}

/** Each request is paced and retried. */
async function* pages<T extends ListedEntry>(
  deletion: PrefixDeletion,
  action: StoreAction,
  options: ListOptions,
  fetch: FetchPage<T>,
): Pages<T> {
  const { env, stopSignal } = deletion;
  const prefix = JSON.stringify(options.prefix);
  try {
    yield* listPages(options, async (page) => {
      const listed = await retried(deletion, action, options.prefix, () =>
        env.requests.run('list', stopSignal, () => fetch(page)),
      );
      deletion.pageListed();
      return listed;
    });
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    if (!(error instanceof StrayKeyError))
      throw new PurgeFailure('retrying', `listing ${prefix} in ${env.store.description}: ${error.message}`);
    throw new PurgeFailure(
      'LISTING_UNTRUSTED',
      `${env.store.description} listed ${JSON.stringify(error.key)} when asked for ${prefix}: ` +
        'its listings cannot be trusted, so nothing more of this stream is deleted; check the store, then retry',
    );
  }
}
