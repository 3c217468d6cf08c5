/**
 * A stream of messages that only one node can finish: a backup or a check. Until the first message has arrived, other nodes are
 * tried like for any read. After that, an error ends the stream.
 */
import { SextonError } from '../../shared/errors.js';
import { CallRunner, failureOf, type CallRunnerDeps } from '../calls/call-runner.js';
import type { Route } from '../calls/leader-routing.js';
import { nodeMessages, STORE_HINT } from '../transport/node-messages.js';

export interface OneNodeCall<Message> {
  /** The name of the operation in messages, for example 'backup'. */
  readonly what: string;
  readonly route: Route;
  /** Starts the call. This is undefined if the transport does not support the call. */
  readonly open: ((endpoint: string, signal: AbortSignal) => AsyncIterable<Message>) | undefined;
  /** The longest wait for the first message. Default: the time limit of one try. */
  readonly firstMessageMs?: number;
  readonly signal: AbortSignal | undefined;
}

/** Longer than a node waits for its disk or its store between two messages. */
const SILENCE_MS_MAX = 60_000;

export function fromOneNode<Message>(
  deps: CallRunnerDeps,
  { what, route, open, firstMessageMs, signal }: OneNodeCall<Message>,
): AsyncGenerator<Message, void, undefined> {
  return deps.lifetime.yielding(signal, async function* (scope) {
    if (open === undefined)
      throw new SextonError(
        'UNIMPLEMENTED',
        `the custom transport of this client does not support ${what}s; use the default one`,
      );
    let patienceMs = SILENCE_MS_MAX;
    const begun = await new CallRunner(deps).run(
      {
        write: false,
        repeatable: true,
        route,
        attempt: async (endpoint, { timeoutMs }) => {
          patienceMs = firstMessageMs ?? timeoutMs;
          const messages = nodeMessages(
            deps,
            endpoint,
            scope.signal,
            (until) => open(endpoint, until),
            () => patienceMs,
            what === 'check' ? STORE_HINT : '',
          );
          const first = await messages.next();
          patienceMs = SILENCE_MS_MAX;
          return { first, messages };
        },
      },
      { signal: scope.signal },
    );
    try {
      if (begun.first.done === true) return;
      yield begun.first.value;
      yield* begun.messages;
    } catch (error) {
      throw brokenOff(error, what);
    } finally {
      await begun.messages.return();
    }
  });
}

function brokenOff(error: unknown, what: string): unknown {
  const failure = failureOf(error);
  if (failure.kind === 'refused') return failure.error;
  return new SextonError(
    'UNREACHABLE',
    `the ${what} was interrupted, start it again: ${failure.error.message}`,
    {
      cause: failure.error,
    },
  );
}
