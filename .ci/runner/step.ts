/** What a step is. */
export interface Step {
  readonly name: string;
  /** For bash. */
  readonly command: string;
  /**
   * Steps of one lane run one after another. `alone` comes first. Then `a` and `b` run side by side, and `last` follows, for steps
   * that need all cores. Meanwhile `background` runs at the lowest priority.
   */
  readonly lane: 'alone' | 'a' | 'b' | 'last' | 'background';
  /** Git pathspecs of the files that it reads or starts. It also depends on all that these import. */
  readonly files: readonly string[];
  /** Pages whose code blocks it runs. Their other text does not count. */
  readonly codeBlocks?: readonly string[];
  /** Programs on the PATH, variables (in capitals), and names from `CHECKS` in `machine.ts`, separated by spaces. */
  readonly needs?: string;
  /** A line of output that reports a skip fails the step, unless it matches. */
  readonly maySkip?: RegExp;
  /** It gets a new `SEXTON_TEST_SEED` in each run. */
  readonly isRandom?: boolean;
  /** The version in package.json can change its result. */
  readonly seesVersion?: boolean;
}
