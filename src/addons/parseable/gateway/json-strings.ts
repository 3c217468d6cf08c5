/**
 * Finds single strings in a client's JSON. Pure. It builds no values, so that a body of any depth costs one pass and no memory, and
 * the caller can replace a string without touching the rest. Text that is not valid may give a string too: Parseable refuses it anyway.
 */
import { parseJson } from '../node-answers.js';

/**
 * A member of an object. Parseable also accepts a list of values for the body's own members. `position` is the member's place in
 * that list.
 */
export interface Step {
  readonly name: string;
  readonly position?: number;
}

export interface JsonString {
  readonly value: string;
  /** The bytes from `start` to before `end` include the quotes. */
  readonly start: number;
  readonly end: number;
}

const [QUOTE, BACKSLASH, COMMA, COLON, LIST, LIST_END, OBJECT, OBJECT_END] = Buffer.from('"\\,:[]{}');

/** Of a member that occurs twice, the last one counts, as in Parseable. */
export function stringAt(json: Buffer, path: readonly Step[]): JsonString | undefined {
  let found: JsonString | undefined;
  let depth = 0;
  /** For each open level within the length of `path`: the name of its present member, or the position in a list. */
  const places: (string | number | undefined)[] = [];
  let isName = false;
  for (let at = 0; at < json.length; at++) {
    const byte = json[at];
    const place = places[depth - 1];
    if (byte === OBJECT || byte === LIST) {
      depth += 1;
      isName = byte === OBJECT;
      if (depth <= path.length) places[depth - 1] = isName ? undefined : 0;
    } else if (byte === OBJECT_END || byte === LIST_END) depth -= 1;
    else if (byte === COLON) isName = false;
    else if (byte === COMMA) {
      isName = typeof place !== 'number';
      if (typeof place === 'number') places[depth - 1] = place + 1;
    } else if (byte === QUOTE) {
      const start = at;
      for (at++; at < json.length && json[at] !== QUOTE; at++) if (json[at] === BACKSLASH) at++;
      const isWanted = isName ? depth <= path.length : depth === path.length && leadsTo(places, path);
      if (!isWanted) continue;
      const value = parseJson(json.toString('utf8', start, at + 1));
      if (typeof value !== 'string' || depth < 1) return undefined;
      if (isName) places[depth - 1] = value;
      else found = { value, start, end: at + 1 };
    }
  }
  return found;
}

function leadsTo(places: readonly (string | number | undefined)[], path: readonly Step[]): boolean {
  return path.every(({ name, position = name }, at) => places[at] === name || places[at] === position);
}
