/** Bugs in the rules for a catalog that has gone back in time (P10), in the order of a recovery. The recovery worlds find them. */
import type { Edit, Mutant } from './mutant.js';

function mutant(name: string, about: string, ...edits: Edit[]): Mutant {
  return { name, about, edits, world: 'recovery' };
}

const RECOVERY = 'src/service/catalog/cluster/recovery.ts';
const PURGE_COMMANDS = 'src/service/catalog/purges/commands.ts';
const WRITERS = 'src/service/server/recovery/writers.ts';
const WITNESSES = 'src/service/backup/witnesses.ts';
const HISTORY = 'src/service/purge/rollback/history-check.ts';
const MARKER = 'src/service/purge/rollback/marker-evidence.ts';
const FINISH = 'src/service/server/recovery/finish.ts';

export const OUTDATED_MUTANTS: readonly Mutant[] = [
  mutant('lost-entries-only-pause', 'Lost committed entries cause an ordinary pause, and no recovery.', {
    file: 'src/service/node/monitoring/lost-entries.ts',
    find: '      markOutdated(',
    replace: '      ((reason) => ({ ...markOutdated(reason), isOutdated: undefined }))(',
  }),
  mutant('later-pause-dropped', "A person's pause is not stored beside that of a recovery.", {
    file: PURGE_COMMANDS,
    find: 'personsPauseOf(stream) === undefined',
    replace: 'pauseCauseOf(stream) === undefined',
  }),
  mutant('resume-ends-every-pause', "The resume that a recovery asks for also ends a person's pause.", {
    file: PURGE_COMMANDS,
    find: "onlyPause(purge.laterPause, purge.laterPause && 'PERSON')",
    replace: 'onlyPause(undefined)',
  }),
  mutant('overtaken-backup-ignored', 'A rollback stays hidden once the catalog has made enough changes.', {
    file: WITNESSES,
    find: 'generation > own || ',
    replace: 'generation > own + this.#firstRevision || ',
  }),
  mutant('second-rollback-ignored', 'A generation file no longer counts once a backup is marked.', {
    file: WITNESSES,
    find: 'each.uid === uid && this.#isAhead(',
    replace: 'each.uid === uid && !names.some((name) => name.endsWith(KEEP_SUFFIX)) && this.#isAhead(',
  }),
  mutant(
    'old-look-serves-for-ever',
    'A leader that wakes up from a snapshot destroys without another look.',
    {
      file: HISTORY,
      find: 'nowMs - success.endMs <= RECENT_MS',
      replace: 'true',
    },
  ),
  mutant('clock-jump-ignored', 'A look from before a snapshot counts although the clock has jumped.', {
    file: HISTORY,
    find: 'Math.abs(clock.wallMs() - nowMs - success.aheadMs) > CLOCK_JUMP_MS',
    replace: 'false',
  }),
  mutant('successor-ignored', 'A replaced cluster that boots again serves its writers.', {
    file: MARKER,
    find: '!hasOurName || marker.earlierOwners.some((owner) => owner.clusterUid === uid)',
    replace: 'hasOurName && marker.earlierOwners.some((owner) => owner.clusterUid === uid)',
  }),
  mutant(
    'reinstall-leaves-the-old-uid',
    'The old disks return after a reinstall under the same name, and find their own marker.',
    {
      file: MARKER,
      find: 'if (hasOurName && uid !== undefined) await claim(',
      replace: 'if (false) await claim(',
    },
  ),
  mutant(
    'bucket-taken-back-unnoticed',
    'An old catalog takes the bucket back before its look has read the marker.',
    {
      file: 'src/service/purge/store/ownership-marker.ts',
      find: 'await this.#deps.identity?.foundSuccessor(marker.clusterId);',
      replace: ';',
    },
    {
      file: MARKER,
      find: '  const marker = await readOwnerMarker(store, signal);',
      replace: '  await delay(deps.clock, 2_000);\n  const marker = await readOwnerMarker(store, signal);',
    },
  ),
  mutant('repeated-delete-is-not-paused', 'A delete after the resume purges what was uploaded since.', {
    file: RECOVERY,
    find: "if (phase === 'none') return {};",
    replace: "if (phase === 'none' || incarnation <= inheritedUpTo) return {};",
  }),
  mutant(
    'adopted-stream-escapes-the-pause',
    'The delete of a stream that was adopted after the resume is not paused.',
    {
      file: RECOVERY,
      find: "!hasFeature(reader, isEarlier ? 'pausedInRecovery' : 'allPausedInRecovery')",
      replace: '!isEarlier',
    },
  ),
  mutant(
    'uploads-continue-beside-a-twin',
    'A leader that has run all the time takes the other copy for a clone, and admits the writers.',
    {
      file: WITNESSES,
      find: 'await propose(markOutdated(reason));',
      replace:
        "await propose(markOutdated(reason)).then(() => this.#firstNames && propose({ kind: 'setPurgePaused', tenant: '', paused: false }));",
    },
  ),
  mutant('default-prefix-repeats', 'A new stream gets the folder of a lost one.', {
    file: 'src/service/server/streams/stream-writes.ts',
    find: 'request.checkPrefix || isRecovering',
    replace: 'request.checkPrefix',
  }),
  mutant(
    'session-outlives-a-rollback',
    'A writer keeps its session, and with it its view of the lost history.',
    {
      file: 'src/service/node/leader/session-service.ts',
      find: 'isOutdatedSession(this.#deps.storage.catalog, held)',
      replace: 'false',
    },
  ),
  mutant('unreadable-backups-count-as-compared', 'Work begins although the place of the backups is down.', {
    file: HISTORY,
    find: 'if (cause === undefined) term.success',
    replace: 'term.success',
  }),
  mutant('purger-does-not-wait-for-a-look', 'The gate relies on the look of the last minute.', {
    file: HISTORY,
    find: 'this.refresh(Infinity, leading)',
    replace: "Promise.resolve('recent')",
  }),
  mutant('all-is-well-before-the-check', 'A leader reports no alarm while it looks for a newer backup.', {
    file: 'src/service/node/status/cluster-calls.ts',
    find: 'this.#deps.historyObstacle?.();',
    replace: 'undefined;',
  }),
  mutant(
    'helper-deletes-before-the-check',
    'The helper makes a standalone node delete a stream without a recent look of the leader.',
    {
      file: 'src/service/server/purges/handlers.ts',
      find: 'await history.refresh(storeWaitMs(caller), caller.signal)',
      replace: "'recent'",
    },
  ),
  mutant(
    'follower-answers-before-the-check',
    'A follower lets a writer discard while the leader looks for a newer backup.',
    {
      file: WRITERS,
      find: 'if (mayAnswer)',
      replace: 'if (mayAnswer || !leader.isLeader)',
    },
  ),
  mutant('resume-without-the-gap', 'The resume does not mark the earlier deletes as inherited.', {
    file: RECOVERY,
    find: '{ after: index, upTo: index }',
    replace: '{ after: 0, upTo: 0 }',
  }),
  mutant(
    'inherited-purge-continues',
    'Only apply knows the pause, so a purge that had begun continues after the resume.',
    {
      file: RECOVERY,
      find: "if (stream.state === 'ACTIVE' ||",
      replace: "if (stream.state === 'ACTIVE' || stream.state === 'PURGING' ||",
    },
  ),
  mutant('inherited-sweep-runs', 'A PURGED stream does not count as an inherited delete.', {
    file: RECOVERY,
    find: 'return tombstoneRevision !== undefined &&',
    replace: "return arguments[0].state !== 'PURGED' && tombstoneRevision !== undefined &&",
  }),
  mutant('lost-create-discards', 'After the resume, a writer hears that an unknown stream does not exist.', {
    file: WRITERS,
    find: '(!stream || isInherited(stream, recovery))',
    replace: '(stream && isInherited(stream, recovery))',
  }),
  mutant('lost-undelete-discards', 'After the resume, a writer believes an inherited delete.', {
    file: WRITERS,
    find: '(!stream || isInherited(stream, recovery))',
    replace: '!stream',
  }),
  mutant('resume-ends-the-alarm', 'The cluster says that all is well once the writers work again.', {
    file: 'src/service/node/status/recovery-alarms.ts',
    find: "if (phase === 'none') return [];",
    replace: "if (phase !== 'writersWait') return [];",
  }),
  mutant(
    'resume-hides-lost-streams',
    "After a rollback and the resume, the audit takes a lost stream for another program's folder.",
    {
      file: 'src/service/catalog/streams/ownership.ts',
      find: "(phase === 'unfinished' && own.owner === undefined)",
      replace: 'false',
    },
  ),
  mutant(
    'backups-of-the-predecessor-ignored',
    'A restored cluster does not notice that a newer backup exists.',
    {
      file: 'src/service/backup/lacking-backups.ts',
      find: 'LACKS[origin(backup)][state].some(',
      replace: "(origin(backup) === 'own' || state !== 'healthy') && LACKS[origin(backup)][state].some(",
    },
  ),
  mutant(
    'second-restore-hides-a-backup',
    'Only the last restore of a recovery is compared with the backups.',
    {
      file: 'src/service/backup/lacking-backups.ts',
      find: 'after < revision && revision < upTo',
      replace: 'false',
    },
  ),
  mutant('finish-despite-objections', 'One `--ignore` overrides every objection.', {
    file: FINISH,
    find: '!ignored.has(objection.name)',
    replace: 'ignored.size === 0',
  }),
  mutant(
    'finish-without-the-absent-member',
    'The finish ignores a member that has exited with lost entries.',
    {
      file: FINISH,
      find: '(!reachable || matchIndex === 0)',
      replace: 'false',
    },
  ),
  mutant(
    'finish-with-an-inherited-discard',
    'The finish releases an old `--discard-new-writes` without a word.',
    {
      file: FINISH,
      find: 'if (stream.purge.discardNewWrites &&',
      replace: 'if (false &&',
    },
  ),
  mutant(
    'delete-marker-taken-for-a-successor',
    "The markers of a standalone node's delete end an inherited purge, and all versions stay.",
    {
      file: 'src/service/purge/pass/listing.ts',
      find: 'if (!isDeleteMarker) deletion',
      replace: 'deletion',
    },
  ),
];
