/** A set of days as short text: the first day, and one bit for each day from there on. Pure. */
import type { Day } from '../../../service/bucket-layout/live-format.js';
import { DAY_MS } from '../../../shared/time-units.js';

export function dayAt(timeMs: number): Day {
  return new Date(timeMs).toISOString().slice(0, 10);
}

export function encodeDays(days: readonly Day[]): string {
  const [first, ...rest] = days.toSorted();
  if (first === undefined) return '';
  const offsetOf = (day: Day): number => (Date.parse(day) - Date.parse(first)) / DAY_MS;
  const bits = Buffer.alloc((offsetOf(rest.at(-1) ?? first) >> 3) + 1);
  for (const offset of days.map(offsetOf))
    bits.writeUInt8(bits.readUInt8(offset >> 3) | (1 << (offset & 7)), offset >> 3);
  return `${first} ${bits.toString('base64url')}`;
}

/** In order. The text must be valid. */
export function decodeDays(text: string): Day[] {
  const [first = '', bits = ''] = text.split(' ');
  const days: Day[] = [];
  for (const [at, byte] of Buffer.from(bits, 'base64url').entries())
    for (let bit = 0; bit < 8; bit++)
      if ((byte & (1 << bit)) !== 0) days.push(dayAt(Date.parse(first) + (8 * at + bit) * DAY_MS));
  return days;
}

/** Up to 6,000 days. */
export function isEncodedDays(text: string): boolean {
  const first = /^([12]\d{3}-\d\d-\d\d) [\w-]{1,1000}$/.exec(text)?.[1];
  return text === '' || !Number.isNaN(Date.parse(first ?? ''));
}
