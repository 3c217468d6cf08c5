/** P12: the incarnation to which the metadata below a prefix belongs, at and around each bound. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  incarnationOfMetadata,
  SKEW_MS,
  type MetadataFile,
} from '../../../../src/service/bucket-layout/incarnation-of-metadata.js';

const DELETED_MS = 1_000_000;
const PURGED_MS = 2_000_000;
const WAITING = { deletedMs: DELETED_MS, purgeBeganMs: DELETED_MS + 1, purgedMs: undefined };
const PURGED = { ...WAITING, purgedMs: PURGED_MS };
/** After a grace period, or after a long drain. */
const BEGAN_LATE = { ...WAITING, purgeBeganMs: DELETED_MS + 2 * SKEW_MS };

function file(createdMs: number | undefined, firstEventMs?: number, key = 'k'): MetadataFile {
  return { key, metadata: createdMs === undefined ? undefined : { createdMs, firstEventMs } };
}

describe('incarnationOfMetadata', () => {
  it('finds no incarnation without metadata', () => {
    expect(incarnationOfMetadata([], PURGED)).toEqual({ kind: 'none' });
  });

  it.each<[string, number, string]>([
    ['long before', DELETED_MS - 86_400_000, 'dead'],
    ['just outside, before', DELETED_MS - SKEW_MS - 1, 'dead'],
    ['at the bound before', DELETED_MS - SKEW_MS, 'unclear'],
    ['at the tombstone', DELETED_MS, 'unclear'],
    ['at the bound after', DELETED_MS + SKEW_MS, 'unclear'],
    ['just outside, behind', DELETED_MS + SKEW_MS + 1, 'recreated'],
    ['long after', DELETED_MS + 86_400_000, 'recreated'],
  ])('created %s the tombstone', (_when, createdMs, kind) => {
    expect(incarnationOfMetadata([file(createdMs)], WAITING).kind).toBe(kind);
    expect(incarnationOfMetadata([file(createdMs)], PURGED).kind).toBe(kind);
  });

  it.each<[string, number, string]>([
    ['at the bound before', DELETED_MS - SKEW_MS, 'dead'],
    ['at the tombstone', DELETED_MS, 'dead'],
    ['directly after', DELETED_MS + 1, 'unclear'],
    ['just outside, behind', DELETED_MS + SKEW_MS + 1, 'recreated'],
  ])('created %s the tombstone, and the purge began long after that', (_when, createdMs, kind) => {
    expect(incarnationOfMetadata([file(createdMs)], BEGAN_LATE).kind).toBe(kind);
    const early = { ...BEGAN_LATE, purgeBeganMs: BEGAN_LATE.purgeBeganMs - 1 };
    expect(incarnationOfMetadata([file(createdMs)], early).kind).toBe(kind === 'dead' ? 'unclear' : kind);
  });

  it.each<[string, number | undefined, string]>([
    ['no event', undefined, 'dead'],
    ['a first event of the dead life', DELETED_MS - 60_000, 'dead'],
    // A node that had not forgotten the stream yet: what it wrote goes with the purge.
    ['a first event between tombstone and purge', DELETED_MS + 60_000, 'dead'],
    ['a first event at the bound', PURGED_MS + SKEW_MS, 'dead'],
    ['a first event after the prefix was empty', PURGED_MS + SKEW_MS + 1, 'recreated'],
  ])('created long before, with %s, once it is PURGED', (_what, firstEventMs, kind) => {
    const incarnation = incarnationOfMetadata([file(DELETED_MS - 60_000, firstEventMs)], PURGED);
    expect(incarnation.kind).toBe(kind);
    if (incarnation.kind === 'recreated') expect(incarnation.createdMs).toBe(firstEventMs);
    // Before that, an event may only be late.
    expect(incarnationOfMetadata([file(DELETED_MS - 60_000, firstEventMs)], WAITING).kind).toBe('dead');
  });

  it('reports what is unclear, and for which object', () => {
    const unreadable = incarnationOfMetadata([file(undefined, undefined, 'a/"b"')], WAITING);
    expect(unreadable).toEqual({
      kind: 'unclear',
      why: '"a/\\"b\\"" has no readable time of creation',
    });
    const close = incarnationOfMetadata([file(DELETED_MS + 1)], WAITING);
    expect(close.kind === 'unclear' ? close.why : '').toMatch(
      /"k" was created at 1970-01-01T00:16:40.001Z, and the stream was deleted at 1970-01-01T00:16:40.000Z: .* by up to 5 s$/,
    );
  });

  it('one file of a new incarnation takes precedence over the rest, an unclear one over the deleted incarnation, in any order', async () => {
    const dead = file(0, undefined, 'dead');
    const unclear = file(undefined, undefined, 'unclear');
    const younger = file(DELETED_MS + 90_000, undefined, 'younger');
    const older = file(DELETED_MS + 80_000, undefined, 'older');
    const shuffled = (files: readonly MetadataFile[]): fc.Arbitrary<MetadataFile[]> =>
      fc.shuffledSubarray([...files], { minLength: files.length });
    await fc.assert(
      fc.property(shuffled([dead, unclear, younger, older]), (files) => {
        const oldest = { kind: 'recreated', createdMs: DELETED_MS + 80_000, key: 'older' };
        expect(incarnationOfMetadata(files, WAITING)).toEqual(oldest);
      }),
    );
    await fc.assert(
      fc.property(shuffled([dead, unclear, file(1)]), (files) => {
        expect(incarnationOfMetadata(files, WAITING).kind).toBe('unclear');
      }),
    );
    expect(incarnationOfMetadata([dead, file(1)], WAITING)).toEqual({ kind: 'dead' });
  });
});
