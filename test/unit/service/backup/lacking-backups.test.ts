/** The cells of the table that decides which backups have lost changes. */
import { expect, it } from 'vitest';
import {
  type BackupFacts,
  findLacking,
  NO_LOST_PROTECTIONS,
} from '../../../../src/service/backup/lacking-backups.js';

/** It was restored at revision 20 from a recovery that was resumed at 10. */
const CATALOG = {
  uid: 'own',
  lost: [
    { after: 10, upTo: 10 },
    { after: 20, upTo: 1e12 },
  ],
};

const backup = (facts: Partial<BackupFacts>): BackupFacts => ({
  name: 'a',
  uid: 'other',
  revision: 15,
  lastChangeMs: 100,
  recovery: { phase: 'none', inheritedUpTo: 0 },
  isForeign: false,
  isMarked: false,
  protections: NO_LOST_PROTECTIONS,
  hasLostWork: true,
  ...facts,
});
const resumedAt = (inheritedUpTo: number) => ({ recovery: { phase: 'unfinished', inheritedUpTo } }) as const;

it.each<[string, Partial<BackupFacts>, 'better' | 'branch' | 'nothing']>([
  ['own', { uid: 'own', revision: 30 }, 'nothing'],
  ['own and rolled back', { uid: 'own', isMarked: true }, 'better'],
  ['own, recovering and rolled back', { uid: 'own', isMarked: true, ...resumedAt(12) }, 'better'],
  ['the source', { ...resumedAt(10), revision: 20 }, 'nothing'],
  ['later than the source', { ...resumedAt(10), revision: 21 }, 'better'],
  ['abandoned and older', { isMarked: true }, 'nothing'],
  [
    'rolled back with a hold',
    { isMarked: true, protections: { hasUndelete: false, latestMs: 90 } },
    'better',
  ],
  [
    'rolled back with an undelete',
    { isMarked: true, protections: { hasUndelete: true, latestMs: undefined } },
    'better',
  ],
  ['abandoned and newer', { revision: 21 }, 'better'],
  ['abandoned at its resume', resumedAt(15), 'nothing'],
  ['abandoned after its resume', resumedAt(14), 'branch'],
  ['foreign', { isForeign: true, isMarked: true, revision: 21 }, 'nothing'],
])('judges a backup that is %s', (_, facts, verdict) => {
  const { better, branches } = findLacking(CATALOG, [backup(facts)]);
  expect([better !== undefined, branches.length > 0]).toEqual([verdict === 'better', verdict === 'branch']);
});

it('names the backup that the source had lost, although the source has passed its revision', () => {
  const lost = backup({ isMarked: true });
  expect(findLacking(CATALOG, [backup({ ...resumedAt(10), revision: 20 }), lost]).better).toBe(lost);
});

it('names only the latest backup of one recovery', () => {
  const backups = [17, 16].map((revision) => backup({ ...resumedAt(14), revision }));
  expect(findLacking(CATALOG, backups).branches).toEqual([backups[0]]);
});
