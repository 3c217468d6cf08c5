/**
 * Requests that this leader has appended and that are not applied yet. A repeated request joins the first one and gets no log
 * entry of its own. Callers repeat slow requests, and this must not create more work for a slow cluster.
 *
 * This applies only to callers on this node. If another member forwards a repeated request, it is appended as before, because
 * that member waits for its own entry. The catalog then recognises the request (AIP-155).
 */
import { encodeCommand } from '../../catalog/codec.js';
import type { CommandEnvelope } from '../../catalog/types.js';

interface RequestInLog {
  readonly commandBytes: Uint8Array;
  /** Proposals of this process that wait for the same entry. */
  readonly joined: number[];
}

export class RequestsInLog {
  readonly #requests = new Map<string, RequestInLog>();

  /** Returns true if the same request is in the log. Its result then answers this proposal too. */
  join(requestId: string | undefined, commandBytes: Uint8Array, sequence: number): boolean {
    const request = requestId === undefined ? undefined : this.#requests.get(requestId);
    // Another command or another principal has the same id. The catalog decides what that means.
    if (request === undefined || Buffer.compare(request.commandBytes, commandBytes) !== 0) return false;
    request.joined.push(sequence);
    return true;
  }

  appended(requestId: string | undefined, commandBytes: Uint8Array): void {
    // The first request stays, because the proposals that joined it wait for its result.
    if (requestId !== undefined && !this.#requests.has(requestId))
      this.#requests.set(requestId, { commandBytes, joined: [] });
  }

  /** Returns the proposals that joined this one. */
  applied({ requestId, command }: Pick<CommandEnvelope, 'requestId' | 'command'>): readonly number[] {
    if (requestId === undefined) return [];
    const { joined = [], commandBytes } = this.#requests.get(requestId) ?? {};
    // An earlier entry of another principal may have the same id. Its result must not answer these callers.
    if (commandBytes && joined.length > 0 && Buffer.compare(commandBytes, encodeCommand(command)) !== 0)
      return [];
    this.#requests.delete(requestId);
    return joined;
  }

  /** Called after a change of leader or term, because appended entries may be cut off the log. */
  clear(): void {
    this.#requests.clear();
  }
}
