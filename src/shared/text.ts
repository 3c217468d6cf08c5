/** Text for people: values that are safe to print, arguments of suggested commands, and lists of notes. */

const UNPRINTABLE = /(?![\u200c\u200d])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
/** A quick test for the usual text, which has nothing to escape. */
const NOT_ASCII = /[^\n -~]/;
const QUOTED_COMMAND = /`[^`]+`|'sexton [^']+'/g;

/**
 * Keeps users' text from acting on a terminal or a log viewer. Control characters move the cursor (U+009B), and format characters
 * reverse or hide text (U+202E). The joiners U+200C and U+200D stay, because several scripts and emoji need them.
 *
 * Replaces such characters, line ends included, with `\x9b` or `\u202e`.
 */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, (char) =>
    char <= '\x9f' ? `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}` : unicodeEscape(char),
  );
}

/** The same for the output of `JSON.stringify`, which escapes only characters below U+0020. The result parses to the same value. */
export function printableJson(json: string): string {
  if (!NOT_ASCII.test(json)) return json;
  return json.replace(UNPRINTABLE, (char) => (char < ' ' ? char : unicodeEscape(char)));
}

/**
 * Undoes {@link printable} for a value that a person types back. Control characters stay escaped: no name, prefix, label or reason has
 * one, and `\x86` may be a part of a Windows path.
 */
export function fromPrintable(text: string): string {
  return text.replace(/\\ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}|\\u[\da-f]{4}/g, (escape) => {
    const char = JSON.parse(`"${escape}"`) as string;
    return printable(char) === escape ? char : escape;
  });
}

function unicodeEscape(char: string): string {
  return char
    .split('')
    .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .join('');
}

/** One argument of a command for a shell. */
export function quoted(argument: string): string {
  return `'${argument.replaceAll("'", String.raw`'\''`)}'`;
}

/** `text` as one word of a command, in quotes only if a shell needs them. */
export function shellWord(text: string): string {
  return /^[\w@%+:,./-][\w@%+:,./=-]*$/.test(text) ? text : quoted(text);
}

/** A command within a message. Quotes of its own would look like its end, so it then gets backticks. */
export function inQuotes(command: string): string {
  return command.includes("'") ? `\`${command}\`` : `'${command}'`;
}

export function qualifiedName(stream: {
  readonly tenant?: string | undefined;
  readonly name: string;
}): string {
  return stream.tenant ? `${stream.tenant}/${stream.name}` : stream.name;
}

/** A stream as an argument of `sexton`. The name `-x` alone would be read as a flag, so it gets its empty tenant: `/-x`. */
export function streamWord({ tenant, name }: { readonly tenant: string; readonly name: string }): string {
  return tenant === '' && !name.startsWith('-') ? name : `${tenant}/${name}`;
}

/** Limits a message. A command that does not fit is left out, because its beginning alone could act on something else. */
export function cutMessage(text: string, charactersMax: number): string {
  if (text.length <= charactersMax) return text;
  let end = charactersMax - 1;
  for (const { index, 0: command } of text.matchAll(QUOTED_COMMAND)) {
    if (index >= end) break;
    if (index + command.length > end) end = index;
  }
  return `${text.slice(0, end)}…`;
}

/** Joins the notes that exist into one text. Undefined: no note exists. */
export function joinNotes(notes: readonly (string | undefined)[]): string | undefined {
  const present = notes.filter((note) => note !== undefined);
  return present.length === 0 ? undefined : present.join('; ');
}

export function counted(value: number, one: string, many = `${one}s`): string {
  return `${value.toLocaleString('en-US')} ${value === 1 ? one : many}`;
}

export function byteSize(value: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'] as const;
  let scaled = value;
  let unit = 0;
  while (scaled >= 1024 && unit < units.length - 1) {
    scaled /= 1024;
    unit++;
  }
  return `${unit === 0 ? scaled : scaled.toFixed(1)} ${units[unit] ?? ''}`;
}
