/** Prints a line with the time since the start, for the benchmarks that print their own results. */
export function say(text: string): void {
  process.stdout.write(`[${(performance.now() / 1_000).toFixed(1).padStart(7)} s] ${text}\n`);
}
