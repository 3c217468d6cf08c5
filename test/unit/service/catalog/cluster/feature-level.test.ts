/** The feature level: it only rises, and a program that does not know it gets a clear answer. */
import { describe, expect, it } from 'vitest';
import {
  assertKnownLevel,
  readFeatureLevel,
  whyTooOld,
} from '../../../../../src/service/catalog/cluster/feature-level.js';
import { decodeCommand, encodeCommand } from '../../../../../src/service/catalog/codec.js';
import {
  FLOOR_LEVEL,
  COMMAND_TAGS,
  levelOf,
  NEWEST_LEVEL,
} from '../../../../../src/service/catalog/features.js';
import { readDigest } from '../../../../../src/service/catalog/queries.js';
import type { RaiseFeatureLevel } from '../../../../../src/service/catalog/types.js';
import { NewerVersionError } from '../../../../../src/shared/binary.js';
import { TestCatalog } from '../support/memory-catalog.js';

const raise = (level: number, programVersion = '1.0.0'): RaiseFeatureLevel => ({
  kind: 'raiseFeatureLevel',
  level,
  programVersion,
});

describe('the feature level', () => {
  it('is raised by an entry, and never falls', () => {
    const catalog = new TestCatalog();
    expect(readFeatureLevel(catalog.store)).toBeUndefined();
    expect(catalog.apply(raise(NEWEST_LEVEL + 1, '2.0.0'))).toMatchObject({ changed: true });
    expect(catalog.apply(raise(NEWEST_LEVEL))).toMatchObject({ changed: false });
    expect(readFeatureLevel(catalog.store)).toEqual({ level: NEWEST_LEVEL + 1, programVersion: '2.0.0' });
  });

  it.each([
    [[NEWEST_LEVEL], true],
    [[23], false],
    [[23, NEWEST_LEVEL], false],
  ])(
    'raised to %j, makes the digests of equal states with different histories equal: %s',
    (levels, isEqual) => {
      const digests = ['a', 'b'].map((bucketId) => {
        const catalog = new TestCatalog();
        catalog.apply({ kind: 'bindBucket', bucketId, replaces: undefined });
        catalog.apply({ kind: 'bindBucket', bucketId: 'c', replaces: bucketId });
        for (const level of levels) catalog.apply(raise(level));
        return readDigest(catalog.store);
      });
      expect(digests[0] === digests[1]).toBe(isEqual);
    },
  );

  it('cannot be one of the time before there was agreement, whose programs do not know the command', () => {
    const result = new TestCatalog().apply(raise(levelOf('by')));
    expect(result).toMatchObject({ ok: false, refusal: { reason: 'INVALID_ARGUMENT' } });
  });

  it('refuses a program that does not know it, and names a version that does', () => {
    const agreed = { level: NEWEST_LEVEL + 1, programVersion: '2.0.0' };
    const message = `agreed on feature level ${NEWEST_LEVEL + 1}, but this program knows only levels up to ${NEWEST_LEVEL}: use version 2.0.0 or newer`;
    expect(() => {
      assertKnownLevel(agreed);
    }).toThrow(message);
    expect(whyTooOld({ ...agreed, level: NEWEST_LEVEL }, undefined, 'it')).toMatch(
      /it knows only levels up to 20:/,
    );
    expect(whyTooOld({ ...agreed, level: NEWEST_LEVEL }, NEWEST_LEVEL, 'it')).toBeUndefined();
  });

  it.each([undefined, { level: 23, programVersion: '0.1.0' }])(
    'refuses a program that is too old for a rolling upgrade, although it knows the agreed level: %o',
    (agreed) => {
      expect(whyTooOld(agreed, FLOOR_LEVEL, 'it')).toBeUndefined();
      expect(whyTooOld(agreed, FLOOR_LEVEL - 1, 'it')).toMatch(/^it is too old .*: stop all members/);
    },
  );

  it('refuses a program without levels before any agreement', () => {
    expect(whyTooOld(undefined, undefined, 'it')).toMatch(/^it is too old .*: stop all members/);
  });
});

describe('a command of a newer version', () => {
  it.each([
    ['with a new tag', (bytes: Uint8Array) => bytes.fill(NEWEST_LEVEL + 1, 1, 2)],
    ['with a new version', (bytes: Uint8Array) => bytes.fill(9, 0, 1)],
  ])('%s is not taken for damage', (_what, change) => {
    const bytes = encodeCommand({ kind: 'forgetStream', incarnation: 1 });
    expect(() => decodeCommand(change(bytes))).toThrow(NewerVersionError);
  });
});

describe('the numbers of features', () => {
  it('are used once', () => {
    const numbers = [...Object.values(COMMAND_TAGS), levelOf('by'), levelOf('sessionOwner')];
    expect(new Set(numbers).size).toBe(numbers.length);
  });
});
