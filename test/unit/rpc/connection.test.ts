import { Client, status } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { SextonClient } from '../../../src/client/index.js';
import { callErrorText, openConnection } from '../../../src/rpc/connection.js';
import { type ScriptedNode, startNodes, wireStream } from '../../support/scripted-node.js';

describe('with a proxy in the environment', () => {
  let node: ScriptedNode;

  beforeEach(async () => {
    // Nothing listens on port 9. If the proxy were used, every connection would fail.
    for (const name of ['http_proxy', 'https_proxy', 'grpc_proxy']) vi.stubEnv(name, 'http://127.0.0.1:9');
    vi.stubEnv('no_proxy', '');
    vi.stubEnv('no_grpc_proxy', '');
    [node] = (await startNodes(1)) as [ScriptedNode];
  });

  afterEach(() => {
    vi.unstubAllEnvs();
    node.stop();
  });

  it('a connection goes directly to its address', async () => {
    const client = openConnection(Client, node.address, {});
    const error = await new Promise((resolve) => client.waitForReady(Date.now() + 10_000, resolve));
    client.close();
    expect(error).toBeUndefined();
  });

  it('the calls of a client do too', async () => {
    node.on('GetNodeStatus', () => ({ leaderAddress: '' }));
    node.on('GetStream', () => ({ stream: wireStream(), revision: 1 }));
    const client = new SextonClient({ endpoints: [node.address] });
    expect((await client.getStream({ name: 'app' })).revision).toBe(1);
    client.close();
  });
});

describe('callErrorText', () => {
  const unavailable = (details: string): string => callErrorText({ code: status.UNAVAILABLE, details });
  const wrapped = (cause: string): string =>
    unavailable(`No connection established. Last error: ${cause}. Resolution note: `);

  it('names TLS if the node has closed a new connection without an error', () => {
    expect(wrapped('Failed to connect (2026-01-01T00:00:00.000Z)')).toContain('if it uses TLS');
  });

  it('returns the system’s text', () => {
    expect(wrapped('Error: connect ECONNREFUSED 127.0.0.1:7401')).toBe('connect ECONNREFUSED 127.0.0.1:7401');
    expect(unavailable('what a proxy said')).toBe('what a proxy said');
  });

  it.each(['undefined', 'null', 'AggregateError', ''])('does not print %j as a reason', (absent) => {
    expect(wrapped(absent)).toBe('the connection failed, and the system gave no reason');
    expect(unavailable(absent)).toBe('the call ended with UNAVAILABLE');
  });

  it('names a code that gRPC does not define', () => {
    expect(callErrorText({ code: 99, details: '' })).toBe('the call ended with status 99');
  });
});
