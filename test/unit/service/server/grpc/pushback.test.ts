/** Every path that refuses a call sends the pushback. It must be in the only headers of the response, or gRPC does not retry (gRFC A6). */
import { once } from 'node:events';
import { connect } from 'node:http2';
import { expect, it, onTestFinished, vi } from 'vitest';
import { CallAccess } from '../../../../../src/service/server/security/call-access.js';
import { CallAdmission } from '../../../../../src/service/server/admission/call-admission.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { startGrpc } from '../../../../support/grpc-fixture.js';

const EMPTY_MESSAGE = Buffer.alloc(5);

it.each([
  ['a call that has not begun', 'CreateStream', true],
  ['a unary call', 'CreateStream', false],
  ['a direct read', 'GetStream', false],
  ['a streaming call', 'WatchStreams', false],
])('refuses %s with a pushback', async (_, method, isOverloaded) => {
  const admission = new CallAdmission({
    clock: new VirtualClock(),
    defer: (callback) => void setImmediate(callback),
    idleMs: () => 0,
    onRefused: () => undefined,
  });
  vi.spyOn(admission.lanes.ordinary, 'refuses').mockReturnValue(isOverloaded);
  const rateLimit = vi.spyOn(CallAccess.prototype, 'count').mockImplementation(() => {
    throw new SextonError('TOO_MANY_REQUESTS', 'too fast', { retryAfterMs: 70 });
  });
  const grpc = await startGrpc(new FakeNode(), { admission });
  const session = connect(`http://${grpc.address}`);
  onTestFinished(async () => {
    rateLimit.mockRestore();
    session.destroy();
    await grpc.close();
  });
  const call = session.request({
    ':method': 'POST',
    ':path': `/sexton.v1.StreamService/${method}`,
    'content-type': 'application/grpc',
  });
  const [headers] = await once(call.end(EMPTY_MESSAGE).resume(), 'response');
  expect(headers).toMatchObject({
    'grpc-status': '8',
    'grpc-retry-pushback-ms': isOverloaded ? '500' : '70',
  });
});
