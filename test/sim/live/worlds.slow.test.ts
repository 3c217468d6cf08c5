/** The check against the simulated writer, and the proof that these worlds can expose a wrong check. */
import { beforeAll, describe, expect, it } from 'vitest';
import { caseSeeds } from '../../support/suite/random-cases.js';
import { HUNTS_ALL_MUTANTS } from '../mutants/chosen.js';
import { CHECK_MUTANTS, openHunter, type Hunter } from './mutants.js';

/** Where the search for a mutant begins if few worlds expose it. After a change of the world it continues from there. */
const FOUND_AT: Readonly<Record<string, number>> = {
  MISSING_SNAPSHOT: 84,
  DUPLICATE_FILE: 60,
  CORRUPT_METADATA: 69,
  RETENTION_LOST: 116,
  RETENTION_ON_HOLD: 259,
  OVERSIZED_METADATA: 82,
  'expired-file-missing': 545,
  'no-skew': 197,
  'policy-not-read-again': 5299,
  'earlier-policy-ignored': 5272,
  'shrinking-day-judged': 3678,
  'listed-before-read': 156,
  'unread-neighbour-ignored': 69,
  'deleted-day-overdue': 2191,
  'late-upload-stalled': 47,
  'removed-policy-lost': 48,
  'memo-without-etags': 226,
  'memo-with-young-files': 89,
  'excuse-without-end': 377,
  'emptied-stream-sound': 136,
  'loss-forgotten': 692,
  'refilled-day-sound': 195,
  'expired-day-remembered': 191,
  'any-folder-inside': 1661,
  'directory-in-bucket': 594,
};

/** Worlds in which the check or its oracle has been wrong. */
const ONCE_WRONG = [263, 1206, 1263, 1944, 2113, 4040, 101_002_186];

describe('the check of a stream that is being written', () => {
  let hunter: Hunter;

  beforeAll(async () => {
    hunter = await openHunter();
  });

  it('reports no false finding, and all damage that stood still', async () => {
    const seeds = [...caseSeeds(200), ...ONCE_WRONG, ...Object.values(FOUND_AT)];
    for (const seed of seeds) expect((await hunter.runWorld(seed)).violations, `seed ${seed}`).toEqual([]);
  });

  it.each(HUNTS_ALL_MUTANTS ? CHECK_MUTANTS : [])('is wrong with the mutant $name', async (mutant) => {
    expect(await hunter.hunt(mutant, FOUND_AT[mutant.name] ?? 1)).toBeDefined();
  });
});
