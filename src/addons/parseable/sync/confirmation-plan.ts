/**
 * P15: the emptied streams that one node must confirm, when to ask it next, and what its session answers. Pure: time and randomness are
 * arguments.
 *
 * - A node can load a stream again for as long as its metadata exists. Only a 404 after the prefix was emptied therefore lasts.
 * - A timeout cancels nothing. After a delete with an unknown outcome, the node must answer for one upload deadline first. The same
 *   holds for a stream that was emptied before this session began, because another helper may have sent such a delete.
 * - An answer is final. The leader may free the name at any moment afterwards, so the node gets no further delete.
 * - At most `tombstonesMax` streams are kept. The others stay unanswered until the next listing.
 */
import type { Confirmations } from '../../../client/index.js';
import { backoffMs } from '../../../shared/backoff.js';
import type { Random } from '../../../shared/random.js';
import type { Tombstone } from '../catalog-step.js';
import { askAgainTimeMs, type ForgetPlanOptions } from './forget-plan.js';
import { RequestSchedule } from './request-schedule.js';

export type Answer = keyof Confirmations;

interface Task {
  readonly tombstone: Tombstone;
  /** Of the `markEmptied` that the answer is for. */
  readonly revision: number;
  /** Failures since the node's last answer. */
  attempts: number;
  /** The node has carried out a delete of this stream. */
  wasDeleted: boolean;
  /** A delete or an upload may still be running in the node. */
  isInDoubt: boolean;
  /** The first answer since the doubt arose, and since the node last failed. */
  quietSinceMs: number | undefined;
  problem: string | undefined;
  answer: Answer | undefined;
}

/** {@link ConfirmationPlan.due} returns it. The caller passes it back with the result. */
export type ConfirmRequest = Readonly<Pick<Task, 'tombstone' | 'revision' | 'attempts' | 'wasDeleted'>>;

export class ConfirmationPlan {
  readonly #options: ForgetPlanOptions;
  readonly #random: Random;
  /** By incarnation. */
  readonly #tasks = new Map<number, Task>();
  readonly #schedule = new RequestSchedule<Task>();
  #sessionRevision = Infinity;
  #listed: Set<number> | undefined;
  #hasOverflowed = false;

  constructor(options: ForgetPlanOptions, random: Random) {
    this.#options = options;
    this.#random = random;
  }

  /** From this revision on, no other helper begins a request to the node. */
  sessionBegan(revision: number): void {
    this.#sessionRevision = revision;
  }

  require(tombstone: Tombstone, revision: number, nowMs: number): void {
    const { incarnation } = tombstone;
    this.#listed?.add(incarnation);
    const known = this.#tasks.get(incarnation);
    if (known !== undefined && known.revision >= revision) return;
    this.release(incarnation);
    if (this.#tasks.size >= this.#options.tombstonesMax) {
      this.#hasOverflowed = true;
      return;
    }
    const task: Task = {
      tombstone,
      revision,
      attempts: 0,
      wasDeleted: known?.wasDeleted ?? false,
      // A delete of the previous round may be in flight.
      isInDoubt: known !== undefined && known.answer === undefined,
      quietSinceMs: undefined,
      problem: undefined,
      answer: undefined,
    };
    this.#tasks.set(incarnation, task);
    this.#schedule.put(task, 'first', nowMs);
  }

  /** The stream is PURGED. Returns what the node had answered. */
  release(incarnation: number): Answer | undefined {
    const task = this.#tasks.get(incarnation);
    this.#tasks.delete(incarnation);
    if (task !== undefined) this.#schedule.remove(task);
    return task?.answer;
  }

  beginListing(): void {
    this.#listed = new Set();
    this.#hasOverflowed = false;
  }

  /** A stream without an answer stays until its next request, because it may be between two rounds. */
  endListing(): void {
    for (const [incarnation, { answer }] of this.#tasks)
      if (answer !== undefined && this.#listed?.has(incarnation) === false) this.release(incarnation);
    this.#listed = undefined;
  }

  get isEmpty(): boolean {
    return this.#tasks.size === 0;
  }

  /** Some streams did not fit, and there is room again. */
  get wantsListing(): boolean {
    return this.#hasOverflowed && this.#tasks.size < this.#options.tombstonesMax / 2;
  }

  nextTimeMs(): number {
    return this.#schedule.nextTimeMs();
  }

  /** Pass the request back by {@link answered}, {@link deleted} or {@link failed}. */
  due(nowMs: number): ConfirmRequest | undefined {
    return this.#schedule.take(nowMs);
  }

  /** The node may still execute a delete or an upload of the stream. */
  doubt(request: ConfirmRequest): void {
    const task = this.#taskOf(request);
    if (task === undefined) return;
    task.isInDoubt = true;
    task.quietSinceMs = undefined;
  }

  /** The next request shows whether the node has really forgotten the stream. */
  deleted(request: ConfirmRequest, nowMs: number): void {
    const task = this.#taskOf(request);
    if (task === undefined) return;
    if (task.wasDeleted) this.failed(request, nowMs, 'the node had the stream again after a delete');
    else this.#schedule.put(task, 'first', nowMs);
    task.wasDeleted = true;
  }

  answered(request: ConfirmRequest, answer: Answer, askedMs: number, answeredMs: number): void {
    const task = this.#taskOf(request);
    if (task === undefined) return;
    const { uploadDeadlineMs } = this.#options;
    task.attempts = 0;
    task.problem = undefined;
    task.quietSinceMs ??= answeredMs;
    const mustWait = task.isInDoubt || task.revision <= this.#sessionRevision;
    if (mustWait && askedMs < task.quietSinceMs + uploadDeadlineMs)
      this.#schedule.put(task, 'again', askAgainTimeMs(answeredMs, task.quietSinceMs, uploadDeadlineMs));
    else task.answer = answer;
  }

  failed(request: ConfirmRequest, nowMs: number, problem: string): void {
    const task = this.#taskOf(request);
    if (task === undefined) return;
    task.attempts += 1;
    task.problem = problem;
    this.#schedule.put(task, 'again', nowMs + backoffMs(this.#options.backoff, task.attempts, this.#random));
  }

  /** A frozen node executes its requests when it continues. */
  nodeFailed(): void {
    for (const task of this.#tasks.values()) task.quietSinceMs = undefined;
  }

  /** For the streams that were emptied up to this revision. */
  answers(upToRevision: number): Confirmations {
    const answers: Record<Answer, number[]> = { forgotten: [], occupied: [] };
    for (const { answer, revision } of this.#tasks.values())
      if (answer !== undefined && revision <= upToRevision) answers[answer].push(revision);
    return answers;
  }

  get unanswered(): readonly Readonly<Pick<Task, 'tombstone' | 'quietSinceMs' | 'problem'>>[] {
    return [...this.#tasks.values()].filter(({ answer }) => answer === undefined);
  }

  #taskOf(request: ConfirmRequest): Task | undefined {
    const task = this.#tasks.get(request.tombstone.incarnation);
    return task === request ? task : undefined;
  }
}
