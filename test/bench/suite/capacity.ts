/** Searches for the highest rate that a system answers in full. */

const STEP = 1.4;
/** The search ends when a rate that passed and one that failed differ by less than this factor. */
const PRECISION = 1.1;
const RATE_MIN = 10;

/** Throws if not even {@link RATE_MIN} calls a second pass. */
export async function findCapacity(
  guess: number,
  passes: (rate: number) => Promise<boolean>,
): Promise<number> {
  let passed = 0;
  let failed = Infinity;
  for (let rate = guess; failed > passed * PRECISION;) {
    if (rate < RATE_MIN) throw new Error(`not even ${RATE_MIN} calls a second are answered in full`);
    if (await passes(rate)) passed = rate;
    else failed = rate;
    if (failed === Infinity) rate = passed * STEP;
    else rate = passed === 0 ? failed / STEP : Math.sqrt(passed * failed);
  }
  return passed;
}
