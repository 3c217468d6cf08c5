/** Bugs in the last look before a purge (P14), and in what a sweep takes for a late upload (P8). `scenes/stories.ts` has their stories. */
import type { Mutant } from './mutant.js';

const LAST_LOOK = 'src/service/purge/streams/last-look.ts';
const OUTAGES = 'src/service/node/leader/outages.ts';
const RULES = 'src/service/purge/evidence/rules.ts';
const FINDINGS = 'src/service/purge/evidence/findings.ts';

function mutant(name: string, about: string, ...edits: Mutant['edits']): Mutant {
  return { name, about, edits, world: 'scenes' };
}

export const LAST_LOOK_MUTANTS: readonly Mutant[] = [
  mutant(
    'stream-in-use-purged',
    'A deleted stream is purged although clients have kept sending events to it.',
    {
      file: FINDINGS,
      find: 'if (rules.hasNewEvents(relative, writtenMs)) first',
      replace: 'if (false) first',
    },
  ),
  mutant(
    'use-noticed-only-after-a-restore',
    'The only member is rolled back to before an undelete, and purges the stream of a writer other than Parseable.',
    { file: RULES, find: "counts('lateObject', this.stream)", replace: 'this.mayHaveLostUndelete' },
  ),
  mutant(
    'later-incarnation-noticed-too-late',
    'A stream passes its point of no return although its folder has the metadata of a new stream.',
    { file: LAST_LOOK, find: 'signs.hasNewMetadata ? await', replace: 'false ? await' },
  ),
  mutant(
    'standalone-node-empties-data-of-others',
    'A delete without a grace period gets no look, and a standalone node empties a folder with data of others.',
    {
      file: 'src/service/purge/streams/scheduler.ts',
      find: 'if (!(await this.#passesLook(look, slot))) return;',
      replace:
        'if (stream.purgeAfterMs !== stream.deleteTimeMs && !(await this.#passesLook(look, slot))) return;',
    },
  ),
  mutant(
    'stray-folder-purged-with-a-stream',
    "Another program's folder beside the metadata of a stream is taken for a part of the stream.",
    { file: LAST_LOOK, find: 'signs.strays', replace: 'undefined' },
  ),
  mutant('older-files-purged-with-a-stream', 'A new stream takes the files that were in its folder.', {
    file: LAST_LOOK,
    find: 'signs.older',
    replace: 'undefined',
  }),
  mutant(
    'grace-period-begins-by-one-clock',
    "A grace period ends when the only member's slow clock is corrected.",
    {
      file: 'src/service/purge/streams/delete-times.ts',
      find: 'if (!isWrong) return;',
      replace: 'if (!isAhead) return;',
    },
  ),
  mutant('grace-period-by-one-clock', "A jump of the only member's clock ends a week's grace period.", {
    file: LAST_LOOK,
    find: 'if (isTooEarlyForStore(env, stream))',
    replace: 'if (false)',
  }),
  mutant('discard-overrides-the-clock', 'A discard of new writes lets a wrong clock end a grace period.', {
    file: LAST_LOOK,
    find: 'if (isTooEarlyForStore(env, stream))',
    replace: 'if (!stream.purge.discardNewWrites && isTooEarlyForStore(env, stream))',
  }),
  mutant('outage-ends-grace-period', 'A stream is purged before anybody can undelete it after an outage.', {
    file: 'src/service/purge/streams/scheduler.ts',
    find: 'if (await extendAfterOutage(this.#env, stream)) return false;',
    replace: '',
  }),
  mutant('outage-stored-as-a-wrong-clock', 'The extension after an outage is blamed on a clock.', {
    file: 'src/service/purge/streams/after-outage.ts',
    find: "cluster.hasFeature('extendedGrace')",
    replace: "!cluster.hasFeature('extendedGrace')",
  }),
  mutant(
    'extension-shown-as-the-grace-period',
    'The leader does not say that a purge waits for an extension.',
    {
      file: 'src/service/node/status/waits-for.ts',
      find: 'postponedByLeaderMs(stream) > 0',
      replace: '(stream.deleteLagMs ?? 0) > 0',
    },
  ),
  mutant('outage-seen-only-at-a-start', 'A member that has kept running does not notice an outage.', {
    file: OUTAGES,
    find: 'gapMs > ELECTION_MS_MAX',
    replace: 'gapMs === Infinity',
  }),
  mutant('election-taken-for-an-outage', 'Every new leader moves the deadlines that it finds.', {
    file: 'src/service/node/engine.ts',
    find: 'parts.core.leader !== undefined) parts.outages',
    replace: "parts.core.role === 'leader') parts.outages",
  }),
  mutant(
    'late-upload-taken-for-use',
    'The time of an upload is taken for the time of its events, so a late node needs an operator.',
    {
      file: RULES,
      find: '(this.layout.keys.eventTimeMs(relative) ?? -Infinity) > limitMs',
      replace: 'this.layout.keys.eventTimeMs(relative) !== undefined',
    },
  ),
  mutant(
    'purge-on-a-copy',
    'A purge begins although a session has reported that its node uses another store.',
    {
      file: 'src/service/node/leader/purge-waits.ts',
      find: 'this.#nodes.objectionTo(stream)',
      replace: 'undefined',
    },
  ),
  mutant('look-at-the-first-range', 'The look divides a prefix into ranges, and lists only the first.', {
    file: 'src/service/purge/pass/range-listing.ts',
    find: 'for (const each of ranges) this.#begin(each, each.after);',
    replace: '',
  }),
  mutant('new-events-swept', 'A sweep deletes events that a node has accepted long after the delete.', {
    file: FINDINGS,
    find: 'if (rules.hasNewEvents(relative, writtenMs)) return',
    replace: 'if (false) return',
  }),
];
