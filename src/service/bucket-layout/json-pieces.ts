/**
 * Parses a JSON document that arrives in pieces and consists mostly of one long list of objects. Each object at the depth of
 * that list is parsed as soon as it ends, and only what `reduce` returns is kept. The rest of the document is parsed at the
 * end. `JSON.parse` therefore checks every byte, but never gets more than a few megabytes. Pure.
 */
import { UnreadableFile } from './live-format.js';

export type JsonObject = Readonly<Record<string, unknown>>;

const DEPTH_MAX = 64;
/** For one item, and for the document without its items. */
const TEXT_LENGTH_MAX = 8 * 2 ** 20;
const ITEMS_MAX = 250_000;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const OPEN_LIST = 0x5b;
const CLOSE_LIST = 0x5d;

export class JsonPieces<T> {
  readonly #itemDepth: number;
  readonly #reduce: (item: JsonObject) => T;
  readonly #decoder = new TextDecoder();
  readonly #items: T[] = [];
  /** The document so far, with `{"at":N}` in place of each item. */
  #outline = '';
  /** The beginning of an item that has not ended yet. */
  #item: string | undefined;
  #depth = 0;
  #isInString = false;
  #isEscaped = false;

  /** The document itself has depth 1. */
  constructor(itemDepth: number, reduce: (item: JsonObject) => T) {
    this.#itemDepth = itemDepth;
    this.#reduce = reduce;
  }

  push(piece: Uint8Array): void {
    const text = this.#decoder.decode(piece, { stream: true });
    let from = 0;
    for (let at = this.#nextBracket(text, 0); at < text.length; at = this.#nextBracket(text, at + 1)) {
      const code = text.charCodeAt(at);
      if (code === OPEN_OBJECT || code === OPEN_LIST) {
        if (++this.#depth > DEPTH_MAX) throw corrupt(`is nested deeper than ${DEPTH_MAX} levels`);
        if (this.#depth !== this.#itemDepth || code !== OPEN_OBJECT) continue;
        this.#append(text.slice(from, at));
        this.#item = '';
        from = at;
      } else if (this.#depth-- === this.#itemDepth && this.#item !== undefined) {
        this.#append(text.slice(from, at + 1));
        this.#endItem(this.#item);
        from = at + 1;
      }
    }
    this.#append(text.slice(from));
  }

  /** The document. Use {@link itemsOf} for the list. */
  end(): JsonObject {
    const document = parse(this.#outline + (this.#item ?? '') + this.#decoder.decode());
    if (!isObject(document)) throw corrupt('is not a JSON object');
    return document;
  }

  /** Undefined: the value is not a list of objects. */
  itemsOf(list: unknown): T[] | undefined {
    if (!Array.isArray(list) || !list.every(isObject)) return undefined;
    return list.map(({ at }) => this.#items[at as number] as T);
  }

  /** The position of the next bracket outside a string, or the end of the text. */
  #nextBracket(text: string, from: number): number {
    let isInString = this.#isInString;
    let at = this.#isEscaped ? from + 1 : from;
    for (; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code === QUOTE) isInString = !isInString;
      else if (isInString) at += code === BACKSLASH ? 1 : 0;
      else if (code === OPEN_OBJECT || code === CLOSE_OBJECT || code === OPEN_LIST || code === CLOSE_LIST)
        break;
    }
    this.#isInString = isInString;
    this.#isEscaped = at > text.length;
    return at;
  }

  #append(text: string): void {
    const { length } = this.#item === undefined ? (this.#outline += text) : (this.#item += text);
    if (length > TEXT_LENGTH_MAX) throw new UnreadableFile('oversized', 'has a part of more than 8 MiB');
  }

  #endItem(text: string): void {
    if (this.#items.length >= ITEMS_MAX)
      throw new UnreadableFile('oversized', `has more than ${ITEMS_MAX} items`);
    this.#item = undefined;
    this.#append(`{"at":${this.#items.length}}`);
    this.#items.push(this.#reduce(parse(text) as JsonObject));
  }
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function corrupt(message: string): UnreadableFile {
  return new UnreadableFile('corrupt', message);
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The parser's message quotes the file, which contains values of events.
    throw corrupt('is not valid JSON');
  }
}
