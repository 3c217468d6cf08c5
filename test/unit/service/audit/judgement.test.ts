/** Prefixes of streams that the old cluster created after the backup from which this one was restored. */
import { describe, expect, it } from 'vitest';
import type { PrefixView } from '../../../../src/service/audit/catalog-port.js';
import { Contents } from '../../../../src/service/audit/contents.js';
import { aliveNote, futureNote, isPastIncarnation } from '../../../../src/service/audit/judgement.js';

const view: PrefixView = {
  owner: undefined,
  above: undefined,
  ownedBelow: 0,
  fencedUntilMs: undefined,
  anyBelow: false,
  revision: 1_005,
  lostRevisions: [{ after: 40, upTo: 1_000 }],
};

const IS_IT_ALIVE =
  'is the stream alive? Ask its owner whether it was deleted, and check whether objects still arrive';

describe('in a restored cluster', () => {
  it.each([
    [40, 'past', ''],
    [41, 'unknown', IS_IT_ALIVE],
    [1_000, 'unknown', IS_IT_ALIVE],
    [1_001, 'past', ''],
    [1_006, 'unknown', 'was a backup restored?'],
  ])('a prefix with incarnation %i is %s', (incarnation, judgement, note) => {
    const prefix = `web/${incarnation}/`;
    expect(isPastIncarnation(prefix, view) ? 'past' : 'unknown').toBe(judgement);
    const doubt = aliveNote(new Contents(prefix), view, { hasMetadata: true }) ?? futureNote(prefix, view);
    expect((doubt ?? '').endsWith(note)).toBe(true);
    expect(doubt === undefined).toBe(note === '');
  });
});
