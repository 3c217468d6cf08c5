/**
 * The body of a post: a `text` for the incoming webhooks of Slack and Mattermost, and the same facts as fields for programs.
 * No other field may have a name that those two read, such as `channel`, `type` or `priority`.
 */
import { type AlarmSeverity, worstFirst } from '../../shared/vocabulary/alarm-table.js';
import { counted, cutMessage, printable } from '../../shared/text.js';
import { describeNews, type NewsItem } from './alarm-news.js';

/** Slack splits a longer text, which would tear a code block. Mattermost allows 16,383 characters. */
const TEXT_CHARACTERS_MAX = 4_000;
const LAST_LINE_CHARACTERS_MAX = 100;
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

export interface WebhookMessage extends Sender {
  readonly text: string;
  /** Slack then makes no links of its own. */
  readonly parse: 'none';
  readonly time: string;
  readonly test: boolean;
  readonly alarms: readonly PostedAlarm[];
}

export function testMessage(sender: Sender, wallMs: number): WebhookMessage {
  const text = `${heading(sender)} this is a test message from member ${sender.memberId}. Alarms will appear here.`;
  return { text, parse: 'none', ...sender, time: new Date(wallMs).toISOString(), test: true, alarms: [] };
}

export function alarmMessage(sender: Sender, items: readonly NewsItem[], wallMs: number): WebhookMessage {
  const sorted = STATES.flatMap((state) => worstFirst(items.filter((item) => item.state === state)));
  return {
    text: textOf(sender, sorted),
    parse: 'none',
    ...sender,
    time: new Date(wallMs).toISOString(),
    test: false,
    alarms: sorted.flatMap(fieldsOf).slice(0, ALARMS_MAX),
  };
}

function fieldsOf({ kind, state, memberId = 0, causes }: NewsItem): readonly PostedAlarm[] {
  const { severity, title, advice: adviceFor, next } = describeNews(kind);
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
  let text = `${heading(sender)} ${counts.join(', ')}`;
  for (const [at, item] of items.entries()) {
    const longer = `${text}\n\n${paragraphOf(item)}`;
    if (longer.length > TEXT_CHARACTERS_MAX - LAST_LINE_CHARACTERS_MAX)
      return `${text}\n\nAnd ${items.length - at} more. \`sexton status\` shows every alarm that lasts.`;
    text = longer;
  }
  return text;
}

function heading({ clusterId }: Sender): string {
  return `Sexton cluster \`${inert(clusterId)}\`:`;
}

/** An end has its last cause too: the receiver may have missed the alarm, and an end does not always mean a repair. */
function paragraphOf({ kind, state, memberId, causes }: NewsItem): string {
  const { severity, title, advice, next } = describeNews(kind);
  const shown = cutMessage(causes.map(inert).join('\n'), CAUSE_CHARACTERS_MAX);
  const block = (...lines: readonly string[]): string => ['```', ...lines, '```'].join('\n');
  if (state === 'ended') return `ENDED \`${kind}\`. Its last message was:\n${block(shown)}`;
  const lines = advice === undefined ? [shown] : [shown, advice(`member ${memberId}`)];
  const label = `${severity.toUpperCase()}${state === 'lasting' ? ', still' : ''}`;
  const isChanged = causes.some((cause) => inert(cause) !== printable(cause));
  const note = isChanged ? 'Some signs were replaced above, so copy commands from `sexton status`.\n' : '';
  return `${label} \`${kind}\`: ${title}\n${block(...lines)}\n${note}Next: \`${next}\``;
}

/** Both services read `<…>` even in code. Mattermost would show Slack's entities there as they are written, so none is used. */
const REPLACEMENTS: Readonly<Record<string, string>> = {
  // A command between backticks has single quotes of its own.
  '`': '"',
  '<': '‹',
  '>': '›',
  '&': '＆',
  '@': '[@]',
  '://': '[:]//',
  '.': '[.]',
};
/** The first alternative keeps the pages of the manual readable. The last one is the dot of a host name. */
const ACTIVE = /\bdocs\/[a-z/-]+\.md\b|[`<>&@]|:\/\/|(?<=[\p{L}\p{N}])\.(?=\p{L})/gu;

/** One line that cannot leave its code block, mention anybody or become a link. */
function inert(text: string): string {
  return printable(text).replace(ACTIVE, (found) => REPLACEMENTS[found] ?? found);
}
