/** What callers choose is never read as structure, even if it consists of the magic numbers and headers of our own formats. */
import { Readable } from 'node:stream';
import { crc32c } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeBackup, encodeBackup } from '../../../../src/service/backup/backup-file.js';
import { backupFrames } from '../../../../src/service/backup/backup-frames.js';
import { BackupVerifier } from '../../../../src/service/backup/backup-verifier.js';
import { encodeEnvelope } from '../../../../src/service/catalog/codec.js';
import { levelOf } from '../../../../src/service/catalog/features.js';
import { readCurrent } from '../../../../src/service/catalog/queries.js';
import type { Command } from '../../../../src/service/catalog/types.js';
import { Applier } from '../../../../src/service/node/driver/applier.js';
import type { Entry } from '../../../../src/service/raft/types.js';
import { openNodeStorageIn } from '../../../../src/service/storage/directory/open-node-storage.js';
import { BLOCK_BYTES, LAYOUT, type Layout } from '../../../../src/service/storage/journal/layout.js';
import { encodeCopy } from '../../../../src/service/storage/journal/record-copies.js';
import { encodeBlock } from '../../../../src/service/storage/log/block-codec.js';
import { encodeEntry } from '../../../../src/service/storage/log/entry-codec.js';
import type { NodeStorage } from '../../../../src/service/storage/node-storage.js';
import { decodeChunk, encodeChunk } from '../../../../src/service/storage/snapshot/chunk.js';
import { decodeFrame, encodeFrame } from '../../../../src/service/transport/wire/raft-wire.js';
import { cases } from '../../../support/suite/random-cases.js';
import { create, envelope } from '../catalog/support/memory-catalog.js';
import {
  append,
  command,
  JOURNAL_SEGMENT_BYTES,
  mirrorJournal,
  nodeFixture,
  nodeOptions,
  VOTERS,
} from './node-fixture.js';
import { SimulatedEnvironment } from './simulated-environment.js';

const OUR_ID = 'd'.repeat(32);
const OTHER_ID = 'e'.repeat(32);
const OPTIONS = nodeOptions('simulated', { makeDirectoryId: () => OUR_ID });
/** Records of several blocks, and segments that are written again within a run. */
const SIZES = { journalSegmentBytes: 256 * 1024 };
const hex = (digits: string) => Buffer.from(digits, 'hex');

function appendRequest(entries: readonly Entry[]) {
  const fields = {
    from: 1,
    to: 2,
    term: 1,
    prevLogIndex: entries[0]!.index - 1,
    prevLogTerm: 1,
    commitIndex: 0,
  };
  const message = { kind: 'appendRequest', ...fields, entries } as const;
  return encodeFrame({ kind: 'batch', items: [{ kind: 'message', message }] });
}

/** An intact journal record without its padding, far ahead of the real ones. */
function forgedRecord(layout: Layout, directoryId: string, block: number): Uint8Array {
  const record = { sequence: 1_000_000, payload: Buffer.from('forged') };
  return encodeCopy(record, directoryId, { layout, segment: 0, block }).subarray(0, 64);
}

const ENTRY = encodeEntry(command(1, 1), 0).bytes;
const HEADERS: readonly Buffer[] = [
  // Journal, mark file, backup, identity file, the placeholder of an empty value.
  ...['SXJR', 'SXMK', 'SXMK\x01', 'SEXTON-BACKUP 1\n', 'SEXTON-BACKUP 2\n', 'none'],
  ...['{"format":2,"state":"ready"}', `\ncrc32c ${crc32c('').toString(16).padStart(8, '0')}\n`],
  Buffer.concat([Buffer.from('SXJRX'), hex(OUR_ID)]),
  forgedRecord(LAYOUT.adjacent, OTHER_ID, 1),
  forgedRecord(LAYOUT.mirrored, OTHER_ID, 1),
  // LevelDB: the footer of a table, a record of its log, CURRENT, the MANIFEST, lines of its info log.
  ...[hex('57fb808b247547db'), hex('00000000000001'), 'MANIFEST-000002\n', 'leveldb.BytewiseComparator'],
  ...['Corruption', 'dropping 1 bytes'],
  // Log entries, snapshots, history pages, frames between members, gRPC, HTTP/2.
  ...[
    ENTRY,
    encodeBlock([ENTRY]),
    encodeChunk({ snapshotIndex: 1, sequence: 0, content: { kind: 'end', recordCount: 0 } }),
  ],
  ...[
    hex('01' + '00'.repeat(32)),
    appendRequest([command(1, 1)]),
    hex('0000000005'),
    'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n',
  ],
].map((header) => Buffer.from(header));

/** Repeated in a long run, so that some block begins with one. Mostly the journal's magic, which needs no control character. */
const headers = fc.oneof(
  { weight: 2, arbitrary: fc.constant([Buffer.from('SXJR')]) },
  { weight: 1, arbitrary: fc.array(fc.constantFrom(...HEADERS), { minLength: 1, maxLength: 3 }) },
);

function asText(parts: readonly Buffer[], forbidden: RegExp, length: number): string {
  const text = Buffer.concat(parts).toString('latin1').replaceAll(forbidden, '');
  return ''.padEnd(length, text === '' ? 'SXMK' : text);
}

const stream = fc
  .record({ parts: headers, labelCount: fc.constantFrom(0, 20, 31, 31), shift: fc.nat(7) })
  .map(({ parts, labelCount, shift }) => ({
    name: asText(parts, /[^\w-]/g, 40 + shift),
    prefix: asText(parts, /[^ -~]|[./]/g, 100),
    labels: Array.from(
      { length: labelCount },
      (_, at) => [`l${10 + at}`, asText(parts, /[^ -~]/g, 252)] as const,
    ),
  }));

/** The whole way of a write: a frame between members, the journal, the log, the catalog. */
async function write(storage: NodeStorage, applier: Applier, items: readonly Command[]): Promise<void> {
  const entries = items.map((item, at): Entry => ({
    index: storage.log.lastIndex + 1 + at,
    term: 1,
    payload: { kind: 'command', data: encodeEnvelope(envelope(item)) },
  }));
  const frame = appendRequest(entries);
  const decoded = decodeFrame(frame);
  expect(decoded.ok && frame.equals(encodeFrame(decoded.value))).toBe(true);
  await append(storage, entries);
  applier.enqueue(entries);
  await applier.idle();
}

async function expectBackupToHaveTheCatalog(storage: NodeStorage): Promise<void> {
  const snapshot = await storage.openSnapshot();
  const records = [];
  for await (const chunk of snapshot.chunks()) {
    const { content } = decodeChunk(chunk);
    if (content.kind === 'records') records.push(...content.records);
  }
  const { header, catalog, approximateSizeBytes } = snapshot;
  const source = { header, catalog, approximateSizeBytes, chunks: snapshot.chunks() };
  const file = Readable.from(encodeBackup(backupFrames(source, { clusterId: 'test', createTimeMs: 1 })), {
    objectMode: false,
  });
  const restored = [];
  for await (const some of decodeBackup(file, 'backup', new BackupVerifier())) restored.push(...some);
  await snapshot.close();
  expect(Buffer.concat(restored.flat()).equals(Buffer.concat(records.flat()))).toBe(true);
}

test.each([-1, 0])(
  'names, labels and prefixes survive restarts and a backup, %i levels from a mirrored journal',
  async (distance) => {
    const level = levelOf('mirroredJournal') + distance;
    const incarnations = fc.array(fc.array(stream, { minLength: 4, maxLength: 8 }), {
      minLength: 14,
      maxLength: 14,
    });
    const property = fc.property(incarnations, async (streamsOfIncarnations) => {
      const node = await nodeFixture();
      try {
        let storage = await node.open(SIZES);
        await storage.initialize({ configuration: VOTERS }, new Map());
        const created: { name: string; prefix: string; labels: (readonly [string, string])[] }[] = [];
        for (const streams of streamsOfIncarnations) {
          const applier = new Applier({
            storage,
            yieldToLoop: () => Promise.resolve(),
            fatal: (error) => expect.unreachable(String(error)),
          });
          applier.start(() => undefined);
          await write(storage, applier, [{ kind: 'raiseFeatureLevel', level, programVersion: '1.0.0' }]);
          const batch = streams.map(({ name, prefix, labels }, at) => {
            const number = created.length + at;
            return { name: `${name}${number}`, prefix: `${prefix}${number}/`, labels };
          });
          created.push(...batch);
          await write(
            storage,
            applier,
            batch.map((fields) => create(fields.name, fields)),
          );
          await storage.close();
          storage = await node.open(SIZES);
        }
        for (const fields of created)
          expect(readCurrent(storage.catalog, '', fields.name)).toMatchObject(fields);
        await expectBackupToHaveTheCatalog(storage);
      } finally {
        await node.dispose();
      }
    });
    await fc.assert(property, { numRuns: cases(3), endOnFailure: true });
  },
);

/**
 * Callers cannot send most of these bytes. The journal must not depend on that: every block of a long entry begins with a header or
 * a whole record, and a short record then overwrites the start of the long one.
 */
test.each([
  ['adjacent', LAYOUT.adjacent, OTHER_ID],
  ['mirrored', LAYOUT.mirrored, OTHER_ID],
  ['mirrored', LAYOUT.mirrored, OUR_ID],
] as const)(
  'the remains of any bytes in the %s layout are no record (%i, %s)',
  async (name, layout, directoryId) => {
    const fileBlocks = JOURNAL_SEGMENT_BYTES / BLOCK_BYTES;
    const forgeries = fc.oneof(
      fc.constantFrom(...HEADERS),
      fc.nat(fileBlocks / 2 - 1).map((block) => Buffer.from(forgedRecord(layout, directoryId, block))),
    );
    const property = fc.property(forgeries, fc.integer({ min: 1, max: 3 }), async (forgery, shortCount) => {
      let disk = new SimulatedEnvironment();
      let storage = await openNodeStorageIn(disk, OPTIONS);
      await append(storage, [command(1, 1)]);
      if (name === 'mirrored') await mirrorJournal(storage);
      const entryOf = (data: Uint8Array): Entry => ({
        index: storage.log.lastIndex + 1,
        term: 1,
        payload: { kind: 'command', data },
      });
      const long = Buffer.alloc(10_000, '.');
      // Headers of the record, the payload and the entry come before the data: 37 + 9 + 8 bytes.
      for (const block of [1, 2]) forgery.copy(long, block * BLOCK_BYTES - 54);
      for (let round = 0; round < 6; round++) {
        await append(storage, [entryOf(long)]);
        for (let short = 0; short < shortCount + round; short++) await append(storage, [entryOf(forgery)]);
        const { lastIndex } = storage.log;
        disk = disk.restart();
        storage = await openNodeStorageIn(disk, OPTIONS);
        expect(storage.log.lastIndex).toBe(lastIndex);
      }
    });
    await fc.assert(property, { numRuns: cases(25), endOnFailure: true });
  },
);
