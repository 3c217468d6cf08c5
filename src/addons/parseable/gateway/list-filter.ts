/** Removes dead streams from the lists of streams that Parseable's API, its console and its tools use. Pure. */
import { isObject, type JsonObject } from '../../../service/bucket-layout/json-pieces.js';
import { parseJson, parseObject } from '../node-answers.js';

export type IsDead = (name: string) => boolean;

/** Edits an answer. Undefined: it has no dead stream or another form, and must be passed on unchanged. */
export type StreamList = (answer: string, isDead: IsDead) => string | undefined;

/** The name of the stream that an item stands for, if any. */
type StreamOf = (item: JsonObject) => unknown;

/** `member`: of the answer, which holds the items. Absent: the answer itself. */
export function withoutItems(streamOf: StreamOf, member?: string): StreamList {
  return (answer, isDead) => {
    const parsed = parseJson(answer);
    const outer = isObject(parsed) ? parsed : {};
    const left = liveItems(member === undefined ? parsed : outer[member], streamOf, isDead);
    return left && JSON.stringify(member === undefined ? left : { ...outer, [member]: left });
  };
}

/** A tool's answer has its result twice: as a value, and as text. */
export function withoutToolItems(answer: string, isDead: IsDead): string | undefined {
  const outer = parseObject(answer);
  const content = outer?.['structuredContent'];
  const found = isObject(content) ? content['result'] : undefined;
  const result = isObject(found) ? liveChoice(found, isDead) : liveItems(found, nameOfItem, isDead);
  if (result === undefined) return undefined;
  const text = JSON.stringify(result);
  return JSON.stringify({ ...outer, content: [{ type: 'text', text }], structuredContent: { result } });
}

/** `choice`: the result of a tool that chooses streams for a question. Undefined: it has no dead stream. */
function liveChoice(choice: JsonObject, isDead: IsDead): JsonObject | undefined {
  const lists = Object.entries(choice).flatMap(([member, items]) => {
    const left = liveItems(items, nameOfItem, isDead);
    return left === undefined ? [] : [[member, left] as const];
  });
  if (lists.length === 0) return undefined;
  const live: Record<string, unknown> = { ...choice, ...Object.fromEntries(lists) };
  const removed = countOf(choice['datasets']) - countOf(live['datasets']);
  if (typeof live['activeDatasetCount'] === 'number') live['activeDatasetCount'] -= removed;
  if (countOf(live['datasets']) + countOf(live['candidates']) > 0) return live;
  const { confidence: _confidence, reason: _reason, ...rest } = live;
  return { ...rest, status: 'not_found' };
}

function nameOfItem(item: JsonObject): unknown {
  return item['name'];
}

function countOf(items: unknown): number {
  return Array.isArray(items) ? items.length : 0;
}

/** An item may also be just a name. Undefined: `items` is no list, or has no dead stream. */
function liveItems(items: unknown, streamOf: StreamOf, isDead: IsDead): unknown[] | undefined {
  if (!Array.isArray(items)) return undefined;
  const left = (items as unknown[]).filter((item) => {
    const name = isObject(item) ? streamOf(item) : item;
    return typeof name !== 'string' || !isDead(name);
  });
  return left.length === items.length ? undefined : left;
}
