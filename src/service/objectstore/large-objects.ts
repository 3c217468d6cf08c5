/**
 * The port to objects of any size, as streams: backups. Every failure of the store is an ObjectStoreError.
 * It has no listing, because the vendors' SDKs take an empty answer for an empty folder. Use that of `ObjectReader`.
 */
import { once } from 'node:events';
import { Readable } from 'node:stream';
import type { ObjectStoreError } from './object-store.js';

/** Called before the first bytes. `hasRetention`: the store reports a lock on the object. S3 does so only with s3:GetObjectRetention. */
export type OnOpen = (sizeBytes: number, hasRetention?: boolean) => void;

export interface LargeObjects {
  /** The object exists only when this resolves: if `content` throws or the signal fires, an existing object stays as it is. */
  put(key: string, content: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void>;
  /** Throws an error with the code NoSuchKey if the object does not exist. Its command lists the objects beside the missing one. */
  read(key: string, onOpen?: OnOpen): AsyncIterable<Buffer>;
  /** Succeeds if the object is already gone. */
  delete(key: string): Promise<void>;
  close(): void;
}

/** The part of an upload that depends on the vendor's SDK. */
export interface SdkUpload {
  readonly send: (body: Readable) => Promise<void>;
  readonly toStoreError: (error: unknown) => ObjectStoreError;
  /** Called for each piece that `content` yields. */
  readonly onProgress?: () => void;
}

/** The common part of {@link LargeObjects.put}. Throws the signal's reason, or the error of `content`, or else that of the store. */
export async function uploadContent(
  content: AsyncIterable<Uint8Array>,
  signal: AbortSignal | undefined,
  { send, toStoreError, onProgress }: SdkUpload,
): Promise<void> {
  let failure: unknown;
  async function* watched(): AsyncGenerator<Uint8Array> {
    try {
      for await (const bytes of content) {
        onProgress?.();
        yield bytes;
      }
    } catch (error) {
      failure = error;
      throw error;
    }
  }
  const body = Readable.from(watched(), { objectMode: false });
  try {
    await send(body);
  } catch (error) {
    signal?.throwIfAborted();
    // The SDK wraps it, and the caller needs the original.
    if (failure instanceof Error) throw failure;
    throw toStoreError(error);
  } finally {
    // Otherwise a source that was not read to its end stays open, and with it a snapshot of the database.
    if (!body.closed) {
      const closed = once(body, 'close');
      body.destroy();
      await closed;
    }
  }
}
