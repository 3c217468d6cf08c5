/** The throwaway prefixes of the policy, as apply decides them. */
import { describe, expect, it } from 'vitest';
import { decodeCommand, encodeCommand } from '../../../../../src/service/catalog/codec.js';
import { FLOOR_LEVEL, NEWEST_LEVEL } from '../../../../../src/service/catalog/features.js';
import { readGuards } from '../../../../../src/service/catalog/guards/state.js';
import { wasEverThrowaway } from '../../../../../src/service/catalog/guards/throwaway.js';
import { maySweepPrefix, readPrefix } from '../../../../../src/service/catalog/streams/ownership.js';
import type { Command } from '../../../../../src/service/catalog/types.js';
import { validateCommand } from '../../../../../src/service/catalog/validate-command.js';
import {
  beginDrain,
  beginPurge,
  create,
  markDeleted,
  markPurged,
  setPolicy,
  TestCatalog,
} from '../support/memory-catalog.js';

const declare = (...throwawayPrefixes: string[]) => ({ ...setPolicy({}), throwawayPrefixes }) as Command;

function catalogAt(level: number): TestCatalog {
  const catalog = TestCatalog.guarded();
  catalog.apply({ kind: 'raiseFeatureLevel', level, programVersion: 'test' });
  return catalog;
}

describe('throwaway prefixes', () => {
  it.each(['', 'p', '-', '_a-', 'test-*', 'tést-', '/test-', 'a/b/test-'])('do not include %j', (prefix) => {
    expect(validateCommand(declare(prefix))).toMatchObject([{ field: 'throwaway_prefixes' }]);
  });

  it('are kept in the log, also as an empty list', () => {
    for (const command of [declare('test-', 'acme/tmp_'), declare()])
      expect(decodeCommand(encodeCommand(command))).toEqual(command);
  });

  it('need their feature level', () => {
    const catalog = new TestCatalog();
    catalog.apply({ kind: 'raiseFeatureLevel', level: FLOOR_LEVEL, programVersion: 'test' });
    expect(catalog.refusal(declare('test-')).reason).toBe('FEATURE_NOT_ENABLED');
  });

  it('match folders exactly, and none that a stream owns in part', () => {
    const catalog = catalogAt(NEWEST_LEVEL);
    catalog.apply(declare('test-', 'acme/tmp_'));
    catalog.stream(create('evidence', { prefix: 'test-owned/' }));
    catalog.stream(create('part', { prefix: 'test-part/below/' }));
    const folders =
      'test-a/ acme/tmp_a/ TEST-a/ tmp_a/ acme/test-a/ test-%C3%A4/ test-owned/ test-part/ test-a/b/c/';
    const matches = folders.split(' ').filter((folder) => readPrefix(catalog.store, folder).isThrowaway);
    expect(matches).toEqual(['test-a/', 'acme/tmp_a/']);
  });

  it('outlast a command without them, and are remembered after their removal', () => {
    const catalog = catalogAt(NEWEST_LEVEL);
    catalog.apply(declare('test-'));
    catalog.apply(setPolicy({ minGracePeriodMs: 1_000 }));
    expect(readGuards(catalog.store).throwawayPrefixes).toEqual(['test-']);
    catalog.apply({ kind: 'setPolicy', policy: undefined, ifRevision: undefined });
    expect(readPrefix(catalog.store, 'test-a/').isThrowaway).toBeUndefined();
    expect(['test-a/', 'web/'].map((each) => wasEverThrowaway(readGuards(catalog.store), each))).toEqual([
      true,
      false,
    ]);
  });

  it('keep the sweeps of an earlier stream out of the folder', () => {
    const catalog = catalogAt(NEWEST_LEVEL);
    const { incarnation } = catalog.stream(create('test-a', { prefix: 'test-a/' }));
    catalog.stream(markDeleted('test-a', { gracePeriodMs: 0 }));
    catalog.stream(beginPurge(incarnation, catalog.stream(beginDrain(incarnation)).drainRevision!));
    const purged = catalog.stream(markPurged(incarnation));
    expect(maySweepPrefix(catalog.store, purged)).toBe(true);
    catalog.apply(declare('test-'));
    expect(maySweepPrefix(catalog.store, purged)).toBe(false);
  });
});
