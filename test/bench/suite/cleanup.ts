/** Ends everything that a benchmark started, in reverse order, also if it fails halfway. */
export class Cleanup {
  readonly #steps: (() => unknown)[] = [];
  #running: Promise<void> | undefined;

  /** `step` runs when the benchmark ends. */
  add(step: () => unknown): void {
    this.#steps.push(step);
  }

  /** Runs every step, even if an earlier one fails. Then throws the first error. */
  run(): Promise<void> {
    // An interrupted benchmark fails, and calls this a second time. It must not end the program before the first call has finished.
    this.#running ??= this.#runSteps().finally(() => (this.#running = undefined));
    return this.#running;
  }

  async #runSteps(): Promise<void> {
    const errors: unknown[] = [];
    for (let step = this.#steps.pop(); step !== undefined; step = this.#steps.pop()) {
      try {
        await step();
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
  }
}
