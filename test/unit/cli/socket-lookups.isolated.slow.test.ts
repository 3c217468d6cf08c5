/** Real connections while the system's resolver hangs. */
import dns from 'node:dns';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { shareSocketLookups } from '../../../src/cli/socket-lookups.js';
import { SextonClient } from '../../../src/client/index.js';
import { HttpCaller } from '../../../src/addons/parseable/http-call.js';
import { systemClock } from '../../../src/shared/clock.js';
import { startNodes } from '../../support/scripted-node.js';
import { call, fakeNode, gateway, until, useGatewayWorld } from '../addons/parseable/gateway/world.js';

useGatewayWorld();

const LOOPBACK = [{ address: '127.0.0.1', family: 4 }] as never;
const original = dns.lookup;
afterEach(() => {
  dns.lookup = original;
  vi.restoreAllMocks();
});

/** The lookups end with the test, because each holds one of the process's few threads for names. */
const hangingResolver = () =>
  vi
    .spyOn(dns.promises, 'lookup')
    .mockReturnValue(new Promise((resolve) => onTestFinished(() => resolve([] as never))));

function clientOf(endpoint: string): SextonClient {
  const client = new SextonClient({ endpoints: [endpoint] });
  onTestFinished(() => client.close());
  return client;
}

it('a library that opens its own sockets uses the known address', async () => {
  const url = (await fakeNode()).url.replace('127.0.0.1', 'known.invalid');
  const lookup = hangingResolver().mockResolvedValueOnce(LOOPBACK);
  shareSocketLookups();
  for (let n = 0; n < 4; n++) await (await fetch(url, { headers: { connection: 'close' } })).text();
  expect(lookup).toHaveBeenCalledTimes(2);
  expect(await promisify(dns.lookup)('127.0.0.1')).toEqual({ address: '127.0.0.1', family: 4 });
});

it("a new client uses the known address, and leaves its program's lookups alone", async () => {
  const [node] = await startNodes(1);
  onTestFinished(() => node!.stop());
  const endpoint = node!.address.replace('127.0.0.1', 'member.invalid');
  const lookup = hangingResolver().mockResolvedValueOnce(LOOPBACK);
  for (let n = 0; n < 3; n++)
    await expect(clientOf(endpoint).nodeStatus(endpoint)).rejects.toThrow('the fake has no GetNodeStatus');
  expect(lookup).toHaveBeenCalledTimes(2);
  expect(dns.lookup).toBe(original);
});

it('a timeout blames the lookup', async () => {
  hangingResolver();
  shareSocketLookups();
  const status = clientOf('grpc.invalid:1').nodeStatus('grpc.invalid:1', { timeoutMs: 100 });
  await expect(status).rejects.toThrow('the lookup of the name grpc.invalid');
  const request = {
    method: 'GET',
    url: 'http://http.invalid',
    headers: {},
    timeoutMs: 10,
    bodyBytesMax: 1,
  } as const;
  const answer = new HttpCaller({ clock: systemClock }).call(request, new AbortController().signal);
  await expect(answer).rejects.toThrow('the lookup of the name http.invalid');
});

it('a new gateway starts the time limit for a connection only after the first lookup', async () => {
  const { url } = await fakeNode();
  let answer = (_found: never): void => undefined;
  const lookup = hangingResolver().mockReturnValue(new Promise((resolve) => (answer = resolve)));
  shareSocketLookups();
  const world = await gateway({ ingest: [url], query: url.replace('127.0.0.1', 'cold.invalid') });
  const response = call(world.port, 'GET', '/api/v1/about');
  await until(() => lookup.mock.calls.length > 0);
  await sleep(0);
  expect(world.pools.query.upstreams[0]?.inFlight).toBe(0);
  answer(LOOPBACK);
  expect((await response).status).toBe(401);
});
