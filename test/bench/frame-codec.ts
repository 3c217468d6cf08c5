/**
 * CPU time of a replicated entry in the frames between members: `npm run bench -- frames`. Compares the codec in
 * `src/transport/wire/` with the protobuf library that could replace it. The entries are `createStream` commands, and each
 * is encoded, decoded and verified once.
 *
 *   BENCH_ROUND_MS=100  CPU time of one round. Variants take turns, and the best round of each counts.
 */
import { strict as assert } from 'node:assert';
import { encodeEnvelope } from '../../src/catalog/codec.js';
import type { AppendRequest, Entry } from '../../src/raft/types.js';
import type {
  ConnectRequest,
  ConnectRequest__Output,
} from '../../src/generated/sexton/raft/v1/ConnectRequest.js';
import { raftProtoDefinition } from '../../src/rpc/proto.js';
import { entryChecksum } from '../../src/transport/wire/entry-checksum.js';
import { decodeFrame, encodeFrame } from '../../src/transport/wire/raft-wire.js';

const ROUND_MS = Number(process.env['BENCH_ROUND_MS'] ?? 100);
const ROUNDS = 5;
const ENTRIES_IN_FRAME = [1, 16, 256];
const COMMAND = 2;

function entriesOf(count: number): Entry[] {
  return Array.from({ length: count }, (_, at) => {
    const data = encodeEnvelope({
      proposal: { member: 1, processEpoch: 4_112_771_904_113, sequence: 900_000 + at },
      requestId: '2b0f9d1e-6c7a-4f58-9f0e-3a1d5c7b9e24',
      stampMs: 1_781_000_000_000 + at,
      command: {
        kind: 'createStream',
        tenant: '',
        name: `stream-${at}`,
        prefix: undefined,
        labels: [['team', `team-${at % 100}`]],
      },
    });
    return { index: 1_000_000 + at, term: 12, payload: { kind: 'command', data: Buffer.from(data) } };
  });
}

const dataOf = ({ payload }: Entry): Uint8Array =>
  payload.kind === 'command' ? payload.data : Buffer.alloc(0);

function byHand(message: AppendRequest): AppendRequest {
  const decoded = decodeFrame(encodeFrame({ kind: 'batch', items: [{ kind: 'message', message }] }));
  assert(decoded.ok && decoded.value.kind === 'batch');
  const [item] = decoded.value.items;
  assert(item?.kind === 'message' && item.message.kind === 'appendRequest');
  return item.message;
}

/** With the same checksums, but without the other checks of a received message. */
function byLibrary(message: AppendRequest): AppendRequest {
  const { requestSerialize, requestDeserialize } = raftProtoDefinition.Connect;
  const { from, to, term, prevLogIndex, prevLogTerm, commitIndex } = message;
  const entries = message.entries.map((entry) => {
    const data = dataOf(entry) as Buffer;
    const checksum = entryChecksum(entry.term, entry.index, COMMAND, data);
    return { index: entry.index, term: entry.term, kind: COMMAND, data, checksum } as const;
  });
  const appendRequest = { prevLogIndex, prevLogTerm, entries, commitIndex };
  const frame: ConnectRequest = { batch: { messages: [{ from, to, term, appendRequest }] } };
  const decoded: ConnectRequest__Output = requestDeserialize(requestSerialize(frame));
  const read = decoded.batch?.messages[0];
  assert(read?.appendRequest);
  return {
    kind: 'appendRequest',
    from: read.from,
    to: read.to,
    term: read.term,
    prevLogIndex: read.appendRequest.prevLogIndex,
    prevLogTerm: read.appendRequest.prevLogTerm,
    entries: read.appendRequest.entries.map(({ index, term: entryTerm, data, checksum }): Entry => {
      assert(checksum === entryChecksum(entryTerm, index, COMMAND, data));
      return { index, term: entryTerm, payload: { kind: 'command', data } };
    }),
    commitIndex: read.appendRequest.commitIndex,
  };
}

/** CPU time of one call of `work`. */
function roundUs(work: () => void): number {
  const before = process.cpuUsage();
  for (let calls = 0; ;) {
    for (let at = 0; at < 20; at++) work();
    calls += 20;
    const { user, system } = process.cpuUsage(before);
    if (user + system >= ROUND_MS * 1000) return (user + system) / calls;
  }
}

for (const count of ENTRIES_IN_FRAME) {
  const entries = entriesOf(count);
  const [first] = entries;
  assert(first);
  const message: AppendRequest = {
    kind: 'appendRequest',
    from: 1,
    to: 2,
    term: 12,
    prevLogIndex: first.index - 1,
    prevLogTerm: 12,
    entries,
    commitIndex: first.index - 1,
  };
  assert.deepEqual(byLibrary(message), byHand(message));
  const bestUs = { byHand: Infinity, byLibrary: Infinity };
  for (let at = 0; at < ROUNDS; at++) {
    bestUs.byHand = Math.min(bestUs.byHand, roundUs(() => byHand(message)) / count);
    bestUs.byLibrary = Math.min(bestUs.byLibrary, roundUs(() => byLibrary(message)) / count);
  }
  process.stdout.write(
    `${String(count).padStart(4)} entries in a frame: ${bestUs.byHand.toFixed(2)} µs each, ` +
      `with the library ${bestUs.byLibrary.toFixed(2)} µs\n`,
  );
}
