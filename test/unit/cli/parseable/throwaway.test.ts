/** What the commands do with throwaway streams, against real handlers and a bucket in memory. */
import { expect, it } from 'vitest';
import { NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import { served } from './served.js';

async function deployment() {
  const world = await served();
  const { node, bucket } = world;
  node.apply({ kind: 'raiseFeatureLevel', level: NEWEST_LEVEL, programVersion: 'test' });
  bucket.put('.parseable/.parseable.json', '{"deployment_id":"D","server_mode":"All"}');
  const create = (name: string) => bucket.put(`${name}/.stream/.stream.json`, '{}');
  return { ...world, create };
}

it('policy set protects the streams that exist, and the other commands know the later ones', async () => {
  const { sexton, create } = await deployment();
  create('test-old');
  expect((await sexton('policy set --throwaway-prefix test-')).stderr).toMatch(
    /no undo.*\n1 existing stream stays protected.*test-old\n/,
  );
  create('test-new');
  await sexton('adopt --all --yes');
  expect((await sexton('stream list')).stdout).not.toContain('test-new');
  expect((await sexton('audit')).stdout).not.toContain('test-new');
  expect((await sexton('check test-new')).stderr).toContain('is a throwaway name');
  expect((await sexton('doctor')).stdout).toMatch(/^OK .*throwaway.*test-$/m);
  expect((await sexton('policy set --min-grace-period 1h')).stdout).toMatch(/^throwaway prefixes +test-$/m);
  expect((await sexton('policy set --throwaway-prefix off')).stdout).toMatch(/^throwaway prefixes +none$/m);
});

it('policy set refuses a prefix that matches a foreign folder', async () => {
  const { sexton, bucket } = await deployment();
  bucket.put('test-photos/cat.jpg', 'x');
  expect((await sexton('policy set --throwaway-prefix test-')).stderr).toContain(
    "matches the folder 'test-photos/'",
  );
  expect((await sexton('policy get')).stdout).toContain("none; 'sexton policy set' sets one");
});

it('stream hold adopts a throwaway stream, but no other', async () => {
  const { sexton, create } = await deployment();
  await sexton('policy set --throwaway-prefix test-');
  for (const name of ['test-a', 'web']) create(name);
  expect(await sexton('stream hold test-a --reason=case --validate-only')).toMatchObject({ status: 0 });
  expect((await sexton('stream list')).stdout).not.toContain('test-a');
  expect(await sexton('stream hold test-a --reason=case')).toMatchObject({ status: 0 });
  expect((await sexton('stream delete test-a')).stderr).toContain('STREAM_HELD');
  for (const name of ['web', 'test-missing'])
    expect((await sexton(`stream hold ${name} --reason=case`)).stderr).toContain('STREAM_NOT_FOUND');
});
