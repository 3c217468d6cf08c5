/**
 * Commands that have a name and no incarnation. A linearizable read finds the incarnations (`service/catalog/streams/incarnations.ts`), and the
 * entry names the chosen one. A stream that takes the name in between is therefore never changed in its place.
 *
 * The catalog remembers a request id with the digest of the entry, which contains the choice. A repetition must make the same
 * choice, although the first request has changed the candidates.
 */
import { isHeldFor } from '../../catalog/guards/holds.js';
import { derivedId, digestCommand, findRequest, requesterOf } from '../../catalog/idempotency.js';
import { requestIdViolations } from '../../catalog/names.js';
import { readMeta, readStreamByIncarnation } from '../../catalog/queries.js';
import { describeName, invalidArgumentRefusal, streamNotFound } from '../../catalog/refusals.js';
import {
  ambiguousName,
  candidatesFor,
  hasData,
  type NamedCommand,
} from '../../catalog/streams/incarnations.js';
import type { Command, HoldStream, Incarnation, Refusal, StreamRecord } from '../../catalog/types.js';
import { ignoreReasons, invalidArgument, SextonError } from '../../../shared/errors.js';
import { asIncarnation } from '../../../shared/ids.js';
import type { ProposeOptions, ProposeResult } from '../api/calls.js';
import { refusalError } from '../driver/refusals.js';
import type { CatalogReads, Incarnations } from './catalog-reads.js';

/** A choice has at most this many records in memory. A hold works in rounds, and covers up to 100,000. */
const INCARNATIONS_MAX = 10_000;
const HOLDS_AT_ONCE = 500;
const HOLD_ROUNDS_MAX = 200;

/**
 * Numbers that no stream has. A request that the node refuses is proposed with one of them, so that its id is used up. Otherwise an
 * earlier try that is still on its way could be executed after the caller has seen the refusal.
 */
const NONE: Incarnation = Number.MAX_SAFE_INTEGER;
const SEVERAL: Incarnation = Number.MAX_SAFE_INTEGER - 1;

export interface ByNameDeps {
  /** Resolves after a linearizable read. */
  readonly read: () => Promise<CatalogReads>;
  readonly submit: (command: Command, requestId: string | undefined) => Promise<ProposeResult>;
}

export async function proposeByName(
  deps: ByNameDeps,
  command: NamedCommand,
  options: ProposeOptions,
): Promise<ProposeResult> {
  const violations = requestIdViolations(options.requestId);
  if (violations.length > 0) throw refusalError(invalidArgumentRefusal(violations));
  try {
    return await carryOut(deps, command, options);
  } catch (error) {
    // An earlier try with another choice may have been committed since the read. The next read finds it.
    if (!(error instanceof SextonError) || error.metadata['field'] !== 'request_id') throw error;
    return carryOut(deps, command, options);
  }
}

/** For `validate_only`. Throws the refusal if the name is unknown or ambiguous. */
export async function withIncarnation(reads: CatalogReads, command: NamedCommand): Promise<Command> {
  const found = await incarnationsFor(reads, command);
  const incarnation = choose(command, found);
  if (incarnation === NONE || incarnation === SEVERAL) throw refusalOf(incarnation, command, found);
  return { ...command, incarnation };
}

async function carryOut(
  deps: ByNameDeps,
  command: NamedCommand,
  options: ProposeOptions,
): Promise<ProposeResult> {
  const { requestId } = options;
  const reads = await deps.read();
  // A repetition must not hold again what an admin has released since.
  if (command.kind !== 'holdStream' || rememberedOf(reads, command, requestId) !== undefined)
    return chooseAndSubmit(deps, reads, command, requestId);
  try {
    await holdAll(deps, reads, command, options);
    return await chooseAndSubmit(deps, reads, command, requestId);
  } catch (error) {
    if (!(error instanceof SextonError) || error.advice === 'never' || error.advice === 'same-request')
      throw error;
    // Such an error would say that nothing was proposed.
    throw partlyHeld(command, error);
  }
}

async function chooseAndSubmit(
  deps: ByNameDeps,
  reads: CatalogReads,
  command: NamedCommand,
  requestId: string | undefined,
): Promise<ProposeResult> {
  const found = await incarnationsFor(reads, command);
  const { incarnation } = earlierChoice(reads, command, requestId, found) ?? {
    incarnation: choose(command, found),
  };
  if (incarnation !== NONE && incarnation !== SEVERAL)
    return deps.submit({ ...command, incarnation }, requestId);
  if (requestId !== undefined)
    await deps
      .submit({ ...command, incarnation }, requestId)
      .catch(ignoreReasons('STREAM_NOT_FOUND', 'INCARNATION_MISMATCH'));
  throw refusalOf(incarnation, command, found);
}

async function incarnationsFor(reads: CatalogReads, command: NamedCommand): Promise<Incarnations> {
  const concernsPurged = command.kind === 'setPurgePaused' || command.kind === 'retryPurge';
  const found = await reads.incarnations(command, INCARNATIONS_MAX + 1, concernsPurged ? undefined : hasData);
  if (found.streams.length > INCARNATIONS_MAX && command.kind !== 'holdStream')
    throw invalidArgument(
      'incarnation',
      `is required: ${describeName(command)} has more than ${INCARNATIONS_MAX}`,
    );
  const { streams, current } = found;
  const isListed =
    current === undefined || streams.some(({ incarnation }) => incarnation === current.incarnation);
  return isListed ? found : { streams: [...streams, current], current };
}

function choose(command: NamedCommand, { streams, current }: Incarnations): Incarnation {
  const candidates = candidatesFor(command, streams, current);
  return candidates.length > 1 ? SEVERAL : (candidates[0]?.incarnation ?? NONE);
}

function refusalOf(
  choice: Incarnation,
  command: NamedCommand,
  { streams, current }: Incarnations,
): SextonError {
  if (choice === NONE) return refusalError(streamNotFound(command));
  return refusalError(ambiguousName(command, candidatesFor(command, streams, current), current));
}

/** `incarnation` undefined: apply takes the current one. */
type Choice = Pick<NamedCommand, 'incarnation'>;

/**
 * Undefined: the id is new. If it belongs to another request, the result is the command as sent, which apply refuses.
 * Throws the earlier refusal if that does not show the choice.
 */
function earlierChoice(
  reads: CatalogReads,
  command: NamedCommand,
  requestId: string | undefined,
  { streams }: Incarnations,
): Choice | undefined {
  const known = rememberedOf(reads, command, requestId);
  if (known === undefined) return undefined;
  const { outcome } = known;
  // This refusal names the ACTIVE incarnation. The chosen one may have been purged since, and then cannot be found.
  if (command.kind === 'undelete' && !outcome.ok && isNameInUse(reads, outcome.refusal, command))
    throw refusalError(outcome.refusal);
  const subject = outcome.ok ? outcome.subject : Number(outcome.refusal.metadata['incarnation'] ?? NONE);
  const possible = [subject, NONE, SEVERAL, ...streams.map(({ incarnation }) => incarnation)];
  return {
    incarnation: possible.find((incarnation) => {
      const { high, low } = digestCommand({ ...command, incarnation });
      return high === known.command.high && low === known.command.low;
    }),
  };
}

function isNameInUse(
  { current }: CatalogReads,
  { reason, metadata }: Refusal,
  command: NamedCommand,
): boolean {
  if (reason !== 'STREAM_EXISTS') return false;
  const active = readStreamByIncarnation(current, asIncarnation(Number(metadata['incarnation'])));
  return active?.tenant === command.tenant && active.name === command.name;
}

function rememberedOf({ current }: CatalogReads, command: NamedCommand, requestId: string | undefined) {
  if (requestId === undefined) return undefined;
  return findRequest(current, requestId, readMeta(current).hasGuards ? requesterOf(command) : undefined)
    .known;
}

/**
 * Holds incarnations until a read finds no further one with data. The caller's own id is proposed only afterwards, so that a
 * repetition continues work that was interrupted. This node applies each hold before it answers: a later read here needs no quorum.
 */
async function holdAll(
  { submit }: ByNameDeps,
  reads: CatalogReads,
  command: HoldStream,
  { requestId, signal }: ProposeOptions,
): Promise<void> {
  const done = new Set<Incarnation>();
  let refusal: SextonError | undefined;
  const isOpen = (stream: StreamRecord): boolean =>
    hasData(stream) && !isHeldFor(stream, command.reason) && !done.has(stream.incarnation);
  const hold = async ({ incarnation }: StreamRecord): Promise<void> => {
    const id = requestId === undefined ? undefined : derivedId(requestId, `/${incarnation}`);
    // A purge that has ended since the read has left nothing to hold.
    await submit({ ...command, incarnation }, id)
      .catch(ignoreReasons('PURGE_STARTED', 'STREAM_NOT_FOUND', 'INCARNATION_MISMATCH'))
      .catch((error: unknown) => {
        // An incarnation that can take no further hold must not leave the others unprotected.
        if (!(error instanceof SextonError) || error.advice !== 'never') throw error;
        refusal ??= error;
      });
    done.add(incarnation);
  };
  for (let round = 0; round < HOLD_ROUNDS_MAX && !signal.aborted; round++) {
    const { streams } = await reads.incarnations(command, HOLDS_AT_ONCE, isOpen);
    if (streams.length === 0 && refusal !== undefined) throw refusal;
    if (streams.length === 0) return;
    await Promise.all(streams.map(hold));
  }
  throw partlyHeld(command);
}

function partlyHeld(command: NamedCommand, cause?: SextonError): SextonError {
  const why = cause === undefined ? '' : ` (${cause.rawMessage})`;
  const message = `some incarnations of ${describeName(command)} may not be held yet${why}; repeat the call with the same request_id`;
  return new SextonError('OUTCOME_UNKNOWN', message, { cause });
}
