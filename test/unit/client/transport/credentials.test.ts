/** Tests which bearer token the calls of a client carry. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Metadata } from '@grpc/grpc-js';
import { afterAll, expect, it, vi } from 'vitest';
import { type OpenCredentials, openCredentials } from '../../../../src/client/transport/credentials.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';

const directory = mkdtempSync(join(tmpdir(), 'sexton-token-'));
afterAll(() => rmSync(directory, { recursive: true }));

function headerOf({ interceptors }: OpenCredentials): unknown {
  const metadata = new Metadata();
  interceptors![0]!({} as never, () => ({ start: () => undefined }) as never).start(metadata);
  return metadata.get('authorization')[0];
}

it.each([
  ['is empty', ''],
  ['has two lines', 'secret-1\nsecret-2\n'],
])('keeps the last token while the file %s, and warns once without the token', async (_, text) => {
  const [tokenFile, clock, warn] = [join(directory, 'token'), new VirtualClock(), vi.fn()];
  writeFileSync(tokenFile, '\ufeffsecret-1\r\n');
  const credentials = openCredentials({ tokenFile }, { ...silentLogger, warn }, clock);
  const timers = vi.spyOn(clock, 'setTimer');
  const headers = [];
  for (const content of [text, text, 'secret-3']) {
    writeFileSync(tokenFile, content);
    clock.advanceSync(10_000);
    expect(headerOf(credentials), 'a call does not wait for the read').toBe('Bearer secret-1');
    timers.mockClear();
    await vi.waitFor(() => expect(timers).toHaveBeenCalled(), 10_000);
    headers.push(headerOf(credentials));
  }
  credentials.close();
  expect(clock.pendingTimers).toBe(0);
  expect(headers).toEqual(['Bearer secret-1', 'Bearer secret-1', 'Bearer secret-3']);
  expect(warn).toHaveBeenCalledOnce();
  expect(JSON.stringify(warn.mock.calls)).not.toContain('secret-');
});

it('accepts a token with a line end, and refuses two without quoting them', () => {
  expect(headerOf(openCredentials({ token: 'secret\n' }, silentLogger))).toBe('Bearer secret');
  expect(() => openCredentials({ token: 'secret\nsecret' }, silentLogger)).toThrow(
    /^(?!.*secret).*token: has a line break/s,
  );
});
