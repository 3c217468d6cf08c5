/**
 * The default backup location: below `.sexton/` in the bucket of the logs, which is not rolled back with a member's disk.
 * Nobody has set up a lifecycle rule for it, so it removes its own old versions and unfinished uploads.
 */
import type { LargeObjects, OnOpen } from '../objectstore/large-objects.js';
import { listPages } from '../objectstore/lister.js';
import {
  type Capabilities,
  mayHaveVersions,
  type ObjectStore,
  type VersionInfo,
} from '../objectstore/object-store.js';
import type { OpenedStore } from '../objectstore/open-object-store.js';
import { BACKUP_PREFIX } from '../objectstore/reserved-keys.js';
import type { Clearance } from '../gate/destruction-gate.js';
import { backupsOf, clusterOf, savedAtMs } from './backup-names.js';
import { BackupDirectory, type BackupPlace, listBackups } from './backup-place.js';

/** After each removal. More than one, so that the removals catch up when a retention has ended. */
const OLD_KEYS_MAX = 16;
/** Each request has its own time limit. */
const CALL = { signal: new AbortController().signal };

/** `capabilities`: of the leader's last probe. Accesses neither disk nor network. */
export async function placeInBucket(
  store: OpenedStore,
  capabilities: () => Capabilities | undefined,
): Promise<BackupPlace> {
  const description = `${BACKUP_PREFIX} in ${store.description}`;
  if ('openLargeObjects' in store)
    return new PlaceInBucket(description, store, await store.openLargeObjects(), capabilities);
  // The path is found anew for each request, because the store checks its volume then.
  const folder = async (): Promise<BackupPlace> =>
    new BackupDirectory(await store.folderOf(BACKUP_PREFIX, CALL));
  return {
    description,
    save: async (name, content, signal) => (await folder()).save(name, content, signal),
    async *read(name, onOpen) {
      yield* (await folder()).read(name, onOpen);
    },
    list: async () => (await folder()).list(),
    remove: async (clearance) => (await folder()).remove(clearance),
    close: () => undefined,
  };
}

class PlaceInBucket implements BackupPlace {
  readonly description: string;
  readonly #store: ObjectStore;
  readonly #objects: LargeObjects;
  readonly #capabilities: () => Capabilities | undefined;

  constructor(
    description: string,
    store: ObjectStore,
    objects: LargeObjects,
    capabilities: () => Capabilities | undefined,
  ) {
    this.description = description;
    this.#store = store;
    this.#objects = objects;
    this.#capabilities = capabilities;
  }

  save(name: string, content: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    return this.#objects.put(BACKUP_PREFIX + name, content, signal);
  }

  read(name: string, onOpen?: OnOpen): AsyncIterable<Buffer> {
    return this.#objects.read(BACKUP_PREFIX + name, onOpen);
  }

  list(clusterId?: string): Promise<readonly string[]> {
    return listBackups(this.#store, BACKUP_PREFIX, clusterId);
  }

  /** The plain delete comes first. It also works under Object Lock, and keeps the listings of the rollback check short. */
  async remove(clearance: Clearance<'prune'>): Promise<void> {
    const { scope: name } = clearance;
    const capabilities = this.#capabilities();
    await this.#store.deleteObject(BACKUP_PREFIX + name, CALL);
    if (capabilities === undefined) return;
    if (mayHaveVersions(capabilities)) await this.#removeOldVersions(capabilities, clearance);
    const isRegular = backupsOf(clusterOf(name) ?? '', [name]).length > 0;
    if (isRegular && capabilities.multipartUploads) await this.#abortEarlierUploads(clearance);
  }

  close(): void {
    this.#objects.close();
  }

  async #removeOldVersions(capabilities: Capabilities, clearance: Clearance<'prune'>): Promise<void> {
    const old = await this.#oldestVersions(clearance.scope);
    const versions = old.filter(({ isDeleteMarker }) => !isDeleteMarker);
    const retained = await this.#delete(versions, capabilities, clearance);
    // Without its marker, a retained version would be listed again.
    const markers = old.filter(({ key, isDeleteMarker }) => isDeleteMarker && !retained.has(key));
    await this.#delete(markers, capabilities, clearance);
  }

  /** The old versions and the markers of this cluster's oldest files of the same kind as `name`. Each key has all of them. */
  async #oldestVersions(name: string): Promise<readonly VersionInfo[]> {
    const prefix = BACKUP_PREFIX + name.slice(0, name.lastIndexOf('-') + 1);
    const old: VersionInfo[] = [];
    const keys = new Set<string>();
    for await (const { items } of listPages({ prefix }, (page) => this.#store.listVersions(page, CALL)))
      for (const item of items) {
        const isCurrent = item.isLatest && !item.isDeleteMarker;
        if (isCurrent || clusterOf(nameOf(item)) !== clusterOf(name)) continue;
        if (keys.add(item.key).size > OLD_KEYS_MAX) return old;
        old.push(item);
      }
    return old;
  }

  /** Returns the keys of which the store retains a version. */
  async #delete(
    versions: readonly VersionInfo[],
    { deleteBatchMax }: Capabilities,
    _clearance: Clearance<'prune'>,
  ): Promise<ReadonlySet<string>> {
    const retained = new Set<string>();
    const left = versions.map(({ key, versionId }) => ({ key, versionId }));
    while (left.length > 0) {
      const batch = left.splice(0, deleteBatchMax);
      const outcomes = await (await this.#store.prepareDelete(batch, CALL)).send(CALL);
      for (const [at, { key }] of batch.entries()) {
        const outcome = outcomes[at];
        if (outcome?.kind === 'failed' && outcome.error.kind !== 'OBJECT_LOCKED') throw outcome.error;
        if (outcome?.kind !== 'deleted') retained.add(key);
      }
    }
    return retained;
  }

  /** A leader that is killed during a large backup leaves its parts. */
  async #abortEarlierUploads({ scope: name }: Clearance<'prune'>): Promise<void> {
    const pages = listPages({ prefix: BACKUP_PREFIX }, (page) => this.#store.listUploads(page, CALL));
    for await (const { items } of pages)
      for (const upload of items)
        if ((savedAtMs(nameOf(upload)) ?? Infinity) < (savedAtMs(name) ?? 0))
          await this.#store.abortUpload(upload, CALL);
  }
}

function nameOf({ key }: { readonly key: string }): string {
  return key.slice(BACKUP_PREFIX.length);
}
