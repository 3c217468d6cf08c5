/**
 * P6: some keys are missing in the store's answer or reported as failed. They count as deleted only after a listing has shown
 * that they no longer exist. The log therefore never reports more deletes than were confirmed or have happened.
 * If a node has emptied the prefix, the helper's count may replace the purger's. It has no more keys than were ever uploaded.
 */
import type { DeleteTarget } from '../../../src/service/objectstore/object-store.js';
import type { Invariant } from '../observer.js';

export const honestCounts: Invariant = {
  name: 'no more counted than is gone',
  source: 'P6',
  watch: ({ bucket }, fail) => {
    const confirmed: string[] = [];
    /** Targets of sent deletes that no answer has confirmed yet. */
    const open = new Map<string, DeleteTarget>();
    /** Open targets that were gone at a count. An unversioned key, or the version `null`, can come back and be deleted again. */
    const seenGone = new Set<string>();
    const uploaded = new Set<string>();
    const isThere = ({ key, versionId }: DeleteTarget): boolean =>
      bucket
        .versions(key)
        .some(
          (version) => version.key === key && (versionId === undefined || version.versionId === versionId),
        );
    return {
      deleteSent: ({ targets }) => {
        for (const target of targets) {
          if (seenGone.has(idOf(target)) && isThere(target)) {
            confirmed.push(target.key);
            seenGone.delete(idOf(target));
          }
          open.set(idOf(target), target);
        }
      },
      deleteAnswered: (targets, outcomes) => {
        for (const [at, target] of targets.entries()) {
          if (outcomes[at]?.kind !== 'deleted') continue;
          confirmed.push(target.key);
          open.delete(idOf(target));
          seenGone.delete(idOf(target));
        }
      },
      uploadApplied: (key) => {
        uploaded.add(key);
      },
      uploadAborted: (key) => {
        confirmed.push(key);
      },
      committed: (_machine, { entry, before, after }) => {
        if (after === undefined || before?.purge.objectsDeleted === after.purge.objectsDeleted) return;
        const { prefix, purge } = after;
        const known = confirmed.filter((key) => key.startsWith(prefix)).length;
        const vanished = [...open.values()].filter(
          (target) => target.key.startsWith(prefix) && (seenGone.has(idOf(target)) || !isThere(target)),
        );
        for (const target of vanished) seenGone.add(idOf(target));
        const isHelpersCount = purge.objectsDeleted === before?.amendment?.deletedByNode?.objects;
        const byNode = isHelpersCount ? [...uploaded].filter((key) => key.startsWith(prefix)).length : 0;
        if (purge.objectsDeleted > known + vanished.length + byNode) {
          fail(
            `entry ${entry.index} counts ${purge.objectsDeleted} deletions below ${prefix}; ` +
              `${known} were confirmed, and ${vanished.length} more are gone`,
          );
        }
      },
    };
  },
};

function idOf({ key, versionId = '' }: DeleteTarget): string {
  return `${key}\0${versionId}`;
}
