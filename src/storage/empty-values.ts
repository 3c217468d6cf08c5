/**
 * LevelDB gets a placeholder instead of an empty value.
 *
 * classic-level 3.0.0 copies every value, and frees the copy only if it is not empty. Each empty value leaks 32 bytes, and each
 * stream has one: after 3.6 million creates, a node had lost 110 MiB.
 *
 * Only keys that never have a value are affected. Earlier versions do not read those values, so they can still open the directory.
 */
import { KEY_SPACE } from '../catalog/keys.js';
import { catalogSpaceOf } from './keys.js';

const PLACEHOLDER = Buffer.from('none');

/** The value to put into LevelDB. */
export function withPlaceholder(key: Uint8Array, value: Uint8Array): Uint8Array {
  return value.length === 0 && hasNoValue(key) ? PLACEHOLDER : value;
}

/** The value that was put, from the one in LevelDB. */
export function withoutPlaceholder(key: Uint8Array, stored: Uint8Array): Uint8Array {
  return hasNoValue(key) && PLACEHOLDER.equals(stored) ? stored.subarray(0, 0) : stored;
}

function hasNoValue(key: Uint8Array): boolean {
  const space = catalogSpaceOf(key);
  return space === KEY_SPACE.LISTING || space === KEY_SPACE.PURGE_QUEUE || space === KEY_SPACE.SWEEP_QUEUE;
}
