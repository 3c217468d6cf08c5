/**
 * A page holds the records of 32 consecutive numbers in one LevelDB value (`packed-history.ts`).
 *
 *   key    space u8 | last number of the page u64 | 00
 *   value  version u8 | 32 times: length varint, record. Length 0: the slot is empty
 *
 * A page sorts directly after the keys that its numbers would have alone. A scan that begins at any of them finds the page.
 */
import { type CatalogRange, KEY_SPACE } from '../../catalog/keys.js';
import { BinaryReader, BinaryWriter, DecodeError, readVersion } from '../../../shared/binary.js';

export const PAGE_SLOTS = 32;
/** A page of such records is below `RECORD_LIMIT_BYTES`, so it fits into a chunk of a snapshot. */
export const SLOT_BYTES_MAX = 2_000;
/** The record of a request begins with its id. */
export const REQUEST_ID_BYTES = 16;

/** Single records have version 1. A program that knows only those therefore reports a newer version, and not damage. */
const VERSION = 2;
const PAGE_KEY_BYTES = 10;

/** By slot. */
export type Page = (Uint8Array | undefined)[];

/** The three key spaces that have pages. */
export const HISTORY: CatalogRange = {
  gte: Uint8Array.of(KEY_SPACE.REQUEST),
  lt: Uint8Array.of(KEY_SPACE.EVENT + 1),
};

export function isHistoryKey(key: Uint8Array): boolean {
  const space = key[0];
  return space === KEY_SPACE.REQUEST || space === KEY_SPACE.REQUEST_QUEUE || space === KEY_SPACE.EVENT;
}

export function isPageKey(key: Uint8Array): boolean {
  return key.length === PAGE_KEY_BYTES && isHistoryKey(key);
}

/** The first number of the page that `number` belongs to. */
export function pageStart(number: number): number {
  return Math.floor(number / PAGE_SLOTS) * PAGE_SLOTS;
}

/** The key of the page that `number` belongs to. */
export function pageKey(space: number, number: number): Uint8Array {
  const last = pageStart(number) + (PAGE_SLOTS - 1);
  return new BinaryWriter(PAGE_KEY_BYTES).u8(space).u64(last).u8(0).finish();
}

/** The number in the key of a page, an event or a queued request. Throws DecodeError. */
export function numberInKey(key: Uint8Array): number {
  const reader = new BinaryReader(key);
  reader.u8();
  return reader.u64();
}

/** Undefined: the page is empty, and is not stored. */
export function encodePage(page: Page): Uint8Array | undefined {
  const recordBytes = page.reduce((sum, record) => sum + (record?.length ?? 0), 0);
  if (recordBytes === 0) return undefined;
  const writer = new BinaryWriter(recordBytes + 3 * PAGE_SLOTS).u8(VERSION);
  for (const record of page) {
    if (record === undefined) writer.varint(0);
    else writer.bytes(record);
  }
  return writer.finish();
}

/** The records are views of `bytes`. Throws DecodeError. */
export function decodePage(bytes: Uint8Array | undefined): Page {
  const page: Page = new Array<undefined>(PAGE_SLOTS).fill(undefined);
  if (bytes === undefined) return page;
  // LevelDB returns a Buffer, whose views cost several times as much.
  const reader = new BinaryReader(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length));
  if (readVersion(reader, VERSION, 'history page') !== VERSION)
    throw new DecodeError('expected a history page, but found a single record');
  for (let slot = 0; slot < PAGE_SLOTS; slot++) {
    const length = reader.varint();
    if (length > 0) page[slot] = reader.raw(length);
  }
  reader.end();
  return page;
}
