/**
 * Which draining streams to ask a query node about, and which of them it does not have in its hot tier. Pure: time is an argument.
 *
 * Once a prefix is empty, a node answers 404 both for a stream that it never loaded and for one whose hot tier it still has. Before
 * that, it can tell them apart. The question makes the node load the stream, which writes metadata. It is therefore asked only in the
 * first half of the upload deadline, well before the purge removes that metadata. A stream without an answer may be in the hot tier.
 */
import type { Tombstone } from '../catalog-step.js';
import type { ForgetPlanOptions } from './forget-plan.js';

const AFTER_FAILURE_MS = 5_000;

interface Question {
  readonly tombstone: Tombstone;
  readonly untilMs: number;
  isAbsent: boolean;
}

export class HotTierQuestions {
  readonly #options: ForgetPlanOptions;
  /** By prefix, the oldest first. */
  readonly #questions = new Map<string, Question>();
  readonly #open = new Set<Question>();
  #restUntilMs = -Infinity;

  constructor(options: ForgetPlanOptions) {
    this.#options = options;
  }

  /** The stream drains. The same tombstone again changes nothing. */
  require(tombstone: Tombstone, nowMs: number): void {
    const { prefix, incarnation } = tombstone;
    if (this.#questions.get(prefix)?.tombstone.incarnation === incarnation) return;
    this.#remove(prefix);
    const question = { tombstone, untilMs: nowMs + this.#options.uploadDeadlineMs / 2, isAbsent: false };
    this.#questions.set(prefix, question);
    this.#open.add(question);
    const [oldest = prefix] = this.#questions.keys();
    if (this.#questions.size > this.#options.tombstonesMax) this.#remove(oldest);
  }

  nextTimeMs(): number {
    return this.#open.size === 0 ? Infinity : this.#restUntilMs;
  }

  /** Pass the stream back by {@link answered} or {@link failed}. Undefined: it is too late for every open question. */
  due(nowMs: number): Tombstone | undefined {
    for (const question of this.#open) {
      this.#open.delete(question);
      if (nowMs < question.untilMs) return question.tombstone;
    }
    return undefined;
  }

  answered(tombstone: Tombstone, isAbsent: boolean): void {
    const question = this.#questionOf(tombstone);
    if (question !== undefined) question.isAbsent = isAbsent;
  }

  failed(tombstone: Tombstone, nowMs: number): void {
    const question = this.#questionOf(tombstone);
    if (question !== undefined) this.#open.add(question);
    this.#restUntilMs = nowMs + AFTER_FAILURE_MS;
  }

  /** Whether the node has said that its hot tier does not have the stream. */
  isAbsent(tombstone: Tombstone): boolean {
    return this.#questionOf(tombstone)?.isAbsent === true;
  }

  #questionOf({ prefix, incarnation }: Tombstone): Question | undefined {
    const question = this.#questions.get(prefix);
    return question?.tombstone.incarnation === incarnation ? question : undefined;
  }

  #remove(prefix: string): void {
    const question = this.#questions.get(prefix);
    if (question !== undefined) this.#open.delete(question);
    this.#questions.delete(prefix);
  }
}
