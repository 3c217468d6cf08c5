import { expect, it } from 'vitest';
import * as files from '../../../../sim/live/files.js';
import { ulidAt } from '../../../service/audit/world.js';
import { Streams } from './streams.js';

const DAY = '2026-05-20';
const at = (time: string): string => `${DAY}T${time}Z`;

// The events are from 07:05. `created` is the writer's time, and `recorded` the catalog's.
it.each([
  { about: 'staged for an earlier stream', created: '07:06:10', isReported: true },
  { about: 'of an adopted stream', created: '06:00:00' },
  { about: 'of a node whose clock is behind', created: '07:06:09' },
  { about: 'converted before their node died', created: '08:00:00', named: '07:06:00', isReported: true },
  { about: 'recovered with their metadata', created: '06:00:00', named: '07:06:00' },
  { about: 'restored after a delete past Sexton', created: '08:00:00', recorded: '06:00:00' },
  { about: 'with their own time', created: '08:00:00', ofQueryNode: { time_partition: 'time' } },
  { about: 'that one snapshot expects', created: '08:00:00', ofQueryNode: { 'created-at': at('06:00:00') } },
  { about: 'of a stream of unknown age', created: 'unknown' },
])('judges events $about', async (row) => {
  const { created, recorded = '08:00:00', named = '09:00:00', ofQueryNode, isReported } = row;
  const streams = new Streams();
  const stream = { ...streams.create('web', []), createTimeMs: Date.parse(at(recorded)) };
  const key = `web/date=${DAY}/hour=07/minute=05/pod.data.${ulidAt(Date.parse(at(named)))}.parquet`;
  const manifest = files.manifestKey('web/', DAY, 'pod', 'a');
  const dated = (snapshot: Buffer, fields = {}): Buffer =>
    Buffer.from(JSON.stringify({ ...JSON.parse(snapshot.toString()), 'created-at': at(created), ...fields }));
  streams.put(key, 100);
  streams.put(manifest, files.manifestJson([{ key, rows: 10, sizeBytes: 100 }]));
  streams.put(files.snapshotKey('web/'), dated(files.snapshotJson([]), ofQueryNode));
  streams.put(files.snapshotKey('web/', 'a'), dated(files.snapshotJson([{ manifest, events: 10 }])));

  const { findings, memo } = await streams.checkOne(stream);
  expect(findings).toMatchObject(
    isReported ? [{ kind: 'DATA_OLDER_THAN_STREAM', severity: 'NOTICE', files: [{ key }] }] : [],
  );
  expect((await streams.checkOne(stream, {}, memo)).findings).toEqual(findings);
});
