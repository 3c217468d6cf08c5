/** Parsers for flags that several commands share. */
import { InvalidArgumentError } from 'commander';
import { isHostPort } from '../../shared/host-port.js';
import { parseDuration } from '../duration.js';

export function wholeNumber(min: number, max: number): (text: string) => number {
  return (text) => {
    // Commands print a thousand as 1,000.
    const value = Number(text.replaceAll(',', ''));
    if (!/^(?:\d+|[1-9]\d{0,2}(?:,\d{3})+)$/.test(text) || value < min || value > max) {
      throw new InvalidArgumentError(`It must be a whole number from ${min} to ${max}.`);
    }
    return value;
  };
}

/** The value is in milliseconds. */
export function duration(minMs: number, maxMs: number): (text: string) => number {
  return (text) => parseDuration(text, { minMs, maxMs });
}

/** `key=value`; the flag may be repeated, once for each label. */
export function addLabel(text: string, before: Readonly<Record<string, string>>): Record<string, string> {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('It must be key=value, for example team=shop.');
  const key = text.slice(0, at);
  if (Object.hasOwn(before, key))
    throw new InvalidArgumentError(`The label '${key}' is given twice; give it once.`);
  return { ...before, [key]: text.slice(at + 1) };
}

const TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|[+-]\d\d:?\d\d)?)?$/i;

/** A date or a time of ISO 8601, or a duration before `nowMs`. Without a zone it is UTC, like every time that a command prints. */
export function parseTime(text: string, nowMs: number): number {
  const [, day, clock = '00:00', zone = 'Z'] = TIME.exec(text.trim()) ?? [];
  if (day === undefined && !/[-:/]/.test(text))
    return nowMs - parseDuration(text.replace(/\sago\s*$/i, ''), { minMs: 0, maxMs: nowMs });
  const timeMs = Date.parse(`${day}T${clock}${zone.toUpperCase()}`);
  // Date.parse takes February 30 for a day in March.
  if (Number.isNaN(timeMs) || !new Date(`${day}T00:00Z`).toISOString().startsWith(`${day}`)) {
    throw new InvalidArgumentError(
      'It must be a time such as 2026-03-01 or 2026-03-01T14:00Z, or a duration such as 2h.',
    );
  }
  return timeMs;
}

export function hostPort(value: string): string {
  if (!isHostPort(value)) throw new InvalidArgumentError('It must be host:port, like 127.0.0.1:7401.');
  return value;
}
