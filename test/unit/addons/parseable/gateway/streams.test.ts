/** Deletes and creates through the gateway: the calls to the catalog and to Parseable, and the answer to the client. */
import { describe, expect, it } from 'vitest';
import { SextonError, type AdoptAnswer, type DeleteStreamInput } from '../../../../../src/client/index.js';
import { streamOf } from '../../../../support/parseable/fixtures.js';
import type { FakeParseable } from '../../../../support/parseable/fake-parseable.js';
import { EDITOR, WRITER } from '../../../../support/parseable/parseable-model.js';
import {
  answerOf,
  call,
  fakeNode,
  gateway,
  notFound,
  reasonOf,
  untilReady,
  useGatewayWorld,
  type World,
} from './world.js';

useGatewayWorld();

const PROBE = 'DELETE /api/v1/logstream/sexton.permission.probe';
const TENANT_PROBE = 'GET /api/v1/about';
const ACTIVE = streamOf({ name: 'web', incarnation: 7, revision: 100 });
const DELETED = streamOf({ ...ACTIVE, state: 'DELETED', purgeAfterMs: 2_000_000_000_000 });

async function world(
  settings: Parameters<typeof gateway>[0] = {},
): Promise<{ node: FakeParseable; world: World }> {
  const node = await fakeNode();
  const made = await gateway({ node: node.url, ...settings });
  await untilReady(made);
  return { node, world: made };
}

const change = (at: World, method: 'DELETE' | 'PUT', headers: Record<string, string> = {}) =>
  call(at.port, method, '/api/v1/logstream/web', { headers: { authorization: EDITOR, ...headers } });

const GRACE = { kind: 'GRACE_PERIOD', endTimeMs: DELETED.purgeAfterMs };
const waitingFor =
  (...waitsFor: object[]) =>
  () =>
    Promise.resolve({ purges: [{ stream: { ...DELETED, purge: { waitsFor } } }] });

const adopted = (): Promise<AdoptAnswer> =>
  Promise.resolve({
    stream: ACTIVE,
    executed: true,
    throwaway: false,
    objectCount: 3,
    byteCount: 9,
    newestWriteTimeMs: undefined,
  });

const refuses = (reason: ConstructorParameters<typeof SextonError>[0]) => () =>
  Promise.reject(new SextonError(reason, 'as ordered'));

describe('DELETE /api/v1/logstream/NAME', () => {
  it('is executed by the catalog, with the grace period, and answered like Parseable', async () => {
    const { node, world: at } = await world();
    node.create('web');
    const asked: DeleteStreamInput[] = [];
    Object.assign(at.calls, {
      getStream: () => answerOf(ACTIVE),
      deleteStream: (input: DeleteStreamInput) => {
        asked.push(input);
        return Promise.resolve(DELETED);
      },
      listPurgesPage: waitingFor(GRACE),
    });
    expect(await change(at, 'DELETE')).toMatchObject({
      status: 200,
      body: expect.stringMatching(
        /^log stream web deleted\n.*SQL can read.*sexton purge now web\n.*pstats.*\n$/,
      ),
    });
    expect(asked).toEqual([
      { tenant: '', name: 'web', incarnation: 7, note: 'user admin at 127.0.0.1', gracePeriodMs: 3_600_000 },
    ]);
    expect(node.calls()).toEqual([TENANT_PROBE, PROBE]);
    expect(node.streams.has('web')).toBe(true);
  });

  it.each([
    ['all purges are paused', waitingFor({ kind: 'CLUSTER_PAUSE', needsDecision: true }, GRACE)],
    ['the purge is blocked', waitingFor({ kind: 'BLOCK', message: 'secret' }, GRACE)],
    ['the leader does not answer', () => Promise.reject(new SextonError('NO_LEADER', 'as ordered'))],
  ])('names no deadline if %s', async (_, listPurgesPage) => {
    const { world: at } = await world();
    Object.assign(at.calls, { getStream: () => answerOf(DELETED), listPurgesPage });
    const { status, body } = await change(at, 'DELETE');
    expect([status, body]).toEqual([200, expect.stringContaining('sexton purge list web')]);
    expect(body).not.toMatch(/due at|sexton purge now|secret/);
  });

  it('does nothing for a caller without the permission to delete', async () => {
    const { node, world: at } = await world();
    expect(await change(at, 'DELETE', { authorization: WRITER })).toMatchObject({
      status: 403,
      body: 'You do not have permission',
    });
    const anonymous = await call(at.port, 'DELETE', '/api/v1/logstream/web');
    expect(anonymous.status).toBe(401);
    node.handler = (_request, response) => {
      response.writeHead(200).end('anything');
      return true;
    };
    const odd = await change(at, 'DELETE');
    expect([odd.status, reasonOf(odd)]).toEqual([502, 'NODE_ANSWER_UNUSABLE']);
  });

  it.each([
    '',
    'default backend - 404',
    'Cannot DELETE /api/v1/logstream/sexton.permission.probe: stream not found',
  ])('does not take the 404 of another server for a permission: %j', async (body) => {
    const { node, world: at } = await world();
    node.handler = (request, response) => {
      if (request.method === 'GET') return false; // The endpoints disappear between two requests.
      response.writeHead(404).end(body);
      return true;
    };
    for (const method of ['DELETE', 'PUT'] as const) {
      const answer = await change(at, method);
      expect([answer.status, reasonOf(answer)]).toEqual([502, 'NODE_ANSWER_UNUSABLE']);
    }
  });

  it('refuses a request without a tenant if Parseable has tenants, and the reverse', async () => {
    const { node, world: at } = await world({ trustsTenantHeader: true });
    for (const method of ['DELETE', 'PUT'] as const) {
      for (const hasTenants of [true, false]) {
        node.tenant = hasTenants ? 'acme' : undefined;
        const answer = await change(at, method, hasTenants ? {} : { 'x-p-tenant': 'acme' });
        expect([answer.status, reasonOf(answer)]).toEqual([400, 'TENANT_UNPROVED']);
      }
    }
  });

  it('orders no delete of a held stream', async () => {
    const { world: at } = await world();
    const hold = { reason: 'a secret', heldBy: 'alice', holdTimeMs: 1 };
    Object.assign(at.calls, { getStream: () => answerOf({ ...ACTIVE, hold }) });
    const answer = await change(at, 'DELETE');
    expect([answer.status, reasonOf(answer)]).toEqual([409, 'STREAM_HELD']);
    expect(answer.body).not.toContain('secret');
    // The hold comes after the read.
    Object.assign(at.calls, { getStream: () => answerOf(ACTIVE), deleteStream: refuses('STREAM_HELD') });
    expect(reasonOf(await change(at, 'DELETE'))).toBe('STREAM_HELD');
  });

  it('leaves the grace period to the cluster, unless it has a setting', async () => {
    const { world: at } = await world({ gracePeriodMs: undefined });
    const asked: DeleteStreamInput[] = [];
    Object.assign(at.calls, {
      getStream: () => answerOf(ACTIVE),
      deleteStream: async (input: DeleteStreamInput) => void asked.push(input),
    });
    expect((await change(at, 'DELETE')).status).toBe(200);
    expect(asked.map(({ gracePeriodMs }) => gracePeriodMs)).toEqual([undefined]);
  });

  it('changes nothing when it is repeated', async () => {
    const { world: at } = await world();
    for (const state of ['DELETED', 'PURGING'] as const) {
      Object.assign(at.calls, { getStream: () => answerOf({ ...DELETED, state }) });
      expect(await change(at, 'DELETE')).toMatchObject({
        status: 200,
        body: expect.stringMatching(/^log stream web deleted$/m),
      });
    }
  });

  it('adopts a stream that only Parseable knows, and then deletes it', async () => {
    const { node, world: at } = await world();
    node.create('web');
    const done: unknown[] = [];
    Object.assign(at.calls, {
      getStream: notFound,
      adoptStream: (input: unknown) => {
        done.push(input);
        return adopted();
      },
      deleteStream: () => {
        done.push('delete');
        return Promise.resolve(DELETED);
      },
    });
    expect((await change(at, 'DELETE')).status).toBe(200);
    expect(done).toEqual([
      { tenant: '', name: 'web', prefix: 'web/', as: 'ACTIVE', execute: true, unlessThrowaway: true },
      'delete',
    ]);
    expect(node.calls('DELETE')).toEqual([PROBE]);
  });

  it('touches nothing that neither the catalog nor Parseable knows', async () => {
    const { world: at } = await world();
    Object.assign(at.calls, { getStream: notFound });
    const answer = await change(at, 'DELETE');
    expect([answer.status, reasonOf(answer)]).toEqual([404, 'STREAM_NOT_FOUND']);
    Object.assign(at.calls, { getStream: () => answerOf({ ...ACTIVE, state: 'PURGED' }) });
    expect((await change(at, 'DELETE')).status).toBe(404);
  });

  it('reports why a stream cannot be adopted or deleted, and forwards nothing', async () => {
    const { node, world: at } = await world();
    node.create('web');
    Object.assign(at.calls, { getStream: notFound, adoptStream: refuses('PREFIX_OVERLAP') });
    const conflict = await change(at, 'DELETE');
    expect([conflict.status, JSON.parse(conflict.body)]).toMatchObject([
      409,
      {
        reason: 'CONFLICT',
        catalog_reason: 'PREFIX_OVERLAP',
        error: 'stream web is not deleted: as ordered',
      },
    ]);
    Object.assign(at.calls, { getStream: refuses('NO_LEADER') });
    const away = await change(at, 'DELETE');
    expect([away.status, reasonOf(away), away.headers['retry-after']]).toEqual([
      503,
      'CATALOG_UNAVAILABLE',
      '5',
    ]);
    Object.assign(at.calls, { getStream: () => answerOf({ ...ACTIVE, prefix: 'web/7/' }) });
    const elsewhere = await change(at, 'DELETE');
    expect([elsewhere.status, elsewhere.body]).toEqual([
      409,
      expect.stringContaining("owns 'web/7/' and not 'web/'"),
    ]);
    expect(node.streams.has('web')).toBe(true);
  });

  it('does not deny a delete that may still commit', async () => {
    const { world: at } = await world();
    Object.assign(at.calls, { getStream: () => answerOf(ACTIVE), deleteStream: refuses('OUTCOME_UNKNOWN') });
    const answer = await change(at, 'DELETE');
    expect([answer.status, answer.body]).toEqual([
      503,
      expect.stringContaining('web may or may not be deleted'),
    ]);
  });

  it('does not trust the tenant header of a client', async () => {
    const { node, world: at } = await world();
    const refused = await change(at, 'DELETE', { 'x-p-tenant': 'other' });
    expect([refused.status, reasonOf(refused)]).toEqual([400, 'TENANT_UNPROVED']);
    expect(node.calls()).toEqual([]);
    const { node: withTenants, world: trusting } = await world({ trustsTenantHeader: true });
    withTenants.tenant = 'acme';
    const asked: DeleteStreamInput[] = [];
    Object.assign(trusting.calls, {
      getStream: () => answerOf({ ...ACTIVE, tenant: 'acme', prefix: 'acme/web/' }),
      deleteStream: (input: DeleteStreamInput) => {
        asked.push(input);
        return Promise.resolve(DELETED);
      },
    });
    expect((await change(trusting, 'DELETE', { 'x-p-tenant': 'acme' })).status).toBe(200);
    expect(asked[0]).toMatchObject({ tenant: 'acme', name: 'web' });
  });
});

it.each([
  ['DELETE', 'STREAM_EXISTS', ACTIVE, 200, 1],
  ['DELETE', 'PURGE_PENDING', DELETED, 200, 0],
  // The 400 is Parseable's own answer to the create of a stream that it has.
  ['PUT', 'STREAM_EXISTS', ACTIVE, 400, 0],
] as const)(
  'a %s reads the stream again if its adoption loses a race with %s',
  async (method, reason, winner, status, deleteCount) => {
    const { node, world: at } = await world();
    node.create('web');
    const asked: DeleteStreamInput[] = [];
    Object.assign(at.calls, {
      getStream: notFound,
      adoptStream: () => {
        Object.assign(at.calls, { getStream: () => answerOf(winner) });
        return refuses(reason)();
      },
      deleteStream: async (input: DeleteStreamInput) => void asked.push(input),
    });
    expect((await change(at, method)).status).toBe(status);
    expect(asked).toHaveLength(deleteCount);
  },
);

describe('PUT /api/v1/logstream/NAME', () => {
  it('creates the stream in the catalog at the prefix that Parseable uses, and then in Parseable', async () => {
    const { node, world: at } = await world();
    const created: unknown[] = [];
    Object.assign(at.calls, {
      getStream: notFound,
      adoptStream: refuses('PREFIX_EMPTY'),
      createStream: (input: unknown) => {
        expect(node.streams.has('web')).toBe(false);
        created.push(input);
        return Promise.resolve(ACTIVE);
      },
    });
    const answer = await change(at, 'PUT', { 'x-p-log-source': 'json' });
    expect(answer).toMatchObject({
      status: 200,
      body: 'Log stream created',
      headers: { 'x-sexton-stream-state': 'ACTIVE' },
    });
    expect(created).toEqual([{ tenant: '', name: 'web', prefix: 'web/' }]);
    expect(node.calls()).toEqual([TENANT_PROBE, PROBE, 'PUT /api/v1/logstream/web']);
    expect(node.requests[2]?.headers['x-p-log-source']).toBe('json');
  });

  it('only forwards updates, and creates of ACTIVE streams', async () => {
    const { node, world: at } = await world();
    Object.assign(at.calls, { getStream: () => answerOf(ACTIVE) });
    expect((await change(at, 'PUT')).status).toBe(200);
    expect(await change(at, 'PUT', { 'x-p-update-stream': 'true' })).toMatchObject({ status: 400 });
    expect(node.calls('PUT')).toEqual(['PUT /api/v1/logstream/web', 'PUT /api/v1/logstream/web']);
  });

  it('adopts a stream that already exists, and never deletes it again', async () => {
    const { node, world: at } = await world();
    node.create('web');
    Object.assign(at.calls, { getStream: notFound, adoptStream: adopted });
    const answer = await change(at, 'PUT');
    expect(answer).toMatchObject({ status: 400, body: 'Logstream web already exists' });
    expect(answer.headers['x-sexton-stream-state']).toBe('ACTIVE');
  });

  it('deletes nothing when Parseable refuses the create: another request may have created the stream', async () => {
    const { world: at } = await world();
    Object.assign(at.calls, {
      getStream: notFound,
      adoptStream: refuses('PREFIX_EMPTY'),
      createStream: () => Promise.resolve(ACTIVE),
    });
    const answer = await change(at, 'PUT', { 'x-p-custom-partition': 'bad' });
    expect(answer).toMatchObject({ status: 400, body: 'invalid partition' });
    expect(answer.headers['x-sexton-stream-state']).toBe('ACTIVE');
  });

  it('keeps the stream in the catalog when the connection to Parseable breaks, and reports it', async () => {
    const { node, world: at } = await world();
    Object.assign(at.calls, {
      getStream: notFound,
      adoptStream: refuses('PREFIX_EMPTY'),
      createStream: () => Promise.resolve(ACTIVE),
    });
    node.handler = (request) => {
      if (request.method !== 'PUT') return false;
      request.socket.resetAndDestroy();
      return true;
    };
    const answer = await change(at, 'PUT');
    expect([answer.status, JSON.parse(answer.body)]).toMatchObject([
      502,
      { stream: 'web', catalog_state: 'ACTIVE', error: expect.stringContaining('repeat the request') },
    ]);
  });

  it('says how long a deleted name is blocked, and names the command that shortens this only where it can', async () => {
    const { world: at } = await world();
    const refusalFor = async (...waitsFor: object[]) => {
      const listPurgesPage = waitingFor(...waitsFor);
      Object.assign(at.calls, { getStream: () => answerOf(DELETED), listPurgesPage });
      const { status, body } = await change(at, 'PUT');
      expect(status).toBe(409);
      return JSON.parse(body) as { readonly error: string; readonly blocked_until?: string };
    };
    const { error, blocked_until: until } = await refusalFor({
      kind: 'GRACE_PERIOD',
      endTimeMs: Date.UTC(2999, 0),
    });
    expect(until).toBe('2999-01-01T00:00:00.000Z');
    expect(error).toContain(`The name is blocked until ${until}`);
    expect(error).toContain(`sexton purge now web --incarnation ${DELETED.incarnation}`);
    for (const [waits, words] of [
      [[{ kind: 'HOLD', message: 'secret', needsDecision: true }], 'released the hold'],
      [[{ kind: 'PAUSE', message: 'secret', needsDecision: true }], 'waits for a decision'],
      [[{ kind: 'DRAIN', message: 'secret' }], 'sexton purge list web'],
      [[], 'sexton purge list web'],
    ] as const) {
      const refusal = await refusalFor(...waits);
      expect(refusal.error).toContain(words);
      expect(JSON.stringify(refusal)).not.toMatch(/purge now|blocked_until|secret/);
    }
  });

  it('refuses dead and fenced names, and creates nothing for a caller without the permission', async () => {
    const { node, world: at } = await world();
    const listPurgesPage = () => Promise.resolve({ purges: [] });
    Object.assign(at.calls, { getStream: () => answerOf(DELETED), listPurgesPage });
    const dead = await change(at, 'PUT');
    expect([dead.status, reasonOf(dead)]).toEqual([409, 'STREAM_DELETED']);
    const fenced = { ...ACTIVE, state: 'PURGED', reusableAfterMs: Date.now() + 3_600_000 } as const;
    Object.assign(at.calls, { getStream: () => answerOf(fenced) });
    const waits = await change(at, 'PUT');
    expect([waits.status, reasonOf(waits), Number(waits.headers['retry-after'])]).toEqual([
      409,
      'STREAM_FENCED',
      expect.closeTo(3_600, -2),
    ]);
    Object.assign(at.calls, { getStream: notFound });
    expect((await change(at, 'PUT', { authorization: WRITER })).status).toBe(403);
    expect(node.calls('PUT')).toEqual([]);
  });
});
