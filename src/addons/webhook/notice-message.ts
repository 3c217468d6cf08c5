/** Words the notices. A stream is shown as it is at the time of the post, so that no command offers what is no longer possible. */
import type { Change, RecentChanges } from '../../service/node/calls/recent-changes.js';
import { byteSize, counted, cutMessage, qualifiedName, shellWord } from '../../shared/text.js';
import { exactDuration } from '../../shared/time-units.js';
import { notedUserOf } from '../../shared/vocabulary/deleter.js';
import { keepCommand } from '../../shared/vocabulary/undelete-command.js';
import { codeBlock, fitted, heading, inert, inertCommand } from './chat-text.js';
import { type Digest, NOTICE_KINDS, type NoticeKind, type Notices, personOf, type Share } from './digest.js';
import { envelope, type PostedNotices, type Sender, type WebhookMessage } from './message.js';

/** For a person or a reason. */
const WORDS_CHARACTERS_MAX = 100;
/** For the lines of one kind, so that long names leave room for the other kinds. The latest notice is always shown. */
const LINES_CHARACTERS_MAX = 1_200;
/** Commands that undelete all of one person's deletes. */
const UNDO_COMMANDS_MAX = 3;
const MAY_REPEAT =
  'This member has just become the leader, so notices of the last hour may be repeated here. The newest stand last: compare their times.';
const DELETED = 'sexton stream list --state deleted';
const POLICIES = 'sexton policy history';

type StreamRecord = NonNullable<ReturnType<RecentChanges['recordOf']>>;
type Policy = NonNullable<Change['policy']>;

interface Wording {
  readonly title: (count: number) => string;
  /** Before "by" and the person. */
  readonly verb: string;
  /** Shows the streams or the rules that a message has no room for. */
  readonly list: string;
}

const WORDINGS: Readonly<Record<NoticeKind, Wording>> = {
  DELETE: { title: (count) => `${counted(count, 'stream')} deleted`, verb: 'deleted', list: DELETED },
  END_GRACE_PERIOD: {
    title: (count) => `${counted(count, 'grace period')} ended`,
    verb: 'grace period ended',
    list: 'sexton purge list',
  },
  REMINDER: { title: (count) => `${counted(count, 'purge')} within a day`, verb: 'deleted', list: DELETED },
  RELEASE: {
    title: (count) => `${counted(count, 'hold')} released`,
    verb: 'hold released',
    list: 'sexton stream list',
  },
  UNDELETE: {
    title: (count) => `${counted(count, 'stream')} undeleted`,
    verb: 'undeleted',
    list: 'sexton stream list',
  },
  SET_POLICY: { title: (count) => `${counted(count, 'change')} of the policy`, verb: 'set', list: POLICIES },
  REMOVE_POLICY: {
    title: (count) => `${counted(count, 'removal')} of the policy`,
    verb: 'removed',
    list: POLICIES,
  },
};

export interface Present {
  readonly recordOf: RecentChanges['recordOf'];
  readonly isNameActive: RecentChanges['isNameActive'];
  readonly areAllPurgesPaused: boolean;
  /** The digest has notices that an earlier leader may have posted. */
  readonly mayRepeat: boolean;
  /** Undefined: no scan has measured the stream. */
  readonly willFree: (stream: StreamRecord) => { readonly bytes: number } | undefined;
}

export function noticeMessage(
  sender: Sender,
  digest: Digest,
  present: Present,
  wallMs: number,
): WebhookMessage {
  const all = NOTICE_KINDS.flatMap((kind) => digest.get(kind) ?? []);
  const text = fitted(
    `${heading(sender.clusterId)} ${all.map(titleOf).join(', ')}${present.mayRepeat ? `\n${MAY_REPEAT}` : ''}`,
    all.map((notices) => `${all.length > 1 ? `${titleOf(notices)}:\n` : ''}${blockOf(notices, present)}`),
    () => `The rest does not fit. \`${DELETED}\` shows every stream that waits for its purge.`,
  );
  return { ...envelope(sender, text, wallMs), notices: all.map(fieldsOf) };
}

function titleOf({ kind, count }: Notices): string {
  return WORDINGS[kind].title(count);
}

function fieldsOf({ kind, count, named }: Notices): PostedNotices {
  return { kind, count, streams: named.flatMap(({ stream }) => (stream ? qualifiedName(stream) : [])) };
}

function blockOf({ kind, count, named, shares }: Notices, present: Present): string {
  const shown: string[] = [];
  for (const change of named.toReversed()) {
    const lines = linesOf(kind, change, present).join('\n');
    if (shown.length > 0 && [...shown, lines].join('\n').length > LINES_CHARACTERS_MAX) break;
    shown.unshift(lines);
  }
  if (shown.length === count) return codeBlock(shown);
  const largestFirst = [...shares].sort(([, a], [, b]) => b.count - a.count);
  const persons = largestFirst.map(
    ([person, share]) => `${share.count.toLocaleString('en-US')} by ${wordsOf(person) || 'unknown callers'}`,
  );
  const others = count - shares.values().reduce((sum, share) => sum + share.count, 0);
  if (others > 0) persons.push(`${others.toLocaleString('en-US')} by others`);
  const rest = `and ${(count - shown.length).toLocaleString('en-US')} more. In all: ${persons.join(', ')}`;
  const undo = kind === 'DELETE' ? largestFirst.flatMap(([, share]) => undoOf(share, present)) : [];
  const lines = [...shown, rest, ...undo.slice(0, UNDO_COMMANDS_MAX)];
  return `${codeBlock(lines)}\nList: \`${WORDINGS[kind].list}\``;
}

/** Empty for a single delete, and if even the latest one is past its point of no return. */
function undoOf({ count, sinceMs, latest }: Share, { recordOf, mayRepeat }: Present): readonly string[] {
  const state = latest.stream && recordOf(latest.stream.incarnation)?.state;
  if (count === 1 || (state !== 'DELETED' && state !== 'ACTIVE')) return [];
  // Beside Parseable, the principal is the gateway, and only the note names the person.
  const deleter = notedUserOf({ deleteNote: latest.note }) || (latest.by ?? '');
  const command = `sexton stream undelete --deleted-by=${shellWord(deleter)} --since ${new Date(sinceMs).toISOString()}`;
  const whose = wordsOf(deleter) || 'unknown callers';
  const which = `every delete by ${whose} since ${timeText(sinceMs)}`;
  // Repeated notices reach back an hour, to deletes that were meant.
  return mayRepeat
    ? [`To list ${which} (without --dry-run, it undoes them):\n  ${inertCommand(`${command} --dry-run`)}`]
    : [`To undo ${which} (--dry-run shows them):\n  ${inertCommand(command)}`];
}

function linesOf(
  kind: NoticeKind,
  change: Change,
  { recordOf, isNameActive, areAllPurgesPaused, willFree }: Present,
): readonly string[] {
  const { stream, reason, policy, timeMs, tombstoneRevision } = change;
  const person = wordsOf(personOf(change));
  const act = `${WORDINGS[kind].verb}${person && ` by ${person}`} at ${timeText(timeMs)}`;
  if (stream === undefined) return [`policy ${act}${policy ? `: ${rulesOf(policy)}` : ''}`];
  const record = recordOf(stream.incarnation);
  const amount = record && willFree(record);
  const size = amount === undefined ? '' : ` (${byteSize(amount.bytes)})`;
  const line = `${inert(qualifiedName(stream))}${size}: ${act}${reason ? ` (${wordsOf(reason)})` : ''}`;
  if (kind === 'UNDELETE') return [line];
  if (record === undefined) return [`${line}. It is purged`];
  if (tombstoneRevision !== undefined && tombstoneRevision !== record.tombstoneRevision)
    return [`${line}. It was undeleted since`];
  if (record.state === 'ACTIVE') return [line];
  if (record.state !== 'DELETED') return [`${line}. It can no longer be undeleted`];
  const isNameInUse = isNameActive(record);
  const obstacle = isNameInUse ? 'Its name is in use again, so an undelete is refused. ' : '';
  const outlook = `${line}. ${obstacle}${outlookOf(record, areAllPurgesPaused)}`;
  if (isNameInUse && record.hold !== undefined) return [outlook];
  return [`${outlook}. To keep it:`, `  ${inertCommand(keepCommand(stream, isNameInUse))}`];
}

function outlookOf(
  { hold, awaitsApproval, purge, purgeAfterMs = 0 }: StreamRecord,
  areAllPurgesPaused: boolean,
): string {
  if (hold !== undefined) return 'A hold stops its purge';
  const conditions = [
    awaitsApproval === true && 'an admin approves',
    purge.paused && 'its pause ends',
    areAllPurgesPaused && 'the pause of all purges ends',
  ].filter((text) => text !== false);
  const condition = conditions.length === 0 ? '' : `, if ${conditions.join(' and ')}`;
  return `Its purge is due at ${timeText(purgeAfterMs)}${condition}`;
}

function rulesOf({
  defaultGracePeriodMs,
  minGracePeriodMs,
  purgesPerHourMax,
  receiptRetentionMs,
}: Policy): string {
  return [
    defaultGracePeriodMs === undefined
      ? 'no default grace period'
      : `default grace period ${exactDuration(defaultGracePeriodMs)}`,
    `minimum grace period ${exactDuration(minGracePeriodMs)}`,
    purgesPerHourMax === undefined ? 'no budget' : `${counted(purgesPerHourMax, 'purge')} an hour`,
    `receipts kept for ${exactDuration(receiptRetentionMs)}`,
  ].join(', ');
}

function wordsOf(text: string): string {
  return cutMessage(inert(text), WORDS_CHARACTERS_MAX);
}

function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(/\.\d+Z$/, 'Z');
}
