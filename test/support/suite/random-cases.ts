/**
 * Which random cases the tests draw (`SEXTON_TEST_SEED`), and how many (`SEXTON_TEST_CASES`). A file with random tests imports this
 * module or fast-check itself, because scripts select such files by these two names.
 */

function readSeed(text = '1'): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new Error(`SEXTON_TEST_SEED must be a whole number from 1 to 999999999, but is "${text}"`);
}

function readFactor(text = '0.1'): number {
  if (/^\d*\.?\d+$/.test(text) && Number(text) > 0) return Number(text);
  throw new Error(`SEXTON_TEST_CASES must be a positive factor, such as 0.1, 1 or 20, but is "${text}"`);
}

export const SEED = readSeed(process.env['SEXTON_TEST_SEED']);
export const CASES_FACTOR = readFactor(process.env['SEXTON_TEST_CASES']);

/** With fewer cases, a test cannot demand that they have covered everything. */
export const RUNS_ALL_CASES = CASES_FACTOR >= 1;

/** 2^31 divided by the golden ratio. Its multiples lie far apart, and they do not repeat because it is odd. */
const STRIDE = 1_327_217_885;

/** Where {@link caseSeeds} begins. It is at most 2^31, so that the following seeds also fit a generator of 32 bits. */
export const FIRST_CASE_SEED = 1 + (Math.imul(SEED - 1, STRIDE) & 0x7fff_ffff);

/** Scales `count`, the number of cases at factor 1. `atLeast` is for a test that needs so many to cover something. */
export function cases(count: number, { atLeast = 1 } = {}): number {
  return Math.max(atLeast, Math.round(count * CASES_FACTOR));
}

/** One seed for each of the {@link cases}. They are consecutive, so `seed % n` takes n variants in turn. */
export function caseSeeds(count: number, { atLeast = 1 } = {}): number[] {
  return Array.from({ length: cases(count, { atLeast }) }, (_, at) => FIRST_CASE_SEED + at);
}
