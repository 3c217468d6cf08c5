/** Text for Slack and Mattermost, in which users' words stay words and commands still run. */
import { inQuotes, printable } from '../../shared/text.js';

/** Slack splits a longer text, which would tear a code block. Mattermost allows 16,383 characters. */
const TEXT_CHARACTERS_MAX = 4_000;

/** Both services read `<…>` even in code. Mattermost would show Slack's entities there as they are written, so none is used. */
const REPLACEMENTS: Readonly<Record<string, string>> = {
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
const QUOTED_COMMAND = /(`sexton [^`]+`|'sexton [^']+')/;

export function heading(clusterId: string): string {
  return `Sexton cluster \`${inert(clusterId)}\`:`;
}

export function codeBlock(lines: readonly string[]): string {
  return ['```', ...lines, '```'].join('\n');
}

/** Joins as many paragraphs as fit into one post. `rest` words the last line, for the number that are left out. */
export function fitted(head: string, paragraphs: readonly string[], rest: (count: number) => string): string {
  let text = head;
  for (const [at, paragraph] of paragraphs.entries()) {
    const [longer, end] = [`${text}\n\n${paragraph}`, `\n\n${rest(paragraphs.length - at)}`];
    if (longer.length + end.length > TEXT_CHARACTERS_MAX) return text + end;
    text = longer;
  }
  return text;
}

/** One line that cannot leave its code block, mention anybody or become a link. */
export function inert(text: string): string {
  return printable(text).replace(ACTIVE, (found) => REPLACEMENTS[found] ?? found);
}

/**
 * The same for a command, which a shell must still read as before. No link forms in a code block, so URLs stay. Empty quotes break a
 * mention. The other signs occur only between single quotes, and become escapes of the shell.
 */
export function inertCommand(command: string): string {
  return printable(command)
    .replace(/[`<>&]/g, (sign) => `'$'\\x${sign.charCodeAt(0).toString(16)}''`)
    .replaceAll('@', "@''");
}

/** For the message of an alarm, which has its commands in quotes or backticks. */
export function inertMessage(message: string): string {
  const inertPart = (part: string, at: number): string =>
    at % 2 === 0 ? inert(part) : inQuotes(inertCommand(part.slice(1, -1)));
  return message.split(QUOTED_COMMAND).map(inertPart).join('');
}
