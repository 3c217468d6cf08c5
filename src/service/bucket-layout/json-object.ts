/** Reads a small JSON file of a log system. Pure. */
import { isObject, type JsonObject } from './json-pieces.js';

/** Undefined: not JSON, or not an object. */
export function parseObject(bytes: Uint8Array): JsonObject | undefined {
  try {
    const value: unknown = JSON.parse(new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes));
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
