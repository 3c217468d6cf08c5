/** The history of one incarnation: who has decided what, when, for whom and why. */
import { counted, exactTime, sentence } from './format.js';
import { h, section, table } from './elements.js';
import { actorText } from './guards.js';

/** @import { DecisionKind, History } from '../../../generated/plain-types.js' */

/** The other kinds are about the whole cluster. @type {Partial<Record<DecisionKind, string>>} */
const DECISION_TITLES = {
  DELETE: 'Deleted',
  UNDELETE: 'Undeleted',
  HOLD: 'Held',
  RELEASE: 'Released',
  PAUSE: 'Paused',
  RESUME: 'Resumed',
  APPROVE: 'Approved',
  END_GRACE_PERIOD: 'Ended the grace period',
  DISCARD_NEW_WRITES: 'Discarded new writes',
};

/** The section is absent without a history. @param {History | undefined} history */
export function decisionSection(history) {
  if (history === undefined) return null;
  const { decisions, droppedCount, beginTimeMs } = history;
  const rows = decisions.toReversed().map(({ revision, kind, decidedBy, note, reason, decideTimeMs }) => ({
    key: revision,
    cells: [
      DECISION_TITLES[kind] ?? sentence(kind),
      actorText(decidedBy, note) || '-',
      reason === '' ? '-' : h('bdi', {}, reason),
      exactTime(decideTimeMs),
    ],
  }));
  return section(
    'decisions',
    'History',
    'of this incarnation, newest first',
    rows.length === 0
      ? h('p', { class: 'empty' }, 'No delete, hold or other decision is recorded.')
      : table('Decisions', ['Decision', 'By', 'Reason', { title: 'When', class: 'number' }], rows),
    droppedCount > 0 &&
      h(
        'p',
        { class: 'hint warning' },
        `The history is full, and has dropped ${counted(droppedCount, 'decision')}.`,
      ),
    beginTimeMs !== undefined &&
      h('p', { class: 'hint' }, `The history is complete since ${exactTime(beginTimeMs)}.`),
  );
}
