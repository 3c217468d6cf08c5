/** The check against the simulated writer. `npm run test:mutants` shows that these worlds can expose a wrong check. */
import { beforeAll, describe, expect, it } from 'vitest';
import { caseSeeds } from '../../support/suite/random-cases.js';
import { openWorlds, type Worlds } from './mutants.js';

/** Worlds with a situation that few seeds have. */
const RARE = [
  47, 48, 60, 69, 82, 84, 89, 116, 136, 156, 191, 195, 197, 226, 259, 377, 545, 594, 692, 1661, 2191, 3678,
  5272, 5299,
];

/** Worlds in which the check or its oracle has been wrong. */
const ONCE_WRONG = [
  263, 1206, 1263, 1944, 2113, 4040, 11_887, 69_283_338, 101_002_186, 104_001_706, 117_032_942, 240_359_442,
  273_151_368,
];

describe('the check of a stream that is being written', () => {
  let violationsIn: Worlds;

  beforeAll(async () => {
    violationsIn = await openWorlds();
  });

  it('reports no false finding, and all damage that stood still', async () => {
    const seeds = [...caseSeeds(200), ...ONCE_WRONG, ...RARE];
    for (const seed of seeds) expect(await violationsIn(seed), `seed ${seed}`).toBeUndefined();
  });
});
