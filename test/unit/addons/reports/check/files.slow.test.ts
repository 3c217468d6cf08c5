/** Snapshots and manifests as bytes: zstd, JSON in pieces, and files that are meant to harm the reader. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { WRITER_LAYOUT } from '../../../../../src/service/bucket-layout/layouts.js';
import { UnreadableFile, type FileParser } from '../../../../../src/service/bucket-layout/live-format.js';
import {
  blockingDecoder,
  decodedPieces,
  streamDecoder,
} from '../../../../../src/addons/reports/check/zstd.js';
import { dataKey, manifestJson, snapshotJson, zstdFrame } from '../../../../sim/live/files.js';

const { liveFormat } = WRITER_LAYOUT;
const LIMIT_BYTES = 2 ** 24;

/** `TEXT` by `zstd -3`, in three blocks: from a pipe, and from a file, which gives a frame with a single segment. */
const TEXT = '{"files":[]}'.repeat(25_000);
const STREAMED = Buffer.from(
  'KLUv/QRYpAAAYHsiZmlsZXMiOltdfQEA8f/PSxJMAAAIOgEA/P85EAJNAAAIbAEA3BMdCAFIxR0r',
  'base64',
);
const SINGLE_SEGMENT = Buffer.from(
  'KLUv/aTgkwQApAAAYHsiZmlsZXMiOltdfQEA8f/PSxJMAAAIOgEA/P85EAJNAAAIbAEA3BMdCAFIxR0r',
  'base64',
);
const SKIPPABLE = Buffer.from([0x53, 0x2a, 0x4d, 0x18, 2, 0, 0, 0, 9, 9]);

/** A frame that never ends, of blocks that each repeat one space. */
function spaces(blocks: number): Buffer {
  const block = Buffer.from([0, 0, 0, 0x20]);
  block.writeUIntLE(((128 * 1024) << 3) | 2, 0, 3);
  const header = zstdFrame(Buffer.alloc(0), 17).subarray(0, 6);
  return Buffer.concat([header, ...Array.from({ length: blocks }, () => block)]);
}

async function faultOf(
  file: Uint8Array | string,
  parser: FileParser<unknown> = liveFormat.manifestParser(),
): Promise<string> {
  try {
    for await (const piece of decodedPieces(Buffer.from(file), LIMIT_BYTES, streamDecoder))
      parser.push(piece);
    parser.end();
    return 'none';
  } catch (error) {
    if (error instanceof UnreadableFile) return `${error.fault}: ${error.message}`;
    throw error;
  }
}

describe.each(Object.entries({ streamDecoder, blockingDecoder }))('zstd with the %s', (_, decode) => {
  const decoded = (...parts: Uint8Array[]) =>
    Array.fromAsync(decodedPieces(Buffer.concat(parts), LIMIT_BYTES, decode));

  it('is decoded piece by piece, across frames of every kind', async () => {
    const pieces = await decoded(STREAMED, SKIPPABLE, SINGLE_SEGMENT);
    expect(Buffer.concat(pieces).toString() === TEXT + TEXT).toBe(true);
    expect(Math.max(...pieces.map(({ length }) => length))).toBe(128 * 1024);
  });

  it('is corrupt wherever it is cut, also in a second frame', async () => {
    for (let length = 4; length < STREAMED.length; length++) {
      await expect(decoded(STREAMED.subarray(0, length))).rejects.toThrow('is not valid zstd');
      await expect(decoded(STREAMED, STREAMED.subarray(0, length - 3))).rejects.toThrow('is not valid zstd');
    }
  });

  it.each([
    ['is not valid zstd', [STREAMED, Buffer.from('junk')]],
    ['is not valid zstd', [STREAMED.subarray(0, -1), Buffer.of(0)]],
    [`has more than ${LIMIT_BYTES} bytes of content`, [spaces(100_000)]],
    ['needs a zstd window of more than 8 MiB', [zstdFrame(Buffer.from('{}'), 24)]],
  ])('%s (%#)', async (problem, parts) => {
    await expect(decoded(...parts)).rejects.toThrow(problem);
  });

  it('may have a window of 8 MiB', async () => {
    expect(String(await decoded(zstdFrame(Buffer.from('{}'), 23)))).toBe('{}');
  });
});

describe('a manifest', () => {
  it('is parsed alike wherever it is split', () => {
    const files = [1, 2].map((rows) => ({
      key: dataKey('web/', '2026-05-30', `f${rows}`),
      rows,
      sizeBytes: 7,
    }));
    const bytes = manifestJson(files);
    const expected = files.map(({ key, rows }) => ({
      day: '2026-05-30',
      base: 'web/',
      id: key.slice(4),
      rows,
      sizeBytes: 7,
    }));
    for (let at = 0; at < bytes.length; at++) {
      const parser = liveFormat.manifestParser();
      for (const piece of [bytes.subarray(0, at), Buffer.alloc(0), bytes.subarray(at)]) parser.push(piece);
      expect(parser.end()).toEqual(expected);
    }
  });

  it.each([
    ['corrupt: is not valid JSON', ''],
    ['corrupt: is not valid JSON', '{"files":[]}{'],
    ['corrupt: is not valid JSON', '{"files":[{"columns":[tru]}]}'],
    ['corrupt: is not a JSON object', '[]'],
    ['corrupt: has no valid list of files', '{"files":[0]}'],
    ['corrupt: has no valid list of files', '{"files":[{"at":0}]}'],
    ['corrupt: is nested deeper than 64 levels', '['.repeat(100_000)],
    ['oversized: has more than 250000 items', `{"files":[${'{},'.repeat(250_001)}`],
    ['oversized: has a part of more than 8 MiB', spaces(100_000)],
  ])('is %s', async (fault, file) => {
    expect(await faultOf(file)).toBe(fault);
  });

  it('with any byte changed is read or refused, and throws nothing else', async () => {
    const manifest = manifestJson([{ key: dataKey('web/', '2026-05-30', 'a'), rows: 1, sizeBytes: 1 }]);
    const files = fc.constantFrom(manifest, zstdFrame(manifest), STREAMED, SINGLE_SEGMENT);
    await fc.assert(
      fc.property(files, fc.nat(), fc.nat(255), async (file, at, byte) => {
        const changed = Buffer.from(file);
        changed[at % file.length] = byte;
        expect(await faultOf(changed)).toMatch(/^(none|corrupt|oversized)/);
      }),
    );
  });
});

describe('a snapshot', () => {
  it.each([
    [snapshotJson([], 30), { days: 30 }],
    [snapshotJson([], 'off'), 'off'],
    [snapshotJson([]), 'absent'],
    [Buffer.from('{"version":"v1"}'), 'absent'],
  ])('has its retention policy read (%#)', (bytes, retention) => {
    const parser = liveFormat.snapshotParser();
    parser.push(bytes);
    expect(parser.end()).toEqual({ entries: [], retention });
  });

  it.each(['{"retention":[{"action":"delete","duration":"0d"}]}', '{"snapshot":{"manifest_list":[{}]}}'])(
    'is corrupt as %s',
    async (text) => {
      expect(await faultOf(text, liveFormat.snapshotParser())).toMatch(/^corrupt: has no valid/);
    },
  );
});
