/** Tests when the sender gives up a snapshot, on a virtual clock. Like the library's calls, the link is a stream of objects. */
import { Writable } from 'node:stream';
import { status } from '@grpc/grpc-js';
import { expect, it } from 'vitest';
import {
  sendSnapshotTo,
  SNAPSHOT_STALL_MS,
  type SnapshotCallDeps,
} from '../../../../src/service/transport/snapshot-call.js';
import { VirtualClock } from '../../../support/clocks.js';

it.each([
  [SNAPSHOT_STALL_MS / 2, 'installed'],
  [SNAPSHOT_STALL_MS * 2, 'failed'],
])('a snapshot whose frames take %i ms each has the outcome %s', async (frameMs, kind) => {
  const clock = new VirtualClock();
  type Answer = (error: object | null, response?: object) => void;
  const client = {
    OfferSnapshot: (_offer: object, _metadata: object, _options: object, answer: Answer) =>
      answer(null, { wanted: true }),
    InstallSnapshot(_metadata: object, _options: object, answer: Answer) {
      const link = new Writable({
        objectMode: true,
        write: (_frame, _encoding, done) => void clock.setTimer(frameMs, done),
        final: () => answer(null, { term: 1, matchIndex: 1 }),
      });
      return Object.assign(link, { cancel: () => answer({ code: status.CANCELLED, details: '' }) });
    },
  };
  const configuration = { voters: [{ id: 1, address: 'a:1' }], learners: [] };
  const deps = {
    client,
    clock,
    preamble: { term: 1, header: { meta: { index: 1, term: 1, configuration } } },
    source: { chunks: () => Array<Uint8Array>(40).fill(Uint8Array.of(1)) },
    signal: new AbortController().signal,
  };
  expect(await clock.run(sendSnapshotTo(deps as unknown as SnapshotCallDeps))).toMatchObject({ kind });
});
