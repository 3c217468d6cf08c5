import { expect, it } from 'vitest';
import * as files from '../../../../sim/live/files.js';
import { Streams } from './streams.js';

// The day is about two months old, and the check begins under a retention of 7 days.
it.each<[files.Policy, string[]]>([
  [7, ['RETENTION_STALLED']],
  [14, ['RETENTION_STALLED']],
  [365, []],
  ['off', []],
])('judges an old day by a retention that is set to %s during the check', async (policy, kinds) => {
  const streams = new Streams();
  const stream = streams.create('web', ['2026-04-01'], 7);
  const key = files.snapshotKey('web/');
  streams.bucket.around = (request, serve) => {
    const answer = serve();
    if (request === `get ${key}`) streams.put(key, files.snapshotJson([], policy));
    return answer;
  };

  const { findings } = await streams.checkOne(stream);
  expect(findings.map(({ kind }) => kind)).toEqual(kinds);
});
