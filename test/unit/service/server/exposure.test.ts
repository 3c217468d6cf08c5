/** Where a node without TLS listens. */
import { expect, it } from 'vitest';
import { onLoopback, portMismatch } from '../../../../src/service/server/security/exposure.js';

const DEFAULTS = { listen: '0.0.0.0:7401', httpListen: '0.0.0.0:7411' };

it.each([
  ['127.0.0.2:7401', '127.0.0.1:7401', '127.0.0.2'],
  ['localhost:7401', '127.0.0.1:7402', '127.0.0.1'],
  ['[::1]:7401', '[::1]:7402', '[::1]'],
  ['127.0.0.1:7401', 'two.example:7401', '0.0.0.0'],
  ['one.example:7401', '127.0.0.1:7401', '0.0.0.0'],
])('with the members %s and %s, the default listeners are on %s', (own, other, host) => {
  expect(onLoopback(DEFAULTS, ['listen', 'httpListen'], own, [other])).toEqual({
    listen: `${host}:7401`,
    httpListen: `${host}:7411`,
  });
});

it('never moves a listener that a flag has set', () => {
  expect(onLoopback(DEFAULTS, ['httpListen'], '127.0.0.1:7401', []).listen).toBe('0.0.0.0:7401');
});

it('warns if the default port differs from the port in the address of the node', () => {
  expect(portMismatch('127.0.0.1:7401', ['listen'], '127.0.0.1:25101')).toMatch(/--listen 127.0.0.1:25101$/);
  expect(portMismatch('0.0.0.0:7401', ['listen'], 'one.example:7401')).toBeUndefined();
  expect(portMismatch('0.0.0.0:7401', ['httpListen'], 'one.example:25101')).toBeUndefined();
});
