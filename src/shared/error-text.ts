/**
 * The text of an error, which is never empty. Several kinds of error have no message: a refused connection to a name with several
 * addresses (an AggregateError), some system errors, and promises that libraries reject without a value. Without this function people
 * would read "undefined" or an empty line.
 */
const NO_REASON = 'no reason given';
/** Causes and aggregates can be nested, even in a cycle. */
const DEPTH_MAX = 4;

/** The message; otherwise the messages of the errors inside, the code, or the name. */
export function errorText(error: unknown): string {
  return textOf(error, DEPTH_MAX) ?? NO_REASON;
}

function textOf(error: unknown, depth: number): string | undefined {
  if (typeof error === 'string') return error.trim() === '' ? undefined : error;
  if (typeof error === 'number' || typeof error === 'boolean' || typeof error === 'bigint')
    return String(error);
  if (typeof error !== 'object' || error === null || depth === 0) return undefined;
  const { message, errors, cause, code } = error as Readonly<Record<string, unknown>>;
  // OpenSSL ends its messages with a line break.
  if (typeof message === 'string' && message.trim() !== '') return message.trimEnd();
  const inner = Array.isArray(errors) ? errors.map((each: unknown) => textOf(each, depth - 1)) : [];
  const said = [...new Set(inner.filter((text) => text !== undefined))];
  if (said.length > 0) return said.join(', ');
  return (
    textOf(cause, depth - 1) ??
    (typeof code === 'string' && code !== '' ? code : undefined) ??
    (error instanceof Error ? error.name : undefined)
  );
}
