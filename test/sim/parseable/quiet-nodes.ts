/**
 * P3 for unpatched nodes: clients can make a node load a stream again at any time, even immediately after it has forgotten it.
 * Therefore a purge begins only if the helper has not found the stream on any node with a session for one upload deadline.
 */
import type { SessionId } from '../../../src/service/catalog/types.js';
import type { Committed } from '../committed-log.js';
import { Violation } from '../violation.js';
import { nameOf } from './layout.js';

export interface QuietNodesDeps {
  readonly uploadDeadlineMs: number;
  readonly nowMs: () => number;
  readonly violated: (violation: Violation) => void;
}

interface LetGo {
  /** The helper's session for the node that was OPEN at that time. */
  readonly sessionId: SessionId | undefined;
  readonly heardMs: number;
}

/** Clocks are not exact, and the leader gets the report later. */
const TOLERANCE = 0.9;

export class QuietNodes {
  readonly #deps: QuietNodesDeps;
  /** OPEN sessions, by host. */
  readonly #sessions = new Map<string, { readonly id: SessionId; readonly committedMs: number }>();
  /** By `host name`: the last time at which the helper learned that a node had held a stream until the request to forget it. */
  readonly #letGo = new Map<string, LetGo>();

  constructor(deps: QuietNodesDeps) {
    this.#deps = deps;
  }

  /** Called when a node has reported that it held the stream until the request to forget it. */
  heldUntilAsked(host: string, name: string): void {
    this.#letGo.set(`${host} ${name}`, {
      sessionId: this.#sessions.get(host)?.id,
      heardMs: this.#deps.nowMs(),
    });
  }

  committed({ entry, appendedMs, command, before, after }: Committed): void {
    if (command?.result.ok === true && command.result.changed)
      this.#follow(command.envelope.command, entry.index);
    if (after === undefined || after.state !== 'PURGING' || after.purge.discardNewWrites) return;
    if (before?.purge.phase !== 'DRAINING' || after.purge.phase === 'DRAINING') return;
    const { nowMs, uploadDeadlineMs, violated } = this.#deps;
    const name = nameOf(after.prefix);
    for (const [host, { id, committedMs }] of this.#sessions) {
      const letGo = this.#letGo.get(`${host} ${name}`);
      if (letGo?.sessionId !== id) continue;
      // The leader had decided before it could know the session, which is then as late as if it had opened after the purge began.
      if (appendedMs <= committedMs) continue;
      const quietMs = nowMs() - letGo.heardMs;
      if (quietMs >= uploadDeadlineMs * TOLERANCE) continue;
      const facts = `the purge of ${name} begins ${quietMs.toFixed(0)} ms after ${host} was found to hold it; uploads take up to ${uploadDeadlineMs} ms`;
      violated(new Violation('a purge waits until no node takes its stream up again', facts));
      return;
    }
  }

  #follow(command: NonNullable<Committed['command']>['envelope']['command'], index: number): void {
    switch (command.kind) {
      case 'openSession': {
        if (URL.canParse(command.nodeId)) {
          const committedMs = this.#deps.nowMs();
          this.#sessions.set(new URL(command.nodeId).hostname, { id: index, committedMs });
        }
        return;
      }
      case 'closeSession':
      case 'expireSession': {
        for (const [host, { id }] of this.#sessions)
          if (id === command.sessionId) this.#sessions.delete(host);
        return;
      }
      default:
    }
  }
}
