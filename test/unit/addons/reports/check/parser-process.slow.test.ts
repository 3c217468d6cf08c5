/** The real child process that parses snapshots and manifests. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { joinParts } from '../../../../../src/addons/reports/check/parse-file.js';
import { PARSER_LIMITS, ParserProcess } from '../../../../../src/addons/reports/check/parser-process.js';
import { dataKey, manifestJson } from '../../../../sim/live/files.js';
import { VirtualClock } from '../../../../support/clocks.js';

const REQUEST = {
  kind: 'manifest',
  stream: { tenant: '', name: 'web', prefix: 'web/' },
  decodedBytesMax: 2 ** 30,
  resultBytesMax: 2 ** 30,
} as const;
/** Several pieces on the way in, and several parts on the way out. */
const ROWS = Array.from({ length: 3_500 }, (_, rows) => rows);
const MANIFEST = manifestJson(
  ROWS.map((rows) => ({ key: dataKey('web/', '2026-05-30', `f${rows}`), rows, sizeBytes: 1 })),
);

function started(limits = PARSER_LIMITS) {
  const clock = new VirtualClock();
  const parser = new ParserProcess(clock, limits);
  onTestFinished(() => parser.stop());
  const parse = (bytes: Uint8Array, signal = new AbortController().signal) =>
    parser.parse(REQUEST, bytes, signal);
  return { clock, parser, parse };
}

it('fails only the file during which it is killed, and ends when it is idle', async () => {
  const { clock, parser, parse } = started();
  const [killed, next] = [parse(MANIFEST), parse(MANIFEST)];
  await nextTurn();
  process.kill(parser.pid!, 'SIGKILL');
  await expect(killed).rejects.toThrow('the parser process ended with SIGKILL');
  const answer = await next;
  const files = await joinParts<'manifest'>(answer.kind === 'parsed' ? answer.parts : [], nextTurn);
  expect(files.map(({ rows }) => rows)).toEqual(ROWS);
  await clock.advance(PARSER_LIMITS.idleMs);
  expect(parser.pid).toBeUndefined();
});

it('is ended by its limit of time, and by the signal', async () => {
  const { clock, parser, parse } = started({ ...PARSER_LIMITS, fileMsMax: 1_000 });
  const slow = parse(MANIFEST);
  await clock.advance(1_000);
  expect(await slow).toEqual({
    kind: 'unreadable',
    fault: 'oversized',
    message: 'takes more than 1 s to read',
  });
  const ending = new AbortController();
  const abandoned = parse(MANIFEST, ending.signal);
  await nextTurn();
  ending.abort(new Error('deposed'));
  await expect(abandoned).rejects.toThrow('deposed');
  expect(parser.pid).toBeUndefined();
});

it('calls a file oversized that exhausts its memory', async () => {
  const { parse } = started({ ...PARSER_LIMITS, heapMibMax: 24 });
  const greedy = Buffer.from(`{"files":[{"columns":[${'{},'.repeat(2_000_000)}{}]}]}`);
  expect(await parse(greedy)).toMatchObject({
    fault: 'oversized',
    message: 'needs more than 24 MiB of memory to read',
  });
});
