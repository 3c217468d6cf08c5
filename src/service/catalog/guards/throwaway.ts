/** P16: the folders that the policy leaves to Parseable. */
import { isThrowawayFolder, THROWAWAY_PREFIXES_MAX } from '../../../shared/vocabulary/throwaway.js';
import type { SetPolicy } from '../types.js';
import type { Guards } from './state.js';

const FORMER_PREFIXES_MAX = 4 * THROWAWAY_PREFIXES_MAX;

type Prefixes = Pick<Guards, 'throwawayPrefixes' | 'formerThrowawayPrefixes'>;

/** The prefixes after the command. Those in force are sorted, so that equal sets are equal lists. */
export function prefixesAfter(before: Prefixes, { policy, throwawayPrefixes }: SetPolicy): Prefixes {
  const kept = new Set(policy === undefined ? [] : (throwawayPrefixes ?? before.throwawayPrefixes));
  const former = everyPrefixOf(before).filter((prefix) => !kept.has(prefix));
  return {
    throwawayPrefixes: kept.size === 0 ? undefined : [...kept].sort(),
    formerThrowawayPrefixes: former.length === 0 ? undefined : former.slice(-FORMER_PREFIXES_MAX),
  };
}

/** Whether a gateway may ever have passed a delete of this folder. */
export function wasEverThrowaway(guards: Prefixes, folder: string): boolean {
  return isThrowawayFolder(everyPrefixOf(guards), folder);
}

function everyPrefixOf({
  formerThrowawayPrefixes = [],
  throwawayPrefixes = [],
}: Prefixes): readonly string[] {
  return [...formerThrowawayPrefixes, ...throwawayPrefixes];
}
