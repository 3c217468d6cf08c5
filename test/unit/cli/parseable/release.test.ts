import { describe, expect, it, onTestFinished } from 'vitest';
import { FakeParseable } from '../../../support/parseable/fake-parseable.js';
import { USER } from '../../../support/parseable/parseable-model.js';
import { openSession } from '../../service/catalog/support/memory-catalog.js';
import { served } from './served.js';

const NODE = 'http://ingest-2:8000';
const LOGIN = { P_USERNAME: USER.username, P_PASSWORD: USER.password };
const row = (url: string, reachable = false) => ({
  domain_name: `${url}/`,
  node_type: 'ingestor',
  reachable,
});

async function deployment(rows: unknown[]) {
  const world = await served();
  const query = await FakeParseable.start('Distributed (Query)');
  onTestFinished(() => query.stop());
  query.clusterInfo = rows;
  const leave = (flags = '', env = LOGIN) =>
    world.sexton(`parseable release ingest-2:8000 --unregister-at ${query.url}${flags}`, env);
  return { ...world, query, leave, released: () => world.node.sessions.releasedNodeIds() };
}

it('says once, about all nodes that stage events, to disable their service', async () => {
  const { openFor, sexton } = await served();
  await openFor('http://a:1', 'INGEST');
  await openFor('http://b:1', 'INGEST');
  await openFor('http://q:1', 'QUERY');
  const { stderr } = await sexton('parseable release a:1 b:1 q:1');
  expect(stderr).toContain('each of http://a:1, http://b:1 keeps its staged events');
  expect(stderr.match(/disable its service/g)).toHaveLength(1);
});

it('warns when only query nodes are left', async () => {
  const { openFor, sexton } = await served();
  await openFor('http://a:1', 'INGEST');
  await openFor('http://b:1', 'INGEST');
  await openFor('http://q:1', 'QUERY');
  expect((await sexton('parseable release a:1')).stderr).not.toContain('is released now');
  expect((await sexton('parseable release b:1')).stderr).toContain('release the query nodes too');
  expect((await sexton('parseable release q:1')).stderr).toContain('every node is released now');
});

describe('parseable release --unregister-at', () => {
  it('releases the node, removes each of its rows, and may be repeated', async () => {
    const { query, openFor, leave, released } = await deployment([
      row(NODE),
      row('http://other:1'),
      row(NODE),
    ]);
    await openFor(NODE, 'INGEST');
    expect(await leave()).toMatchObject({
      status: 0,
      stdout: `released ${NODE}, and removed it from Parseable's list\n`,
    });
    expect([released(), query.clusterInfo]).toEqual([[NODE], [row('http://other:1')]]);
    const again = await leave(' -o json');
    expect([again.status, JSON.parse(again.stdout)]).toEqual([
      0,
      { nodeId: NODE, released: [], unregistered: false },
    ]);
    expect(again.stderr).toContain('It lists these stopped nodes: http://other:1/');
  });

  it('changes nothing for a node that runs, or with a wrong login', async () => {
    const { query, openFor, leave, released } = await deployment([row(NODE, true)]);
    await openFor(NODE, 'INGEST');
    expect(await leave()).toMatchObject({
      status: 4,
      stderr: expect.stringContaining('stop the node first'),
    });
    expect(await leave(' --wait', { ...LOGIN, P_PASSWORD: 'wrong' })).toMatchObject({
      status: 4,
      stderr: expect.stringMatching(/is not released: .* refuses the login.*\nNext: sexton session list/),
    });
    expect([released(), query.deletes]).toEqual([[], []]);
  });

  it('leaves a node in the list until the helper has discovered it', async () => {
    const { query, node, leave } = await deployment([row(NODE)]);
    expect((await leave()).status).toBe(4);
    expect(query.clusterInfo).toEqual([row(NODE)]);
    const calls = query.calls().length;
    const waiting = leave(' --wait');
    await expect.poll(() => query.calls().length).toBeGreaterThanOrEqual(calls + 3);
    node.apply(openSession(NODE, { coversEarlier: true, nodeKind: 'INGEST' }));
    expect([(await waiting).status, query.clusterInfo]).toEqual([0, []]);
  });
});
