/** What the first start says while Parseable is down. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { awaitParseable } from '../../../../../src/addons/parseable/run/first-start.js';

it.each([
  ['/srv/logs', true],
  [undefined, false],
])('with the directory %s, advice about residue: %s', async (directory, hasAdvice) => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const stop = new AbortController();
  const said: string[] = [];
  const say = (text: string): void => {
    said.push(text);
    stop.abort(new Error('stopped'));
  };
  const deployment = { url, ingest: [], credentials: { username: 'admin', password: 'secret' } };
  const store = {
    location: '',
    description: '',
    directory,
    read: () => Promise.resolve(undefined),
    readOwner: () => Promise.resolve(undefined),
  };
  await awaitParseable(deployment, store, undefined, { say, warn: say }, stop.signal).catch(() => undefined);
  expect(said[0]).toContain('Waiting for Parseable');
  expect(said.join('\n').includes('do not empty /srv/logs')).toBe(hasAdvice);
});
