/** Events for a deleted stream, over real connections. The simulator has the races, the rounds and the lost connections. */
import type { OutgoingHttpHeaders } from 'node:http';
import { describe, expect, it, vi } from 'vitest';
import { noteViolations } from '../../../../../src/service/catalog/names.js';
import { SextonError, type DeleteStreamInput } from '../../../../../src/client/index.js';
import { senderOf } from '../../../../../src/addons/parseable/gateway/sender.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { purgeOf, streamOf } from '../../../../support/parseable/fixtures.js';
import { EDITOR, WRITER } from '../../../../support/parseable/parseable-model.js';
import { NODE_ID } from './assemble.js';
import { answerOf, call, fakeNode, gateway, until, untilReady, useGatewayWorld } from './world.js';

useGatewayWorld();

const DELETED = { state: 'DELETED', purgeAfterMs: Date.UTC(2099, 0, 1), tombstoneRevision: 90 } as const;
const basic = (login: string): string => `Basic ${Buffer.from(login).toString('base64')}`;

async function deployment() {
  const node = await fakeNode();
  const world = await gateway({ node: node.url }, (catalog) => {
    catalog.change('DELETED', { name: 'dead', ...DELETED });
  });
  await untilReady(world);
  const post = (name = 'dead', login: OutgoingHttpHeaders = { authorization: WRITER }) =>
    call(world.port, 'POST', '/api/v1/ingest', { headers: { ...login, 'x-p-stream': name }, body: '{}' });
  const reported = () => world.sessions.holders.get(NODE_ID)!.problems().refusedEvents;
  return { node, world, post, reported };
}

it('records the first events for a DELETED stream, and none of a stranger or a live stream', async () => {
  const { node, world, post } = await deployment();
  expect([(await post('dead', {})).status, (await post('web')).status]).toEqual([401, 200]);
  expect(world.catalog.lateEvents).toEqual([]);
  expect([(await post()).status, (await post()).status]).toEqual([200, 200]);
  expect(world.catalog.lateEvents[0]).toMatchObject({
    name: 'dead',
    tombstoneRevision: 90,
    sender: expect.stringMatching(/^user \w+ at 127.0.0.1$/),
  });
  expect(node.events.map(({ stream }) => stream)).toEqual(['web', 'dead', 'dead']);
});

it.each(['PURGE_STARTED', 'DEADLINE_EXCEEDED', 'UNIMPLEMENTED'] as const)(
  'lets the client keep its events while their record fails with %s',
  async (reason) => {
    const { node, world, post } = await deployment();
    const { recordLateEvents } = world.catalog;
    world.catalog.recordLateEvents = () => Promise.reject(new SextonError(reason, 'refused'));
    expect(await post()).toMatchObject({ status: 503, headers: { 'retry-after': '5' } });
    expect(node.events).toEqual([]);
    world.catalog.recordLateEvents = recordLateEvents;
    expect((await post()).status).toBe(200);
  },
);

it('reports a delete only after the writes that were in flight, and then names their stream', async () => {
  const { world, reported } = await deployment();
  const { catalog, link, sessions } = world;
  const web = { tenant: '', name: 'web' };
  catalog.recordLateEvents = () => Promise.reject(new SextonError('NO_LEADER', 'refused'));
  const write = link.begin([web])!;
  const tombstoneRevision = link.states.revision + 1;
  catalog.change('DELETED', {
    name: 'web',
    ...DELETED,
    tombstoneRevision,
    deleteTimeMs: Date.now() - 60_000,
  });
  await until(() => link.states.get(web) !== undefined);
  expect(sessions.drained(NODE_ID)).toBeLessThan(tombstoneRevision);
  link.lateEvents.accepted(web, { sender: () => 'a client', beganMs: systemClock.monotonicMs() });
  link.end(write, 'answered');
  expect(sessions.drained(NODE_ID)).toBeGreaterThanOrEqual(tombstoneRevision);
  expect(reported()).toHaveLength(1);
});

it('notes the events that wait for a purge, but not those of a stranger', async () => {
  const { world, post } = await deployment();
  const note = vi.spyOn(world.link.refusedEvents, 'note');
  world.catalog.drain('dying');
  await until(() => world.link.states.get({ tenant: '', name: 'dying' }) !== undefined);
  expect([(await post('dying', {})).status, (await post('dying')).status]).toEqual([401, 503]);
  expect(note.mock.calls).toEqual([[{ tenant: '', name: 'dying' }, expect.any(Number)]]);
});

it('records an event that has followed a delete of which it had not heard', async () => {
  const { world, post } = await deployment();
  const { catalog } = world;
  const deleteTimeMs = Date.now() - 60_000;
  await post('web');
  catalog.change('DELETED', { name: 'web', ...DELETED, tombstoneRevision: 91, deleteTimeMs });
  await until(() => catalog.lateEvents.length > 0);
  expect(catalog.lateEvents).toMatchObject([{ name: 'web', tombstoneRevision: 91 }]);
});

it('forwards nothing, and lists again, when a record shows a discard that the watch has missed', async () => {
  const { node, world, post } = await deployment();
  const { catalog, link } = world;
  catalog.streams.set('/dead', {
    ...catalog.streams.get('/dead')!,
    purge: purgeOf({ discardNewWrites: true }),
  });
  expect([(await post()).status, node.events]).toEqual([503, []]);
  catalog.progress();
  await until(() => link.states.get({ tenant: '', name: 'dead' })?.discardsNewWrites === true);
  expect((await post()).status).toBe(410);
});

it.each([true, false])('notes who deletes, and says whether the stream is in use: %s', async (isInUse) => {
  const { world, post } = await deployment();
  if (isInUse) await post('web');
  const orders: DeleteStreamInput[] = [];
  world.calls.getStream = () => answerOf(streamOf({ name: 'web', state: 'ACTIVE' }));
  world.calls.deleteStream = (input) => {
    orders.push(input);
    return Promise.resolve(streamOf({ name: 'web', ...DELETED, revision: 1 }));
  };
  const { body } = await call(world.port, 'DELETE', '/api/v1/logstream/web', {
    headers: { authorization: EDITOR },
  });
  expect(orders).toMatchObject([{ note: expect.stringMatching(/^user \w+ at 127.0.0.1$/) }]);
  expect(/in use: user .*stream undelete web .*purge now web .*--discard-new-writes/s.test(body)).toBe(
    isInUse,
  );
});

describe('the sender', () => {
  const authorization = basic('ann:secret');
  it.each([
    [{ authorization }, 'user ann'],
    [{ authorization, cookie: 'session=1' }, 'user ann'],
    [{ authorization, 'x-api-key': 'key' }, 'an API key'],
    [{ authorization: 'Bearer key' }, 'an API key'],
    [{ authorization, 'x-amz-firehose-common-attributes': '{}' }, 'a Firehose client'],
    [{ cookie: 'session=1; username=boss' }, 'a console session'],
    [{ authorization: `${basic('boss:x')}!`, cookie: 'session=1' }, 'an unknown login'],
    [{ authorization, 'x-forwarded-for': '::ffff:10.0.0.1' }, 'user ann at 10.0.0.1'],
    [
      { authorization, 'x-forwarded-for': '9.9.9.9, 10.0.0.7, ::1' },
      'user ann at ::1, forwarded for 10.0.0.7',
    ],
    [{ authorization, 'x-forwarded-for': '<b>, 10.0.0.1' }, 'user ann at 10.0.0.1'],
  ])('of %j is %s', (headers, sender) => {
    expect(senderOf(headers)).toBe(sender);
  });

  it.each(['\u0007\n\u202e', '語'.repeat(99), `a${'😀'.repeat(99)}`])(
    'fits into the catalog with the name %j',
    (name) => {
      const address = 'ffff:ffff:ffff:ffff:ffff:ffff:255.255.255.255';
      const sender = senderOf({
        authorization: basic(`${name}:x`),
        'x-forwarded-for': `${address}, ${address}`,
      });
      expect(noteViolations('sender', sender)).toEqual([]);
    },
  );
});
