/**
 * Which incarnation a command means when it has only a name. A name can have several incarnations with data: after a wrong delete,
 * a writer usually creates the name again. Apply cannot list them, and takes the current one. The node therefore chooses before it
 * proposes (`service/node/calls/by-name.ts`).
 *
 * A delete needs no choice: only the current incarnation can be ACTIVE.
 */
import { isHeldFor } from '../guards/holds.js';
import { transitionOf } from '../outcome.js';
import { personsPauseOf } from '../purges/pauses.js';
import { describeName } from '../refusals.js';
import type {
  ApprovePurge,
  EndGracePeriod,
  HoldStream,
  ReleaseHold,
  Command,
  Refusal,
  RetryPurge,
  SetPurgePaused,
  StreamRecord,
  Undelete,
} from '../types.js';

export type NamedCommand = (
  | Undelete
  | HoldStream
  | ReleaseHold
  | ApprovePurge
  | EndGracePeriod
  | RetryPurge
  | SetPurgePaused
) & {
  readonly name: string;
};

const NAMED_KINDS: ReadonlySet<Command['kind']> = new Set<NamedCommand['kind']>([
  'undelete',
  'holdStream',
  'releaseHold',
  'approvePurge',
  'endGracePeriod',
  'retryPurge',
  'setPurgePaused',
]);

/** A refusal names this many candidates, the newest ones. */
const CANDIDATES_SHOWN = 10;

export function needsChoice(command: Command): command is NamedCommand {
  if (!NAMED_KINDS.has(command.kind)) return false;
  const { name, incarnation } = command as Pick<SetPurgePaused, 'name' | 'incarnation'>;
  return name !== undefined && incarnation === undefined;
}

/** Its prefix may contain data that has not been purged. */
export function hasData({ state }: Pick<StreamRecord, 'state'>): boolean {
  return state !== 'PURGED';
}

/**
 * The incarnations that the command may mean: none if the name is unknown, several if the caller has to choose. If the command would
 * change none, the result is the one that best explains why. `incarnations`: oldest first.
 */
export function candidatesFor(
  command: NamedCommand,
  incarnations: readonly StreamRecord[],
  current: StreamRecord | undefined,
): readonly StreamRecord[] {
  const deleted = incarnations.filter(({ state }) => state === 'DELETED' || state === 'PURGING');
  // New writes can also be discarded for a DELETED stream, which the table does not show.
  const discards = command.kind === 'retryPurge' && command.discardNewWrites;
  const allowed = discards
    ? deleted
    : incarnations.filter((stream) => ['move', 'update'].includes(transitionOf(stream, command.kind).kind));
  // A revision is the index of an entry, and an entry changes one stream. An etag therefore names an incarnation.
  const ifRevision = 'ifRevision' in command ? command.ifRevision : undefined;
  const tagged = incarnations.filter(({ revision }) => revision === ifRevision);
  if (tagged.length > 0) return tagged;
  for (const isMeant of preferencesOf(command, allowed)) {
    const meant = allowed.filter(isMeant);
    if (meant.length > 0) return meant;
  }
  const nearest = [allowed.filter(hasData), deleted, incarnations].find(({ length }) => length > 0) ?? [];
  const isCurrent = ({ incarnation }: StreamRecord): boolean => incarnation === current?.incarnation;
  return nearest.some(isCurrent) ? nearest.filter(isCurrent) : nearest.slice(-1);
}

/** Among the incarnations whose state allows the command, the first of these tests that any passes selects the candidates. */
function preferencesOf(
  command: NamedCommand,
  allowed: readonly StreamRecord[],
): readonly ((stream: StreamRecord) => boolean)[] {
  const any = (): boolean => true;
  switch (command.kind) {
    case 'undelete':
    case 'endGracePeriod':
      return [any];
    case 'holdStream':
      // All of them are held. The choice only decides which one the answer shows.
      return [];
    case 'releaseHold':
      return [(stream) => isHeldFor(stream, command.reason), ({ hold }) => hold !== undefined];
    case 'approvePurge':
      return [({ awaitsApproval }) => awaitsApproval === true, any];
    case 'retryPurge':
      // Discarding destroys data, and applies to a purge in any phase.
      return command.discardNewWrites
        ? [any]
        : [({ purge }) => purge.phase === 'BLOCKED' || purge.phase === 'RETRYING'];
    case 'setPurgePaused':
      if (!command.paused) return [({ purge }) => purge.paused];
      // A PURGED incarnation has only sweeps left. It must not make the pause of a real purge ambiguous.
      return allowed.some(hasData)
        ? [(stream) => hasData(stream) && personsPauseOf(stream) === undefined]
        : [({ sweep, purge }) => sweep.nextTimeMs !== undefined && !purge.paused];
  }
}

/** Unlike the refusals of apply, it is never stored, and its text may change. */
export function ambiguousName(
  command: NamedCommand,
  candidates: readonly StreamRecord[],
  current: StreamRecord | undefined,
): Refusal {
  const shown = candidates.slice(-CANDIDATES_SHOWN);
  const texts = shown.map(
    ({ incarnation, state, prefix, hold }) =>
      `${incarnation} (${state}${hold === undefined ? '' : ', held'}, prefix '${prefix}')`,
  );
  if (candidates.length > shown.length) texts.unshift(`${candidates.length - shown.length} older ones`);
  return {
    reason: 'INCARNATION_MISMATCH',
    message:
      `the name ${describeName(command)} fits more than one incarnation, and nothing was changed. ` +
      `Choose one (--incarnation): ${texts.join(', ')}`,
    metadata: {
      candidates: shown.map(({ incarnation }) => incarnation).join(','),
      ...(current === undefined ? {} : { current_incarnation: String(current.incarnation) }),
    },
  };
}
