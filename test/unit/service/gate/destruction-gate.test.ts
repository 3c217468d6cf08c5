import { describe, expect, it } from 'vitest';
import {
  clearBackup,
  clearScratch,
  clearStream,
  type GatedStream,
  type StreamAct,
  type StreamFacts,
} from '../../../../src/service/gate/destruction-gate.js';

const at = (state: string, phase: string, beginTimeMs?: number, emptiedRevision?: number): GatedStream => ({
  incarnation: 7,
  prefix: 'web/',
  state,
  purge: { phase, beginTimeMs, emptiedRevision, pauseTimeMs: undefined },
});
const STEPS = {
  active: { ...at('ACTIVE', 'NONE'), purge: undefined },
  deleted: at('DELETED', 'WAITING'),
  draining: at('PURGING', 'DRAINING'),
  running: at('PURGING', 'RUNNING', 1),
  blocked: at('PURGING', 'BLOCKED', 1),
  emptied: at('PURGING', 'VERIFYING', 1, 9),
  purged: at('PURGED', 'DONE', 1),
  unknown: at('UNKNOWN', 'UNKNOWN'),
  forgotten: undefined,
};

function verdict(act: StreamAct, stream: GatedStream | undefined, more: Partial<StreamFacts> = {}) {
  const decided = clearStream(act, {
    target: { prefix: 'web/', incarnation: 7 },
    stream,
    isClusterPaused: false,
    isBucketInDoubt: false,
    knowledge: 'recent',
    ownsPrefix: true,
    occupant: 'none',
    ...more,
  });
  return typeof decided === 'string' ? decided : `${decided.act} ${decided.scope}`;
}

describe('P13: the gate', () => {
  it.each(['awaited', 'none', 'lapsed', 'earlier'] as const)(
    'permits only a tombstone with the knowledge %s',
    (knowledge) => {
      expect(verdict('purge', STEPS.running, { knowledge })).toBe('unchecked');
      expect(verdict('sweep', STEPS.purged, { knowledge })).toBe('unchecked');
      expect(verdict('forget', STEPS.draining, { knowledge })).toBe('unchecked');
      expect(verdict('order', STEPS.active, { knowledge })).toBe('order web/');
    },
  );

  it.each([
    ['drain', STEPS.deleted],
    ['purge', STEPS.running],
    ['sweep', STEPS.purged],
  ] as const)('refuses %s while the bucket is in doubt', (act, stream) => {
    expect(verdict(act, stream, { isBucketInDoubt: true })).toBe('paused');
  });

  it.each([
    ['order', ['active']],
    ['drain', ['deleted']],
    ['forget', ['draining', 'emptied']],
    ['purge', ['running', 'blocked']],
    ['sweep', ['purged']],
  ] as const)('permits %s only at %j', (act, steps) => {
    const cleared = Object.entries(STEPS).filter(([, stream]) => verdict(act, stream) === `${act} web/`);
    expect(cleared.map(([step]) => step)).toEqual(steps);
  });

  describe.each([
    ['order', STEPS.active],
    ['adopt', STEPS.purged],
    ['drain', STEPS.deleted],
    ['forget', STEPS.draining],
    ['purge', STEPS.running],
    ['sweep', STEPS.purged],
  ] as const)('for %s', (act, stream) => {
    it('refuses a hold, another owner and any doubt about the occupant', () => {
      expect(verdict(act, { ...stream, hold: {} })).toBe('held');
      expect(verdict(act, { ...stream, incarnation: 8 })).toBe('not-owned');
      expect(verdict(act, { ...stream, prefix: 'web/7/' })).toBe('not-owned');
      expect(verdict(act, stream, { ownsPrefix: false })).toBe('not-owned');
      expect(verdict(act, stream, { occupant: 'other' })).toBe('occupied');
      expect(verdict(act, stream, { occupant: 'unknown' })).toBe('occupied');
    });

    it('stops at a pause, unless the act is only a tombstone', () => {
      const expected = act === 'order' || act === 'adopt' ? `${act} web/` : 'paused';
      const purge = stream.purge ?? STEPS.deleted.purge!;
      expect(verdict(act, stream, { isClusterPaused: true })).toBe(expected);
      expect(verdict(act, { ...stream, purge: { ...purge, pauseTimeMs: 1 } })).toBe(expected);
      expect(verdict(act, { ...stream, purge: { ...purge, paused: true } })).toBe(expected);
    });
  });

  it('permits the adoption of a prefix that never had an owner', () => {
    expect(verdict('adopt', undefined, { target: { prefix: 'web/', incarnation: undefined } })).toBe(
      'adopt web/',
    );
  });

  it('permits the removal of a backup only to the cluster that it contains', () => {
    const old = {
      name: 'b',
      backupUid: 'u',
      clusterUid: 'u',
      newerCount: 2,
      keepCount: 2,
      isClusterPaused: false,
    };
    expect(clearBackup(old)).toMatchObject({ act: 'prune', scope: 'b' });
    expect(clearBackup({ ...old, newerCount: 1 })).toBe('not-committed');
    expect(clearBackup({ ...old, backupUid: 'v' })).toBe('not-owned');
    expect(clearBackup({ ...old, backupUid: undefined, clusterUid: undefined })).toBe('not-owned');
    expect(clearBackup({ ...old, isClusterPaused: true })).toBe('paused');
  });

  it('permits the removal of scratch objects only', () => {
    expect(clearScratch('.sexton/probe/1/a', '.sexton/probe/')).toMatchObject({ act: 'tidy' });
    expect(clearScratch('web/a', '.sexton/probe/')).toBe('not-owned');
  });
});
