/**
 * The body of a post: a `text` for the incoming webhooks of Slack and Mattermost, and the same facts as fields for programs.
 * No other field may have a name that those two read, such as `channel`, `type` or `priority`.
 */
import { type AlarmSeverity, worstFirst } from '../../shared/vocabulary/alarm-table.js';
import { counted, cutMessage, printable } from '../../shared/text.js';
import { RECURRENCES_TEXT } from '../../shared/recurrences.js';
import { exactDuration, SECOND_MS } from '../../shared/time-units.js';
import type { NewsItem } from './alarm-news.js';
import { codeBlock, fitted, heading, inertMessage } from './chat-text.js';
import { describeFault } from './faults.js';

/** For all causes of one alarm in the text, and for each cause in the fields. */
const CAUSE_CHARACTERS_MAX = 1_500;
const ALARMS_MAX = 100;
const STATES: readonly NewsItem['state'][] = ['raised', 'ended', 'lasting'];

export interface Sender {
  readonly clusterId: string;
  readonly memberId: number;
}

interface PostedAlarm {
  readonly kind: string;
  readonly severity: AlarmSeverity;
  readonly state: NewsItem['state'];
  /** 0: the whole cluster. */
  readonly memberId: number;
  readonly title: string;
  readonly cause: string;
  readonly advice: string;
  readonly next: string;
}

export interface PostedNotices {
  readonly kind: string;
  readonly count: number;
  /** The first ones. */
  readonly streams: readonly string[];
}

export interface WebhookMessage extends Sender {
  readonly text: string;
  /** Slack then makes no links of its own. */
  readonly parse: 'none';
  readonly time: string;
  readonly test: boolean;
  readonly alarms: readonly PostedAlarm[];
  readonly notices?: readonly PostedNotices[];
}

/** What a webhook is for. */
export type Topic = 'alarm' | 'notice';

export function envelope(sender: Sender, text: string, wallMs: number): WebhookMessage {
  return { text, parse: 'none', ...sender, time: new Date(wallMs).toISOString(), test: false, alarms: [] };
}

export function testMessage(sender: Sender, topic: Topic, wallMs: number): WebhookMessage {
  const what = topic === 'alarm' ? 'Alarms' : 'Notices of deletes';
  const text = `${heading(sender.clusterId)} this is a test message from member ${sender.memberId}. ${what} will appear here.`;
  return { ...envelope(sender, text, wallMs), test: true };
}

export function alarmMessage(sender: Sender, items: readonly NewsItem[], wallMs: number): WebhookMessage {
  const sorted = STATES.flatMap((state) => worstFirst(items.filter((item) => item.state === state)));
  return {
    ...envelope(sender, textOf(sender, sorted), wallMs),
    alarms: sorted.flatMap(fieldsOf).slice(0, ALARMS_MAX),
  };
}

function fieldsOf({ kind, state, memberId = 0, causes }: NewsItem): readonly PostedAlarm[] {
  const { severity, title, advice: adviceFor, next } = describeFault(kind);
  const advice = adviceFor?.(`member ${memberId}`) ?? '';
  return causes
    .map((cause) => cutMessage(cause, CAUSE_CHARACTERS_MAX))
    .map((cause) => ({ kind, severity, state, memberId, title, cause, advice, next }));
}

function textOf(sender: Sender, items: readonly NewsItem[]): string {
  const counts = STATES.flatMap((state) => {
    const { length } = items.filter((item) => item.state === state);
    return length === 0 ? [] : `${counted(length, 'alarm')} ${state}`;
  });
  return fitted(
    `${heading(sender.clusterId)} ${counts.join(', ')}`,
    items.map(paragraphOf),
    (count) => `And ${count} more. \`sexton status\` shows every alarm that lasts.`,
  );
}

/** An end has its last cause too: the receiver may have missed the alarm, and an end does not always mean a repair. */
function paragraphOf({
  kind,
  state,
  memberId,
  causes,
  recurs = false,
  absentMs = 0,
  isUnposted = false,
}: NewsItem): string {
  const { severity, title, advice, next } = describeFault(kind);
  const shown = cutMessage(causes.map(inertMessage).join('\n'), CAUSE_CHARACTERS_MAX);
  if (state === 'ended' && isUnposted)
    return [
      `CAME AND WENT \`${kind}\`: ${title}`,
      'It ended before it could be posted, which does not always mean a repair. Its advice may no longer apply:',
      codeBlock([shown]),
      `Check: \`${next}\``,
    ].join('\n');
  if (state === 'ended') return `ENDED \`${kind}\`. Its last message was:\n${codeBlock([shown])}`;
  const lines = advice === undefined ? [shown] : [shown, advice(`member ${memberId}`)];
  const label = `${severity.toUpperCase()}${state === 'lasting' ? ', still' : ''}`;
  const notes = [
    recurs && `It has happened ${RECURRENCES_TEXT}, so all may look well in between.`,
    absentMs >= SECOND_MS && `It was last seen ${exactDuration(absentMs - (absentMs % SECOND_MS))} ago.`,
    causes.some((cause) => inertMessage(cause) !== printable(cause)) &&
      'Some signs were replaced above. `sexton status` has the original.',
  ].filter((note) => note !== false);
  return [`${label} \`${kind}\`: ${title}`, codeBlock(lines), ...notes, `Next: \`${next}\``].join('\n');
}
