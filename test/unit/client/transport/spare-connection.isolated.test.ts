/** The calls of a session use a second connection only while the program crowds the first. No connection is real. */
import { EventEmitter } from 'node:events';
import { beforeEach, expect, it, vi } from 'vitest';
import { CROWDED_CALLS_MIN, GrpcTransport } from '../../../../src/client/transport/grpc-transport.js';
import { settle } from '../../../support/clocks.js';

type EndCall = (error: Error | null, answer?: object) => void;

class FakeConnection {
  readonly calls: EndCall[] = [];
  readonly close = vi.fn<() => void>();

  makeUnaryRequest(...parameters: readonly unknown[]): EventEmitter {
    this.calls.push(parameters.at(-1) as EndCall);
    return new EventEmitter();
  }
}

vi.mock('../../../../src/rpc/connection.js', async (importActual) => ({
  ...(await importActual<object>()),
  openConnection: () => {
    connections.push(new FakeConnection());
    return connections.at(-1);
  },
}));

let connections: FakeConnection[];
let transport: GrpcTransport;

beforeEach(() => {
  connections = [];
  transport = new GrpcTransport();
});

function send(caller: 'program' | 'session', count = 1, endpoint = 'a:1'): void {
  for (let nth = 0; nth < count; nth++) {
    const { signal } = new AbortController();
    const settings = { timeoutMs: 1_000, signal, isForSession: caller === 'session' };
    void Promise.allSettled([transport.unary(endpoint, 'GetStream', {}, settings)]);
  }
}

const callCounts = (): number[] => connections.map(({ calls }) => calls.length);

it('opens one connection to a member that the program does not crowd', () => {
  send('program', 100, 'b:1');
  send('program', CROWDED_CALLS_MIN - 1);
  send('session', 100);
  expect(callCounts()).toEqual([100, CROWDED_CALLS_MIN + 99]);
});

it('uses the spare connection until the burst has ended, and closes it with the other', async () => {
  send('program', CROWDED_CALLS_MIN);
  send('session', 2);
  send('program');
  expect(callCounts()).toEqual([CROWDED_CALLS_MIN + 1, 2]);

  connections[0]!.calls[0]!(null, {});
  connections[0]!.calls[1]!(new Error('failed'));
  await settle();
  send('session');
  expect(callCounts()).toEqual([CROWDED_CALLS_MIN + 2, 2]);

  transport.close();
  for (const { close } of connections) expect(close).toHaveBeenCalledOnce();
});
