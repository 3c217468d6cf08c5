/** What all checks of a node share, and what a failure of the parser ends. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { BUDGET_LIMITS, CheckBudget } from '../../../../../src/addons/reports/check/budget.js';
import { check } from '../../../../../src/addons/reports/check/check.js';
import type { CheckItem } from '../../../../../src/addons/reports/check/findings.js';
import {
  IN_PROCESS_PARSER,
  type MetadataParser,
} from '../../../../../src/addons/reports/check/parse-file.js';
import { ObjectStoreError } from '../../../../../src/service/objectstore/object-store.js';
import { AssertionError } from '../../../../../src/shared/assert.js';
import * as files from '../../../../sim/live/files.js';
import { signal, Streams } from './streams.js';

const DAY = '2026-05-30';
const NAMES = ['a', 'b', 'c', 'd'];

function fourStreams(): Streams {
  const streams = new Streams();
  for (const name of NAMES) streams.create(name, [DAY]);
  return streams;
}

const resultsOf = (items: readonly CheckItem[]) =>
  items.flatMap((item) => (item.kind === 'stream' ? [item.result] : []));
const SOUND = NAMES.map((name) => ({ name, complete: true, findings: [] }));

describe('the budget', () => {
  it('limits the stored bytes that two checks hold together', async () => {
    const streams = fourStreams();
    let held = 0;
    let heldMax = 0;
    const parse: MetadataParser['parse'] = async (request, bytes, signal) => {
      heldMax = Math.max(heldMax, ++held);
      await nextTurn();
      held--;
      return IN_PROCESS_PARSER.parse(request, bytes, signal);
    };
    // Each file reserves 1 MiB more than it has.
    streams.budget = new CheckBudget({ parse }, { ...BUDGET_LIMITS, storedBytesMax: 2.5 * 2 ** 20 });
    for (const items of await Promise.all([streams.check(), streams.check()]))
      expect(resultsOf(items)).toMatchObject(SOUND);
    expect(heldMax).toBe(2);
  });

  it.each([{ smallFilesMax: 1 }, { smallResultBytesMax: 10 }])(
    'makes a stream beyond %o wait for the large place',
    async (limits) => {
      const streams = fourStreams();
      streams.budget = new CheckBudget(IN_PROCESS_PARSER, { ...BUDGET_LIMITS, ...limits });
      const giveBack = await streams.budget.largePlace.take(1, signal);
      const checking = streams.check();
      for (let turns = 0; turns < 200; turns++) await nextTurn();
      expect(streams.requests.filter((request) => request.endsWith('manifest.json'))).toEqual([]);
      giveBack();
      expect(resultsOf(await checking)).toMatchObject(SOUND);
    },
  );

  it('calls a file oversized whose content does not fit into the large place', async () => {
    const streams = fourStreams();
    streams.budget = new CheckBudget(IN_PROCESS_PARSER, {
      ...BUDGET_LIMITS,
      smallResultBytesMax: 10,
      largeResultBytesMax: 20,
    });
    expect(resultsOf(await streams.check())[0]).toMatchObject({
      failure: undefined,
      findings: [{ kind: 'OVERSIZED_METADATA' }],
    });
  });

  it('is not held by a caller who stops reading', async () => {
    const streams = fourStreams();
    streams.budget = new CheckBudget(IN_PROCESS_PARSER, { ...BUDGET_LIMITS, smallFilesMax: 1 });
    for (let day = 10; day < 25; day++) streams.put(files.dataKey('a/', `2026-06-${day}`, 'hidden'), 1);
    const request = { streams: [], mayRead: () => true, listFiles: true, settleMs: undefined };
    const stalled = check(streams.deps, request, signal);
    await stalled.next();
    expect((await stalled.next()).value?.kind).toBe('files');
    expect(resultsOf(await streams.check())).toHaveLength(4);
    await stalled.return();
  });

  it('reads a file that has grown since its listing', async () => {
    const streams = fourStreams();
    let refusals = 1;
    streams.bucket.around = (request, serve) => {
      if (request.endsWith('manifest.json') && refusals-- > 0)
        throw new ObjectStoreError('INVALID', 'EntityTooLarge', 'too large');
      return serve();
    };
    expect(resultsOf(await streams.check())).toMatchObject(SOUND);
  });
});

it('a bug fails the check of one stream', async () => {
  const streams = fourStreams();
  streams.budget = new CheckBudget({
    parse: (request, bytes) =>
      request.stream.name === 'b'
        ? Promise.reject(new AssertionError('a bug'))
        : IN_PROCESS_PARSER.parse(request, bytes, signal),
  });
  const failed = { name: 'b', complete: false, failure: 'the check failed: a bug' };
  expect(resultsOf(await streams.check())).toMatchObject([SOUND[0], failed, SOUND[2], SOUND[3]]);
});
