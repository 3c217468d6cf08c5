/**
 * The releases that a test run covers. Their number is constant, so that the checks do not take longer with each release.
 * `SEXTON_TEST_RELEASES` chooses others: `all`, or `older` for one before the last, which the seed draws.
 */
import { Prng } from '../sim/prng.js';
import { SEED } from '../support/suite/random-cases.js';
import { type Release, RELEASES } from './releases.js';

export const OLDEST_AND_NEWEST: readonly Release[] = [...RELEASES.slice(0, 1), ...RELEASES.slice(-1)];

export function chosenReleases(byDefault: readonly Release[]): readonly Release[] {
  const choice = process.env['SEXTON_TEST_RELEASES'];
  if (choice === undefined) return byDefault;
  if (choice === 'all') return RELEASES;
  if (choice === 'older') return [new Prng(SEED).pick(RELEASES.slice(0, -1))];
  throw new Error(`SEXTON_TEST_RELEASES must be "all" or "older", but is "${choice}"`);
}
