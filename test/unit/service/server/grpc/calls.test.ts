/** Streaming calls: how they end, and that they leave no listeners or signals behind. */
import { Metadata, type ServerDuplexStream } from '@grpc/grpc-js';
import { EventEmitter } from 'node:events';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { CallAccess } from '../../../../../src/service/server/security/call-access.js';
import { Calls, type StreamScope } from '../../../../../src/service/server/grpc/calls.js';
import { ClusterBinding } from '../../../../../src/service/server/grpc/cluster-binding.js';
import type { Decoded } from '../../../../../src/service/server/grpc/tolerant-definition.js';
import { SERVER_LIMITS } from '../../../../../src/service/server/limits.js';
import { SERVED_METHODS } from '../../../../../src/service/server/methods.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { MemberAuthenticator } from '../../../../../src/service/transport/member-authenticator.js';
import { VirtualClock } from '../../../../support/clocks.js';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

/** The server's side of a call. The caller may disconnect. */
class FakeCall extends EventEmitter {
  readonly metadata = new Metadata();
  cancelled = false;
  ended = false;

  getDeadline(): number {
    return Infinity;
  }

  sendMetadata(): void {
    // Nothing reads it.
  }

  write(): boolean {
    return true;
  }

  end(): void {
    this.ended = true;
  }

  cancel(): void {
    this.cancelled = true;
    this.emit('cancelled');
  }
}

function server(): { readonly calls: Calls; readonly stop: AbortController } {
  const stop = new AbortController();
  const clock = new VirtualClock();
  const calls = new Calls({
    clock,
    logger: silentLogger,
    limits: SERVER_LIMITS,
    metrics: { requestFinished: () => undefined },
    cluster: new ClusterBinding(() => undefined),
    access: new CallAccess({
      clock,
      memberAuthenticator: new MemberAuthenticator({ clock }),
      authenticator: undefined,
    }),
    stopping: stop.signal,
  });
  return { calls, stop };
}

/** Resolves with the signal's reason. */
function given(signal: AbortSignal): Promise<unknown> {
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve(signal.reason), { once: true });
  });
}

/** Resolves to the result of the handler. */
function run<T>(
  calls: Calls,
  call: FakeCall,
  handle: (scope: StreamScope<unknown>) => Promise<T>,
): Promise<T> {
  return new Promise((resolve) => {
    calls.bidi<unknown, unknown>(SERVED_METHODS.MutateStreams, async (_call, scope) =>
      resolve(await handle(scope)),
    )(call as unknown as ServerDuplexStream<Decoded<unknown>, unknown>);
  });
}

describe('a streaming call', () => {
  it('ends when its caller disconnects', async () => {
    const { calls } = server();
    const call = new FakeCall();
    const reason = run(calls, call, ({ signal }) => given(signal));
    call.cancel();
    expect(await reason).toBeInstanceOf(SextonError);
  });

  it('ends when the server stops, even if it began afterwards', async () => {
    const { calls, stop } = server();
    const before = run(calls, new FakeCall(), ({ signal }) => given(signal));
    const reason = new SextonError('NODE_STOPPING', 'the node is stopping');
    stop.abort(reason);
    expect(await before).toBe(reason);
    const after = run(calls, new FakeCall(), async ({ signal }) => signal.reason as unknown);
    expect(await after).toBe(reason);
  });

  it.each(['disconnects', 'stays to the end'])(
    'leaves no signal behind when its caller %s',
    async (manner) => {
      const { calls } = server();
      const signals: WeakRef<AbortSignal>[] = [];
      for (let count = 0; count < 10; count++) {
        const call = new FakeCall();
        const ended = run(calls, call, async ({ signal }) => {
          signals.push(new WeakRef(signal));
          // Handlers do the same: the listener is freed with the call.
          if (manner === 'leaves') await given(signal);
          else void given(signal);
        });
        if (manner === 'leaves') call.cancel();
        await ended;
      }
      // A WeakRef keeps its target until the end of the turn in which it was created.
      await new Promise((resolve) => setImmediate(resolve));
      collectGarbage();
      // The last one may still be on the stack.
      expect(signals.filter((signal) => signal.deref() !== undefined).length).toBeLessThanOrEqual(1);
    },
  );
});
