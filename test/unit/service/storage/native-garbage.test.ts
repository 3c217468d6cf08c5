import { describe, expect, it, vi } from 'vitest';
import { NativeGarbage } from '../../../../src/service/storage/leveldb/native-garbage.js';

const MIB = 1024 * 1024;

describe('NativeGarbage', () => {
  it('requests one collection for every 32 MiB', () => {
    const request = vi.fn<() => void>();
    const garbage = new NativeGarbage(request);
    const counts = [31, 1, 31, 1].map((sizeMiB) => {
      garbage.add(sizeMiB * MIB);
      return request.mock.calls.length;
    });
    expect(counts).toEqual([0, 1, 1, 2]);
  });
});
