/** A damaged backup is recognised, whichever byte is wrong, and a failed save leaves nothing behind. */
import { createReadStream } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { decodeBackup, encodeBackup } from '../../../../src/service/backup/backup-file.js';
import { backupFrames } from '../../../../src/service/backup/backup-frames.js';
import { saveFile } from '../../../../src/service/backup/backup-place.js';
import { BackupVerifier } from '../../../../src/service/backup/backup-verifier.js';
import { verifyBackup } from '../../../../src/service/backup/restore.js';
import { META_KEY } from '../../../../src/service/catalog/keys.js';
import { clusterServiceDefinition } from '../../../../src/rpc/proto.js';
import { CHAIN_ORIGIN } from '../../../../src/service/storage/log/chain.js';
import { encodeChunk } from '../../../../src/service/storage/snapshot/chunk.js';
import { create, markDeleted } from '../catalog/support/memory-catalog.js';
import { backupFixture, type BackupFixture, CREATED_MS, fileAt } from './support.js';

let fixture: BackupFixture;
let file: string;
let bytes: Buffer;
beforeAll(async () => {
  fixture = await backupFixture();
  file = await fixture.backup('whole', [create('web'), create('app'), markDeleted('app')]);
  bytes = await readFile(file);
});
afterAll(() => fixture.remove());

/** The error of a file with this content; '' = it is a complete backup. */
async function verdictOn(content: Buffer): Promise<string> {
  async function* source(): AsyncGenerator<Buffer> {
    yield await Promise.resolve(content);
  }
  try {
    for await (const _ of decodeBackup(source(), 'the file', new BackupVerifier()));
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}

describe('a backup file', () => {
  it('shows after its first chunk how many records follow', async () => {
    const large = await fixture.backup(
      'large',
      Array.from({ length: 2_000 }, (_, at) => create(`stream-${at}`)),
    );
    const check = new BackupVerifier();
    let estimate: number | undefined;
    for await (const records of decodeBackup(createReadStream(large), 'the file', check))
      estimate ??= records.length + check.recordsLeft;
    expect((estimate ?? 0) / check.summary.recordCount).toBeCloseTo(1, 1);
  });

  it('of a newer version is refused with the advice to use that version', async () => {
    const newer = Buffer.from(bytes);
    newer.write('2', 'SEXTON-BACKUP '.length);
    expect(await verdictOn(newer)).toMatch(/^the file: a newer version .* wrote this backup/);
    const { responseSerialize, responseDeserialize } = clusterServiceDefinition.Backup;
    const frame = responseDeserialize(responseSerialize({ header: { formatVersion: 2 } }));
    expect(() => new BackupVerifier().accept(frame)).toThrow(/format version 2.*use a newer version/);
  });

  it.each([
    ['1\r\n', 'changed its line ends'],
    ['0\n', 'not a backup'],
    ['1?', 'not a backup'],
    ['10\n', 'a newer version'],
  ])('whose first line ends in %j is refused with "%s"', async (end, verdict) => {
    expect(await verdictOn(Buffer.from(`SEXTON-BACKUP ${end}`))).toContain(verdict);
  });

  it('says what it contains', async () => {
    expect(await verifyBackup(await fileAt(file))).toMatchObject({
      clusterId: 'test',
      index: 3,
      term: 3,
      revision: 3,
      createTimeMs: CREATED_MS,
      memberAddresses: ['n1:7070', 'n2:7070', 'n3:7070'],
      streamCounts: { ACTIVE: 1, DELETED: 1 },
    });
  });

  it('with one flipped bit is refused, in whichever byte', async () => {
    const accepted: number[] = [];
    for (let at = 0; at < bytes.length; at++) {
      const changed = Buffer.from(bytes);
      changed[at] = (changed[at] ?? 0) ^ (1 << (at % 8));
      if ((await verdictOn(changed)) === '') accepted.push(at);
    }
    expect(accepted).toEqual([]);
  });

  it('that was cut off, or continues after its end, is refused', async () => {
    const accepted: number[] = [];
    for (let length = 0; length < bytes.length; length++)
      if ((await verdictOn(bytes.subarray(0, length))) === '') accepted.push(length);
    expect(accepted).toEqual([]);
    expect(await verdictOn(Buffer.concat([bytes, bytes]))).toMatch(/is damaged at byte \d+/);
    expect(await verdictOn(Buffer.concat([bytes, Buffer.alloc(1)]))).toMatch(/ends too early/);
  });

  it('that lacks a frame, or has frames of another backup, is refused', async () => {
    const other = await readFile(await fixture.backup('other', [create('web'), create('db'), create('x')]));
    const [first, second] = [framesOf(bytes), framesOf(other)];
    const joined = (...frames: (Buffer | undefined)[]): Buffer =>
      Buffer.concat(frames.filter((frame) => frame !== undefined));
    const [magic, header, records, end, trailer] = first;
    expect(first).toHaveLength(5);
    expect(await verdictOn(joined(magic, header, records, end, trailer))).toBe('');
    expect(await verdictOn(joined(magic, header, end, trailer))).toMatch(/chunk 1 of the backup is missing/);
    expect(await verdictOn(joined(magic, header, records, end))).toMatch(/ends before its trailer/);
    expect(await verdictOn(joined(magic, records, end, trailer))).toMatch(/does not begin with its header/);
    expect(await verdictOn(joined(magic, second[1], records, end, trailer))).toMatch(/match its header/);
    expect(await verdictOn(joined(magic, header, second[2], end, trailer))).toMatch(/match its trailer/);
  });
});

function framesOf(file: Buffer): Buffer[] {
  const frames = [file.subarray(0, 16)];
  for (let at = 16; at < file.length;) {
    const end = at + 8 + file.readUInt32BE(at);
    frames.push(file.subarray(at, end));
    at = end;
  }
  return frames;
}

describe('the save of a newer cluster', () => {
  /** The frames of a catalog whose meta record has format version 99. */
  function frames() {
    const records = [[META_KEY, Uint8Array.of(99, 1, 2, 3)]] as const;
    const chunks = Readable.from([
      encodeChunk({ snapshotIndex: 1, sequence: 0, content: { kind: 'records', records } }),
      encodeChunk({ snapshotIndex: 1, sequence: 1, content: { kind: 'end', recordCount: 1 } }),
    ]);
    const meta = { index: 1, term: 1, configuration: { voters: [], learners: [] } };
    const snapshot = {
      header: { meta, chain: CHAIN_ORIGIN },
      catalog: new Map<Uint8Array, Uint8Array>(),
      approximateSizeBytes: 0,
      chunks,
    };
    return backupFrames(snapshot, { clusterId: 'newer', createTimeMs: 0 });
  }

  it('keeps records that this program cannot decode, which a verification then refuses', async () => {
    const verifier = new BackupVerifier({ mayBeNewer: true });
    const saved = await buffer(encodeBackup(frames(), verifier));
    expect(verifier.summary).toMatchObject({ clusterId: 'newer', recordCount: 1 });
    expect(verifier.undecodable).toContain('99');
    expect(verifier.recordsLeft).toBe(0);
    expect(await verdictOn(saved)).toContain('use a newer version');
  });

  it('still compares the content with the trailer', async () => {
    async function* damaged() {
      for await (const frame of frames())
        yield frame.trailer ? { trailer: { ...frame.trailer, sha256: Buffer.alloc(32) } } : frame;
    }
    const saving = buffer(encodeBackup(damaged(), new BackupVerifier({ mayBeNewer: true })));
    await expect(saving).rejects.toThrow('does not match its trailer');
  });
});

describe('a save that fails', () => {
  it('keeps the earlier file, and leaves no other', async () => {
    const before = (await readdir(fixture.path)).sort();
    async function* broken(): AsyncGenerator<Uint8Array> {
      yield Buffer.from('a part');
      await Promise.reject(new Error('the connection broke'));
    }
    await expect(saveFile(file, broken())).rejects.toThrow('the connection broke');
    // A stream that merely ends is not a backup either.
    async function* nothing(): AsyncGenerator<never> {
      // No frame.
    }
    await expect(saveFile(file, encodeBackup(nothing()))).rejects.toThrow('incomplete');
    expect((await readdir(fixture.path)).sort()).toEqual(before);
    expect(await readFile(file)).toEqual(bytes);
  });
});
