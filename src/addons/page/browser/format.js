/** Numbers, sizes and times as people read them. A time is always compared with the clock of the node, never with the browser's. */

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** A part of the page that is behind by more than this says its age. */
export const STALE_MS = 3_500;

const UNITS = /** @type {const} */ ([
  [DAY_MS, 'd'],
  [HOUR_MS, 'h'],
  [MINUTE_MS, 'min'],
  [SECOND_MS, 's'],
]);

/** @param {number} value */
export function count(value) {
  return Math.round(value).toLocaleString('en');
}

/** @param {number} value @param {string} one */
export function counted(value, one, many = `${one}s`) {
  return `${count(value)} ${value === 1 ? one : many}`;
}

/** @param {number} value */
export function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let at = 0;
  let rest = value;
  while (rest >= 1024 && at < units.length - 1) {
    rest /= 1024;
    at++;
  }
  return `${rest < 10 && at > 0 ? rest.toFixed(1) : Math.round(rest)} ${units[at]}`;
}

/** The two largest units: `3 d 4 h`, `12 min`, `45 s`. @param {number} ms */
export function duration(ms) {
  const rounded = Math.round(Math.max(0, ms) / SECOND_MS) * SECOND_MS;
  const at = UNITS.findIndex(([unitMs]) => rounded >= unitMs);
  const first = UNITS[at];
  if (first === undefined) return '0 s';
  const second = UNITS[at + 1];
  const whole = Math.floor(rounded / first[0]);
  const rest = second === undefined ? 0 : Math.floor((rounded % first[0]) / second[0]);
  // Seconds beside many minutes only flicker.
  const isNoise = second?.[1] === 's' && whole >= 10;
  // A line must not break between a number and its unit.
  return `${whole}\u00a0${first[1]}${second === undefined || rest === 0 || isNoise ? '' : ` ${rest}\u00a0${second[1]}`}`;
}

/** `+3 GiB in 7 d`. The span is left out if it is about `titledDays`. @param {{ byteCount: number, spanMs: number }} change */
export function growth(change, titledDays = 0) {
  const { byteCount, spanMs } = change;
  const size = `${byteCount < 0 ? '−' : '+'}${bytes(Math.abs(byteCount))}`;
  if (Math.abs(spanMs - titledDays * DAY_MS) < 0.15 * titledDays * DAY_MS) return size;
  return `${size} in ${duration(spanMs < DAY_MS ? spanMs : Math.round(spanMs / DAY_MS) * DAY_MS)}`;
}

/** A short time, as measured. @param {number | undefined} ms */
export function milliseconds(ms) {
  if (ms === undefined) return '-';
  if (ms >= 10 * SECOND_MS) return duration(ms);
  if (ms >= SECOND_MS) return `${(ms / SECOND_MS).toFixed(1)} s`;
  return `${ms < 10 ? ms.toFixed(1) : Math.round(ms)} ms`;
}

/** @param {number | undefined} ms */
export function offset(ms) {
  if (ms === undefined) return '-';
  const size = milliseconds(Math.abs(ms));
  return size === milliseconds(0) ? size : `${ms < 0 ? '−' : '+'}${size}`;
}

/** @param {number} timeMs */
export function clockTime(timeMs) {
  return new Date(timeMs).toLocaleTimeString('en-GB');
}

/** Exact, and without a time zone to guess. @param {number} timeMs */
export function exactTime(timeMs) {
  return new Date(timeMs)
    .toISOString()
    .replace('T', ' ')
    .replace(/\.\d+Z/, ' UTC');
}

/** `MEMBER_UNREACHABLE` becomes `Member unreachable`. @param {string} name */
export function sentence(name) {
  const text = name.toLowerCase().replaceAll('_', ' ');
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** @param {{ tenant: string, name: string }} stream */
export function qualified({ tenant, name }) {
  return tenant === '' ? name : `${tenant}/${name}`;
}
