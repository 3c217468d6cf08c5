/** The invariants of the stored histories (C9). See `invariants.ts`. */
import { revisionsOf } from '../../../src/service/catalog/history/stored.js';
import type { CatalogImage } from '../../../src/service/catalog/image.js';
import { DECISIONS_MAX } from '../../../src/service/catalog/limits.js';

export function checkHistories({ histories, decisions, streams, receipts }: CatalogImage): string[] {
  const violations: string[] = [];
  const receipted = new Set(receipts.values().map(({ incarnation }) => incarnation));
  let listedCount = 0;
  for (const [incarnation, history] of histories) {
    const expect = (holds: boolean, what: string): void => {
      if (!holds) violations.push(`C9: the history of ${incarnation} ${what}`);
    };
    const isForgotten = incarnation > 0 && !streams.has(incarnation);
    const revisions = revisionsOf(history);
    listedCount += revisions.length;
    expect(!isForgotten || receipted.has(incarnation), 'has outlasted its stream and its receipt');
    expect(isForgotten === (history.purgeTimeMs !== undefined), 'expires at the wrong time');
    expect(revisions.length <= DECISIONS_MAX, 'is too long');
    expect(history.droppedCount === 0 || revisions.length === DECISIONS_MAX, 'has dropped too much');
    for (const revision of revisions) {
      const decision = decisions.get(revision);
      expect(
        decision !== undefined && (decision.stream?.incarnation ?? 0) === incarnation,
        `lacks ${revision}`,
      );
    }
  }
  if (listedCount !== decisions.size) violations.push('C9: a decision belongs to no history');
  return violations;
}
