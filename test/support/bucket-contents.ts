/**
 * The contents of every fake bucket, with the listings and deletes of S3: keys in UTF-8 order, versions from newest to oldest,
 * delete markers, and unfinished uploads. It is strongly consistent, and has no delays and no faults.
 */
import { ObjectStoreError } from '../../src/service/objectstore/object-store.js';
import type {
  Capabilities,
  DeleteTarget,
  ListOptions,
  ObjectInfo,
  ObjectPage,
  Page,
  UploadInfo,
  VersionInfo,
  VersionPage,
} from '../../src/service/objectstore/object-store.js';
import { OrderedMap } from './ordered-map.js';

/** A version of an object, or a delete marker. */
export interface Version<Upload = never> {
  readonly key: string;
  readonly versionId: string;
  readonly isDeleteMarker: boolean;
  readonly lastModifiedMs: number;
  readonly upload: Upload | undefined;
  readonly sequence: number;
  readonly body: Uint8Array;
  readonly sizeBytes: number;
}

/** An unfinished multipart upload. */
export interface StoredUpload extends UploadInfo {
  readonly sequence: number;
}

export interface NewObject<Upload> {
  readonly key: string;
  readonly body: Uint8Array;
  readonly lastModifiedMs: number;
  /** Default: the length of the body. A test can list a large object without allocating it. */
  readonly sizeBytes?: number;
  readonly upload?: Upload | undefined;
}

/** The page token for the start of a listing. */
export const FIRST_PAGE = 'k';
const NOT_ASCII = /[\u0080-\uffff]/;

/** `Upload`: the caller's record of the request that wrote a version. */
export class BucketContents<Upload = never> {
  versioning: Capabilities['versioning'];
  /** False: unlike in S3, folders do not count towards the size of a page. */
  countsFolders = true;
  /** By key in UTF-8 order. Versions are ordered from newest to oldest, and the list is never empty. */
  readonly #objects = new OrderedMap<readonly Version<Upload>[]>();
  /** Ordered by key, then by age. */
  readonly #uploads = new OrderedMap<StoredUpload>();
  #sequence = 0;

  constructor(versioning: Capabilities['versioning']) {
    this.versioning = versioning;
  }

  // ------------------------------------------------------------------------------------- one object

  current(key: string): Version<Upload> | undefined {
    return shown(this.#objects.get(utf8(key)));
  }

  put(object: NewObject<Upload>): void {
    this.#add(object, false);
  }

  /** On a suspended bucket the new version replaces the version without an id, even if that is a delete marker. */
  #add(object: NewObject<Upload>, isDeleteMarker: boolean): void {
    const sequence = this.#sequence++;
    const versionId = this.versioning === 'enabled' ? `v${sequence}` : 'null';
    const name = utf8(object.key);
    const others = (this.#objects.get(name) ?? []).filter((other) => other.versionId !== versionId);
    const { key, body, sizeBytes = body.length, lastModifiedMs, upload } = object;
    this.#objects.set(name, [
      { key, body, sizeBytes, lastModifiedMs, upload, sequence, versionId, isDeleteMarker },
      ...others,
    ]);
  }

  /** Returns the version that a delete of this target would remove or hide. Undefined: none. */
  victim({ key, versionId }: DeleteTarget): Version<Upload> | undefined {
    const versions = this.#objects.get(utf8(key));
    if (versionId === undefined) return shown(versions);
    return versions?.find((version) => version.versionId === versionId);
  }

  /**
   * Returns the removed or hidden version, if any. A delete without a version id leaves a marker if the bucket has ever kept
   * versions.
   */
  delete(target: DeleteTarget, nowMs: number): Version<Upload> | undefined {
    const { key, versionId } = target;
    const victim = this.victim(target);
    if (versionId === undefined && this.versioning !== 'never') {
      this.#add({ key, body: new Uint8Array(0), lastModifiedMs: nowMs }, true);
      return victim;
    }
    if (victim === undefined) return undefined;
    const name = utf8(key);
    const left = (this.#objects.get(name) ?? []).filter((version) => version !== victim);
    if (left.length === 0) this.#objects.delete(name);
    else this.#objects.set(name, left);
    return victim;
  }

  /** With the `sequence` of an earlier upload, that upload appears again under its id. */
  beginUpload(key: string, initiatedMs: number, sequence = this.#sequence++): StoredUpload {
    const upload = { key, uploadId: `u${sequence}`, initiatedMs, sequence };
    this.#uploads.set(uploadName(upload), upload);
    return upload;
  }

  /** Returns undefined if the upload does not exist or has ended. */
  endUpload({ key, uploadId }: Pick<UploadInfo, 'key' | 'uploadId'>): StoredUpload | undefined {
    return this.#uploads.delete(uploadName({ key, sequence: Number(uploadId.slice(1)) }));
  }

  // --------------------------------------------------------------------------------------- listings

  listObjects(options: ListOptions, maxKeys: number): ObjectPage {
    const prefix = utf8(options.prefix);
    const items: ObjectInfo[] = [];
    const commonPrefixes: string[] = [];
    let token = FIRST_PAGE;
    let from = startOf(prefix, options);
    for (;;) {
      const next = this.#nextObject(prefix, from);
      if (next === undefined) return { items, commonPrefixes, next: undefined };
      if (this.#entries(items, commonPrefixes) === maxKeys) return { items, commonPrefixes, next: token };
      const [name, version] = next;
      const slash = options.delimiter === undefined ? -1 : name.indexOf('/', prefix.length);
      if (slash < 0) {
        items.push(infoOf(version));
        token = `k${name}`;
        from = after(name);
      } else {
        const common = name.slice(0, slash + 1);
        commonPrefixes.push(Buffer.from(common, 'latin1').toString());
        token = `p${common}`;
        from = afterAllUnder(common);
      }
    }
  }

  #entries(items: readonly ObjectInfo[], folders: readonly string[]): number {
    return items.length + (this.countsFolders ? folders.length : 0);
  }

  #nextObject(prefix: string, from: string): readonly [string, Version<Upload>] | undefined {
    for (const [name, versions] of this.#objects.scan(from)) {
      if (!name.startsWith(prefix)) return undefined;
      const version = shown(versions);
      if (version !== undefined) return [name, version];
    }
    return undefined;
  }

  listVersions(options: ListOptions, maxKeys: number): VersionPage {
    const prefix = utf8(options.prefix);
    const [from, before] = startOfVersions(prefix, options);
    const items: VersionInfo[] = [];
    const commonPrefixes: string[] = [];
    let folder = '\0';
    let token = FIRST_PAGE;
    for (const [name, versions] of this.#objects.scan(from)) {
      if (!name.startsWith(prefix)) break;
      if (name.startsWith(folder)) continue;
      const slash = options.delimiter === undefined ? -1 : name.indexOf('/', prefix.length);
      if (slash >= 0) {
        if (this.#entries(items, commonPrefixes) === maxKeys) return { items, commonPrefixes, next: token };
        folder = name.slice(0, slash + 1);
        commonPrefixes.push(Buffer.from(folder, 'latin1').toString());
        token = versionToken(`${folder}\xff`, -1);
        continue;
      }
      for (const [at, version] of versions.entries()) {
        if (name === from && version.sequence >= before) continue;
        if (this.#entries(items, commonPrefixes) === maxKeys) return { items, commonPrefixes, next: token };
        const { versionId, isDeleteMarker } = version;
        items.push({ ...infoOf(version), versionId, isDeleteMarker, isLatest: at === 0 });
        token = versionToken(name, version.sequence);
      }
    }
    return { items, commonPrefixes, next: undefined };
  }

  listUploads(
    options: { readonly prefix: string; readonly page?: string },
    maxKeys: number,
  ): Page<UploadInfo> {
    const prefix = utf8(options.prefix);
    const from = startOf(prefix, options);
    const items: UploadInfo[] = [];
    let token = FIRST_PAGE;
    for (const [name, { key, uploadId, initiatedMs }] of this.#uploads.scan(from)) {
      if (!name.startsWith(prefix)) break;
      if (items.length === maxKeys) return { items, next: token };
      items.push({ key, uploadId, initiatedMs });
      token = `k${name}`;
    }
    return { items, next: undefined };
  }

  /** The current objects under a prefix, in the order of a listing. */
  *objectsUnder(prefix: string, startAfter?: string): Generator<Version<Upload>> {
    const start = utf8(prefix);
    const from = startOf(start, startAfter === undefined ? {} : { startAfter });
    for (const [name, versions] of this.#objects.scan(from)) {
      if (!name.startsWith(start)) return;
      const version = shown(versions);
      if (version !== undefined) yield version;
    }
  }

  /** All versions and markers under a prefix, in the order of a listing. */
  *versionsUnder(prefix: string): Generator<Version<Upload>> {
    const start = utf8(prefix);
    for (const [name, versions] of this.#objects.scan(start)) {
      if (!name.startsWith(start)) return;
      yield* versions;
    }
  }

  *uploadsUnder(prefix: string): Generator<StoredUpload> {
    const start = utf8(prefix);
    for (const [name, upload] of this.#uploads.scan(start)) {
      if (!name.startsWith(start)) return;
      yield upload;
    }
  }
}

export function etagOf({ sequence }: { readonly sequence: number }): string {
  return `"${sequence.toString(16).padStart(8, '0')}"`;
}

export function infoOf(version: Version<unknown>): ObjectInfo {
  const { key, sizeBytes, lastModifiedMs } = version;
  return { key, sizeBytes, lastModifiedMs, etag: etagOf(version) };
}

function shown<Upload>(versions: readonly Version<Upload>[] | undefined): Version<Upload> | undefined {
  const newest = versions?.[0];
  return newest?.isDeleteMarker === false ? newest : undefined;
}

/** Converts each byte to one character, so that the map has the same order as S3. */
function utf8(key: string): string {
  return NOT_ASCII.test(key) ? Buffer.from(key).toString('latin1') : key;
}

function uploadName({ key, sequence }: { readonly key: string; readonly sequence: number }): string {
  return `${utf8(key)}\0${String(sequence).padStart(12, '0')}`;
}

/** The smallest name that is greater than this one. */
function after(name: string): string {
  return `${name}\0`;
}

/** The smallest name after all names that begin with `common`, which must end with a slash. */
function afterAllUnder(common: string): string {
  return `${common.slice(0, -1)}0`;
}

function startOf(prefix: string, options: Pick<ListOptions, 'page' | 'startAfter'>): string {
  const { page, startAfter } = options;
  let from = startAfter === undefined ? '' : after(utf8(startAfter));
  if (page !== undefined) {
    const name = page.slice(1);
    from = page.startsWith('p') ? afterAllUnder(name) : name === '' ? '' : after(name);
    checkToken(page);
  }
  return from > prefix ? from : prefix;
}

/** The versions of this name below this sequence number are next, and then those of the names after it. */
function versionToken(name: string, before: number): string {
  return `k${name}\n${before}`;
}

/** Returns a page token for the start of a listing of versions. */
export function firstVersionToken({ startAfter }: Pick<ListOptions, 'startAfter'>): string {
  return startAfter === undefined ? FIRST_PAGE : versionToken(utf8(startAfter), -1);
}

/** Returns where a page of versions begins: the name, and the sequence number below which its versions follow. */
function startOfVersions(prefix: string, options: ListOptions): readonly [from: string, before: number] {
  const { page = firstVersionToken(options) } = options;
  if (page === FIRST_PAGE) return [prefix, Infinity];
  checkToken(page);
  const end = page.lastIndexOf('\n');
  const from = page.slice(1, end);
  return from < prefix ? [prefix, Infinity] : [from, Number(page.slice(end + 1))];
}

function checkToken(page: string): void {
  if (!/^[kp]/.test(page))
    throw new ObjectStoreError('INVALID', undefined, 'page is not a token of this store');
}
