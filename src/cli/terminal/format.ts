/** Formats times, numbers and names for a terminal. JSON output has the values themselves. */
import type { Amount, Stream } from '../../client/index.js';

export function time(timeMs: number | undefined): string {
  return timeMs === undefined ? '-' : new Date(timeMs).toISOString().replace('.000Z', 'Z');
}

export function count(value: number): string {
  return value.toLocaleString('en-US');
}

export function counted(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

export function bytes(value: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'] as const;
  let scaled = value;
  let unit = 0;
  while (scaled >= 1024 && unit < units.length - 1) {
    scaled /= 1024;
    unit++;
  }
  return `${unit === 0 ? scaled : scaled.toFixed(1)} ${units[unit] ?? ''}`;
}

export function qualifiedName({ tenant, name }: Pick<Stream, 'tenant' | 'name'>): string {
  return tenant === '' ? name : `${tenant}/${name}`;
}

/** '' = unknown. */
export function by(principal: string): string {
  return principal === '' ? '' : ` by ${principal}`;
}

export function amountText({ objectCount, byteCount }: Amount): string {
  return `${counted(objectCount, 'object')}, ${bytes(byteCount)}`;
}
