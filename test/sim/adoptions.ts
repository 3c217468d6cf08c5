/** Adds adoptions to the history of calls, whose linearizability is checked. */
import type { StreamCall } from '../support/linearizability/index.js';
import type { Committed } from './committed-log.js';
import type { Scheduler } from './scheduler.js';

export class Adoptions {
  readonly #scheduler: Scheduler;
  readonly #history: StreamCall[];
  /** By stream name: the time of the earliest proposal that may still be committed. */
  readonly #adoptingSinceMs = new Map<string, number>();

  constructor(scheduler: Scheduler, history: StreamCall[]) {
    this.#scheduler = scheduler;
    this.#history = history;
  }

  proposed(name: string): void {
    if (!this.#adoptingSinceMs.has(name)) this.#adoptingSinceMs.set(name, this.#scheduler.nowMs);
  }

  /** For clients an adoption looks like a create by another client. */
  committed({ command, after }: Committed): void {
    if (command?.envelope.command.kind !== 'adoptStream') return;
    const { name, prefix } = command.envelope.command;
    const callAt = this.#adoptingSinceMs.get(name) ?? 0;
    this.#adoptingSinceMs.delete(name);
    if (after?.state !== 'ACTIVE') return;
    const { incarnation, revision, state } = after;
    this.#history.push({
      client: 'adoption',
      tenant: '',
      name,
      input: { kind: 'create', prefix },
      outcome: { kind: 'stream', incarnation, revision, state },
      callAt,
      returnAt: this.#scheduler.nowMs,
    });
  }
}
