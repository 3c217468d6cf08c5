/** Does the named steps of a procedure, and may forget one. */
import assert from 'node:assert/strict';
import type { Member, Three } from './cluster.js';

/** Ends the name of a step that is left out only on the last member. */
const ON_ONE = '@one';

type Action = () => unknown;
/** Judges the cluster while a step is missing. `failedStep`: the later step that has failed, if any. */
type Judge = (failedStep: string | undefined) => Promise<void>;

export class Operator {
  readonly #toOmit: Set<string>;
  readonly #judge: Judge;
  readonly #omitted = new Map<string, Action>();

  constructor(toOmit: readonly string[], judge: Judge) {
    this.#toOmit = new Set(toOmit);
    this.#judge = judge;
  }

  /** If a step fails because an earlier one is missing, the operator reviews the cluster, and tries again. */
  async step(name: string, action: Action): Promise<void> {
    if (this.#toOmit.delete(name)) {
      this.#omitted.set(name, action);
      return;
    }
    try {
      await action();
    } catch (error) {
      if (this.#omitted.size === 0) throw error;
      await this.review(name.replace(ON_ONE, ''));
      await action();
    }
  }

  /** A step for one member after the other. */
  async onEach(name: string, members: Three, action: (member: Member) => unknown): Promise<void> {
    if (this.#toOmit.has(name)) {
      await this.step(name, () => this.onEach(name, members, action));
      return;
    }
    for (const member of members)
      await this.step(member === members[2] ? name + ON_ONE : name, () => action(member));
  }

  /** If steps are missing, has the cluster judged, and then does them. Returns their names. */
  async review(failedStep?: string): Promise<string[]> {
    const omitted = new Map(this.#omitted);
    this.#omitted.clear();
    if (omitted.size > 0) await this.#judge(failedStep);
    for (const action of omitted.values()) await action();
    return [...omitted.keys()];
  }

  async finish(): Promise<void> {
    assert.equal(this.#toOmit.size, 0, `the procedure has no step ${[...this.#toOmit].join()}`);
    await this.review();
  }
}
