/** The handlers of CreateStream and DeleteStream. Single calls, multiplexed calls and pipelines all end here. */
import { internalPrefixNote, WRITER_LAYOUT } from '../../bucket-layout/layouts.js';
import type { MarkDeleted, StreamRecord } from '../../catalog/types.js';
import type { CommandsApi } from '../../node/api/calls.js';
import type { RequestOf } from '../../rpc/methods.js';
import { invalidArgument } from '../../shared/errors.js';
import { joinNotes } from '../../shared/text.js';
import type { WriteRequest } from '../convert/common-fields.js';
import type { Caller } from '../grpc/call-scope.js';
import type { DefaultPrefixes } from './default-prefixes.js';
import { fromCreateStream, fromDeleteStream } from './messages.js';
import type { PrefixContents } from './prefix-contents.js';
import { write } from './write.js';

export interface StreamWritesDeps {
  readonly streams: CommandsApi;
  /** The grace period for a DeleteStream without one, unless the policy has a default. */
  readonly defaultGracePeriodMs: number;
  /** The prefix for a CreateStream without one. Absent: `name/<incarnation>/`. */
  readonly defaultPrefixes?: DefaultPrefixes | undefined;
  /** For a CreateStream with `check_prefix`. Absent: this server has no object store. */
  readonly prefixContents?: PrefixContents | undefined;
}

/** `keepsOrder`: propose before the first wait, and therefore do not wait for the bucket. */
export async function createStream(
  { streams, defaultPrefixes, prefixContents }: StreamWritesDeps,
  request: RequestOf<'CreateStream'>,
  caller: Caller,
  keepsOrder = false,
): Promise<{ readonly record: StreamRecord | undefined; readonly note: string }> {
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
  const notes = [defaults?.note];
  const contents = request.checkPrefix && !keepsOrder ? prefixContents : undefined;
  // Check before the stream exists: afterwards its own writers may already have written.
  if (contents !== undefined) notes.push(await contents.note(create.command.prefix, caller.signal));
  const record = await write(streams, create, caller);
  if (
    contents !== undefined &&
    record !== undefined &&
    create.command.prefix === undefined &&
    !create.validateOnly
  )
    notes.push(await contents.noteAfterCreate(record, caller.signal));
  return { record, note: joinNotes(notes) ?? '' };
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
