/** Schemas that Parseable cannot parse or merge. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { StreamRecord } from '../../../../../src/service/catalog/types.js';
import { alarmKinds, ScanWorld } from '../scan/world.js';
import { manifestKey } from '../../../../sim/live/files.js';
import { Streams } from './streams.js';

const field = (name: string, type: unknown): object => ({
  name,
  data_type: type,
  nullable: true,
  metadata: {},
});
const list = (type: unknown, name = 'item'): object => ({ List: field(name, type) });
const struct = (name: string, type: unknown): object => ({ Struct: [field(name, type)] });
const time = (unit: string): object => ({ Timestamp: [unit, null] });

/** Each node has one of the types for `level`, and a column of its own. */
function withTypes(streams: Streams, types: readonly unknown[]): StreamRecord {
  for (const [at, type] of types.entries()) {
    const fields = [field(`own${at}`, 'Boolean'), field('level', type)];
    streams.put(`web/.stream/.ingestor.${at}.schema`, Buffer.from(JSON.stringify({ fields, metadata: {} })));
  }
  return streams.create('web', ['2026-05-31']);
}

it.each([
  [['Utf8', 'Utf8', 'Null'], undefined],
  [[time('Millisecond'), time('Millisecond')], undefined],
  [['Null', list('Null'), list('Utf8', 'element')], undefined],
  [[struct('a', 'Utf8'), struct('b', 'Float64')], undefined],
  [['Null', 'Float64', 'Utf8'], '"level" is Utf8, but Float64 in web/.stream/.ingestor.1.schema'],
  [['Float64', 'Int64'], 'is Int64, but Float64'],
  [[time('Millisecond'), time('Second')], 'Second'],
  [['Utf8', list('Utf8')], 'is List, but Utf8'],
  [[list(struct('a', 'Utf8')), list(struct('a', 'Boolean'))], '"level"[]."a" is Boolean'],
])('the types %j have the conflict: %s', async (types, text) => {
  const streams = new Streams();
  const { findings, complete, damageIds } = await streams.checkOne(withTypes(streams, types));
  const note: unknown = expect.stringContaining(text ?? '');
  expect(findings).toMatchObject(
    text === undefined ? [] : [{ kind: 'CONFLICTING_SCHEMAS', files: [{ note }] }],
  );
  expect([complete, damageIds]).toEqual([true, []]);
});

it('a schema that is cut short does not hide the conflict of two others', async () => {
  const streams = new Streams();
  streams.put('web/.stream/.schema', Buffer.from('{"fields":[{"name":"level","data_type":'));
  const { findings } = await streams.checkOne(withTypes(streams, ['Utf8', 'Float64']));
  expect(findings.map(({ kind }) => kind)).toEqual(['CONFLICTING_SCHEMAS', 'CORRUPT_METADATA']);
});

it('a conflict counts while the stream is deleted, and while its purge waits for the nodes', async () => {
  const streams = new Streams();
  const { incarnation } = withTypes(streams, ['Utf8', 'Float64']);
  const damaged = { summary: { damagedStreams: 1 } };
  streams.world.remove('web');
  expect((await streams.check()).at(-1)).toMatchObject(damaged);
  streams.world.node.apply({ kind: 'beginDrain', incarnation });
  expect((await streams.check()).at(-1)).toMatchObject(damaged);
});

it.each([
  ['.schema', ''],
  ['.schema', '{"fie'],
  ['.schema', '{"fields":[{"name":"level","data_type":'],
  ['.stream.json', '{"vers'],
])('%s with the content %j counts in a deleted and in a draining stream', async (name, content) => {
  const streams = new Streams();
  const { incarnation } = streams.create('web', ['2026-05-31']);
  streams.put(`web/.stream/${name}`, Buffer.from(content));
  const damaged = { summary: { damagedStreams: 1 } };
  streams.world.remove('web');
  expect((await streams.check()).at(-1)).toMatchObject(damaged);
  streams.world.node.apply({ kind: 'beginDrain', incarnation });
  expect((await streams.check()).at(-1)).toMatchObject(damaged);
});

it('corrupt manifests of a deleted stream do not count, and do not hide its empty schema', async () => {
  const streams = new Streams();
  const days = Array.from({ length: 28 }, (_, at) => `2026-05-${String(at + 1).padStart(2, '0')}`);
  streams.create('web', days);
  for (const day of days) streams.put(manifestKey('web/', day, 'pod', 'a'), Buffer.from('{'));
  streams.world.remove('web');
  expect((await streams.check()).at(-1)).toMatchObject({ summary: { damagedStreams: 0 } });
  streams.put('web/.stream/.schema', 0);
  expect((await streams.check()).at(-1)).toMatchObject({ summary: { damagedStreams: 1 } });
});

it('the scan raises its alarm for a conflict in a draining stream, until the types agree', async () => {
  const world = new ScanWorld();
  const web = world.createParseable('web', false);
  const store = (node: string, type: string): void => {
    world.bucket.put(
      `web/.stream/.ingestor.${node}.schema`,
      JSON.stringify({ fields: [field('level', type)] }),
    );
  };
  store('a', 'Utf8');
  store('b', 'Float64');
  world.delete(web);
  world.apply({ kind: 'beginDrain', incarnation: web.incarnation });
  const leader = world.elect();
  await world.scan(leader);
  expect(alarmKinds(leader)).toEqual(['STREAMS_DAMAGED']);
  store('b', 'Utf8');
  await world.scan(leader);
  expect(alarmKinds(leader)).toEqual([]);
  leader.stop();
});

it.skipIf(spawnSync('jq', ['--version']).status !== 0)(
  'the command in the remedy ends every conflict, and keeps each original',
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'sexton-schemas-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const schema = (type: unknown, nested: unknown = list(type)): string =>
      `${JSON.stringify({ fields: [field('ok', 'Boolean'), field('it\'s "$5" `ü`', type), field('tags', nested)] })}\n`;
    const files = Object.entries({ '.schema': schema('Utf8'), '.ingestor.a.schema': schema('Float64') });
    const streams = new Streams();
    const web = streams.create('web', ['2026-05-31']);
    for (const [name, text] of files) {
      streams.put(`web/.stream/${name}`, Buffer.from(text));
      writeFileSync(join(directory, name), text);
    }
    const { findings } = await streams.checkOne(web);
    execFileSync('sh', ['-c', findings[0]?.remedy.split('`')[1] ?? ''], { cwd: directory });
    for (const [name, text] of files) {
      expect(readFileSync(join(directory, name), 'utf8')).toBe(text);
      expect(readFileSync(join(directory, 'new', name), 'utf8')).toBe(schema('Utf8', 'Utf8'));
    }
  },
);

it.each([
  ['.schema', ''],
  ['.schema', '{"fie'],
  ['.stream.json', '{"vers'],
])('a young %s with the content %j says how to get the remedy', async (name, content) => {
  const streams = new Streams();
  const web = streams.create('web', ['2026-05-31']);
  streams.bucket.put(`web/.stream/${name}`, Buffer.from(content));
  const { incompleteReasons } = await streams.checkOne(web);
  expect(incompleteReasons).toEqual([
    expect.stringContaining('from starting. To judge it now, add --settle-time 0s'),
  ]);
});
