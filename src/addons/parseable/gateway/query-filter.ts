/**
 * Keeps queries from reading dead streams. Pure. The node gets the same request for a stream that cannot exist, so that it checks
 * the permission and words the answer itself. The answer then gets the name that the client has used.
 */
import { IMPOSSIBLE_NAME } from '../node-answers.js';
import { stringAt, type Step } from './json-strings.js';
import type { IsDead, StreamList } from './list-filter.js';
import { tablesOf } from './sql-tables.js';

/** The members that name the streams of a read. */
interface Members {
  readonly names?: readonly string[];
  readonly sql?: readonly string[];
}

/** Its members are among the tool's arguments. */
export interface ToolCall extends Members {
  readonly list?: StreamList;
}

/** A call that reads the streams which its body names. Except for tools, it has one such member, which is its first. */
export type QueryCall = Members | { readonly toolNamed: (name: string) => ToolCall };

export interface FilteredQuery {
  /** For the node. */
  readonly body: Buffer;
  /** A dead stream that the request names. */
  readonly deadName: string | undefined;
  /** Present if the answer lists streams. */
  readonly list: StreamList | undefined;
}

const TOOL_NAME: Step = { name: 'name', position: 0 };
const TOOL_ARGUMENTS: Step = { name: 'arguments', position: 1 };
/** The tools refuse `select *`. */
const MASKED_SQL = `select 1 from "${IMPOSSIBLE_NAME}"`;

export function filterQuery(call: QueryCall, asked: Buffer, isDead: IsDead): FilteredQuery {
  const isTool = 'toolNamed' in call;
  const read: ToolCall = isTool ? call.toolNamed(stringAt(asked, [TOOL_NAME])?.value ?? '') : call;
  const { names = [], sql = [], list } = read;
  let body = asked;
  let deadName: string | undefined;
  for (const name of [...names, ...sql]) {
    const text = stringAt(body, isTool ? [TOOL_ARGUMENTS, { name }] : [{ name, position: 0 }]);
    if (text === undefined) continue;
    const isSql = sql.includes(name);
    const dead = isSql ? tablesOf(text.value).find(isDead) : [text.value].find(isDead);
    if (dead === undefined) continue;
    // A piece of a string would keep the whole query on the heap until the answer.
    deadName ??= structuredClone(dead);
    const mask = Buffer.from(JSON.stringify(isSql ? MASKED_SQL : IMPOSSIBLE_NAME));
    body = Buffer.concat([body.subarray(0, text.start), mask, body.subarray(text.end)]);
  }
  return { body, deadName, list };
}

export function unmaskAnswer(deadName: string, answer: string): string {
  return answer.replaceAll(IMPOSSIBLE_NAME, () => deadName);
}
