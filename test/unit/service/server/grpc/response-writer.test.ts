import { Writable } from 'node:stream';
import { expect, it } from 'vitest';
import { ResponseWriter } from '../../../../../src/service/server/grpc/response-writer.js';
import { VirtualClock } from '../../../../support/clocks.js';

it.each([
  [30_000, 'sent'],
  [90_000, 'TOO_MANY_REQUESTS'],
])('with a receiver that needs %i ms for each response, the outcome is %s', async (responseMs, outcome) => {
  const clock = new VirtualClock();
  const link = new Writable({
    objectMode: true,
    write: (_response, _encoding, done) => void clock.setTimer(responseMs, done),
  });
  const writer = new ResponseWriter(link, {
    clock,
    stalledReceiverMs: 60_000,
    signal: new AbortController().signal,
  });
  const send = async () => {
    for (let at = 0; at < 40; at++) await writer.write({ at });
    return 'sent';
  };
  expect(await clock.run(send().catch(String))).toContain(outcome);
});
