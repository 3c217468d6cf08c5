/** The levels are permanent: a released member stops at a command or field that it does not know. */
import { expect, it } from 'vitest';
import { forLevel, levelOf, type Proposable } from '../../../src/catalog/features.js';
import type { Command } from '../../../src/catalog/types.js';

/** Only the kind and the presence of a field matter. */
function at(level: number, command: object): Proposable {
  return forLevel(command as Command, (feature) => level >= levelOf(feature));
}

it.each([
  [{ kind: 'holdStream' }, 29],
  [{ kind: 'releaseHold' }, 29],
  [{ kind: 'approvePurge' }, 29],
  [{ kind: 'setPolicy' }, 29],
  [{ kind: 'amendReceipt' }, 31],
  [{ kind: 'endGracePeriod' }, 32],
  [{ kind: 'markEmptied' }, 35],
  [{ kind: 'recordAbsences' }, 36],
  [{ kind: 'releaseHold', reason: 'case 19' }, 37],
  [{ kind: 'correctDeleteTime' }, 38],
  [{ kind: 'finishRecovery' }, 42],
  [{ kind: 'raiseGeneration' }, 43],
  [{ kind: 'recordLateEvents' }, 46],
])('refuses %j below level %i', (command, level) => {
  const refusal = { reason: 'FEATURE_NOT_ENABLED', metadata: { feature_level: String(level) } };
  expect(at(level - 1, command)).toMatchObject({ ok: false, refusal });
  expect(at(level, command)).toEqual({ ok: true, command });
});

it.each([
  ['openSession', 'by', 22],
  ['closeSession', 'by', 22],
  ['closeSession', 'operator', 29],
  ['retryPurge', 'isNotAdmin', 29],
  ['setPurgePaused', 'isNotAdmin', 29],
  ['openSession', 'nodeKind', 35],
  ['setPurgePaused', 'isOutdated', 40],
  ['amendReceipt', 'nodeFinished', 41],
  ['expireSession', 'keepsNoData', 42],
  ['recordAbsences', 'withoutHotTier', 42],
  ['createStream', 'isPrefixDerived', 44],
  ['createStream', 'occupiedIncarnations', 44],
  ['createStream', 'isPrefixEmpty', 45],
  ['markDeleted', 'note', 46],
])('proposes %s without %s below level %i', (kind, field, level) => {
  const command = { kind, [field]: true };
  expect(at(level - 1, command)).toEqual({ ok: true, command: { kind } });
  expect(at(level, command)).toEqual({ ok: true, command: { kind, [field]: true } });
});
