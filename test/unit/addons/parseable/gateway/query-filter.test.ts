import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { stringAt } from '../../../../../src/addons/parseable/gateway/json-strings.js';
import { withoutToolItems } from '../../../../../src/addons/parseable/gateway/list-filter.js';
import { filterQuery } from '../../../../../src/addons/parseable/gateway/query-filter.js';
import { IMPOSSIBLE_NAME } from '../../../../../src/addons/parseable/node-answers.js';
import { cases } from '../../../../support/suite/random-cases.js';

const isDead = (name: string): boolean => name === 'web';

describe('stringAt', () => {
  const path = [{ name: 'a', position: 1 }, { name: 'b' }];

  it('finds what JSON.parse finds', async () => {
    const { value } = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 4 },
        fc.constantFrom('a', 'b', '\\', '"b":"', '],{é', 1, null),
        fc.array(tie('value'), { maxLength: 3 }),
        fc.dictionary(fc.constantFrom('a', 'b', '1', '"'), tie('value')),
      ),
    }));
    await fc.assert(
      fc.property(value, fc.nat(1), (body, indent) => {
        const outer: unknown = Array.isArray(body) ? body[1] : (body as { a?: unknown } | null)?.a;
        const inner = (outer as { b?: unknown } | null | undefined)?.b;
        const found = stringAt(Buffer.from(JSON.stringify(body, undefined, indent)), path);
        expect(found?.value).toBe(typeof inner === 'string' ? inner : undefined);
      }),
      { numRuns: cases(2_000) },
    );
  });

  it('reads escapes, and takes the last of two members', () => {
    expect(stringAt(Buffer.from('{"a":{"b":"x","\\u0062":"\\u0079"}}'), path)?.value).toBe('y');
  });
});

it('replaces only the name, in a body of any depth', () => {
  const bodyOf = (name: string): string =>
    `{"more":${'['.repeat(100_000)}"web"${']'.repeat(100_000)}, "stream": "${name}", "n": 1e20}`;
  const { body, deadName } = filterQuery({ names: ['stream'] }, Buffer.from(bodyOf('web')), isDead);
  expect([body.toString() === bodyOf(IMPOSSIBLE_NAME), deadName]).toEqual([true, 'web']);
});

describe('the result of a tool that chooses streams', () => {
  const answerOf = (result: object): string =>
    JSON.stringify({
      content: [{ type: 'text', text: JSON.stringify(result) }],
      structuredContent: { result },
    });
  const active = (...names: string[]): object => ({
    status: 'resolved',
    activeDatasetCount: names.length,
    datasets: names.map((name) => ({ name, eventsInRange: 1 })),
    selectedDatasets: names,
  });
  const ambiguous = (...names: string[]): object => ({
    status: 'ambiguous',
    datasets: [],
    candidates: names.map((name) => ({ name, dataset: { name } })),
  });

  it.each([
    [active('api', 'web'), active('api')],
    [ambiguous('web', 'api'), ambiguous('api')],
    [
      { ...active('web'), confidence: 1, reason: 'exact' },
      { ...active(), status: 'not_found' },
    ],
  ])('loses the dead stream in %j', (result, live) => {
    expect(withoutToolItems(answerOf(result), isDead)).toBe(answerOf(live));
  });

  it('stays as it is without a dead stream', () => {
    expect(withoutToolItems(answerOf(active('api')), isDead)).toBeUndefined();
  });
});
