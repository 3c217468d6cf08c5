/** The handlers of CreateStream and DeleteStream. Single calls, multiplexed calls and pipelines all end here. */
import { endsInIncarnation } from '../../bucket-layout/default-layout.js';
import { internalPrefixNote, WRITER_LAYOUT } from '../../bucket-layout/layouts.js';
import { folderOfName } from '../../catalog/names.js';
import type { CreateStream, MarkDeleted, StreamRecord } from '../../catalog/types.js';
import type { CommandsApi } from '../../node/api/calls.js';
import type { SessionsApi } from '../../node/api/session-api.js';
import type { RequestOf } from '../../../rpc/methods.js';
import { invalidArgument, SextonError } from '../../../shared/errors.js';
import { joinNotes } from '../../../shared/text.js';
import type { WriteRequest } from '../convert/common-fields.js';
import type { Caller } from '../grpc/call-scope.js';
import type { DefaultPrefixes } from './default-prefixes.js';
import { fromCreateStream, fromDeleteStream } from './messages.js';
import type { PrefixContents } from './prefix-contents.js';
import { write } from './write.js';

/** The writers' errors name the lost streams, and creating one looks like the remedy. */
const CREATED_IN_RECOVERY =
  "a recovery is open. If the catalog has lost a stream of this name, the new one owns its objects only if it has the same prefix. Otherwise 'sexton audit' names their folder";

export interface StreamWritesDeps {
  readonly streams: CommandsApi;
  readonly sessions: Pick<SessionsApi, 'recovery'>;
  /** The grace period for a DeleteStream without one, unless the policy has a default. */
  readonly defaultGracePeriodMs: number;
  /** The prefix for a CreateStream without one. Absent: `name/<incarnation>/`. */
  readonly defaultPrefixes?: DefaultPrefixes | undefined;
  /** For a CreateStream with `check_prefix`, or during a recovery. Absent: this server has no object store. */
  readonly prefixContents?: PrefixContents | undefined;
}

interface Created {
  readonly record: StreamRecord | undefined;
  readonly note: string | undefined;
}

/** An outdated catalog assigns lost incarnations again. Its recovery ends only when a person has dealt with all their folders. */
export function mayRepeatPrefixes({ sessions }: StreamWritesDeps): boolean {
  return (sessions.recovery()?.phase ?? 'none') !== 'none';
}

/** `keepsOrder`: propose before the first wait, and therefore do not wait for the bucket. */
export async function createStream(
  deps: StreamWritesDeps,
  request: RequestOf<'CreateStream'>,
  caller: Caller,
  keepsOrder = false,
): Promise<Created & { readonly note: string }> {
  const { streams, defaultPrefixes, prefixContents } = deps;
  const defaults = request.prefix === '' && !request.prefixPerLife ? defaultPrefixes : undefined;
  // Starts a new check of the bucket if one is due.
  const checked = defaults?.ready();
  if (checked !== undefined && !keepsOrder) await checked;
  const create = fromCreateStream(request, defaults?.current);
  const internal = internalPrefixNote(create.command.prefix ?? '');
  if (internal !== undefined) {
    if (!keepsOrder) await defaultPrefixes?.ready();
    if (defaultPrefixes?.current === WRITER_LAYOUT) throw invalidArgument('prefix', internal);
  }
  const layoutNote = defaults?.note;
  const contents = keepsOrder ? undefined : prefixContents;
  const isRecovering = !keepsOrder && mayRepeatPrefixes(deps);
  const { prefix } = create.command;
  let created: Created;
  if (contents !== undefined && prefix === undefined && (request.checkPrefix || isRecovering)) {
    created = await createInEmptyFolder(streams, contents, create, caller);
  } else if (contents !== undefined && prefix !== undefined && request.checkPrefix) {
    // Check before the stream exists: afterwards its own writers may already have written.
    const { isEmpty, note } = await contents.check(prefix, caller);
    const command = { ...create.command, ...(isEmpty && { isPrefixEmpty: true as const }) };
    created = { record: await write(streams, { ...create, command }, caller), note };
  } else {
    created = { record: await write(streams, create, caller), note: undefined };
  }
  const { record } = created;
  // A repeated request finds the stream of its first attempt, for which another member may have chosen another prefix.
  if (defaults && prefix !== undefined && record && record.prefix !== prefix) return { record, note: '' };
  const mayReplaceLost = isRecovering && endsInIncarnation(record?.prefix ?? '');
  const notes = [layoutNote, created.note, mayReplaceLost ? CREATED_IN_RECOVERY : undefined];
  return { record, note: joinNotes(notes) ?? '' };
}

/** The index of the entry becomes the incarnation. A refused proposal uses one occupied index up, so their number limits the tries. */
async function createInEmptyFolder(
  streams: CommandsApi,
  contents: PrefixContents,
  create: WriteRequest<CreateStream>,
  caller: Caller,
): Promise<Created> {
  const { tenant, name } = create.command;
  const { numbers, note } = await contents.numberedFolders(folderOfName(tenant, name), caller);
  const mustAvoid = numbers.length > 0 && !create.validateOnly;
  const command = {
    ...create.command,
    ...(mustAvoid && { occupiedIncarnations: numbers }),
    ...(note === undefined && { isPrefixEmpty: true as const }),
  };
  for (let skipsLeft = numbers.length; ; skipsLeft--) {
    try {
      const record = await write(streams, { ...create, command }, caller);
      // A repeated request finds the folder of its own stream.
      const isOccupied = record !== undefined && numbers.includes(record.incarnation);
      const occupiedNote = isOccupied
        ? `objects already exist below ${JSON.stringify(record.prefix)}: this stream owns them, and they are purged with it`
        : undefined;
      return { record, note: joinNotes([note, occupiedNote]) };
    } catch (error) {
      const isSkipped = error instanceof SextonError && error.metadata['occupied'] !== undefined;
      if (!isSkipped || skipsLeft === 0) throw error;
    }
  }
}

/** `keepsOrder`: propose before the first wait. Only the purger then protects an internal stream. */
export function deleteStream(
  deps: StreamWritesDeps,
  request: RequestOf<'DeleteStream'>,
  caller: Caller,
  keepsOrder = false,
): Promise<StreamRecord | undefined> {
  const remove = fromDeleteStream(request, deps.defaultGracePeriodMs);
  if (keepsOrder || !WRITER_LAYOUT.deployment.isInternalStream(request.name))
    return write(deps.streams, remove, caller);
  return refuseInternal(deps, remove, caller).then(() => write(deps.streams, remove, caller));
}

/** An earlier release let the catalog own such a stream. */
async function refuseInternal(
  { streams, defaultPrefixes }: StreamWritesDeps,
  remove: WriteRequest<MarkDeleted>,
  caller: Caller,
): Promise<void> {
  await defaultPrefixes?.ready();
  if (defaultPrefixes?.current !== WRITER_LAYOUT) return;
  // The repetition of a request would fail its own conditions.
  const command = { ...remove.command, ifRevision: undefined, allowMissing: true };
  const stream = await write(streams, { ...remove, command, validateOnly: true }, caller);
  const note = stream && internalPrefixNote(stream.prefix);
  if (note !== undefined) throw invalidArgument('name', note);
}
