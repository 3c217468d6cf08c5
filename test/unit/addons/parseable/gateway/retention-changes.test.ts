/** The gateway acknowledges a change of a retention only if the helper's suspension or restoring cannot undo it. */
import { describe, expect, it } from 'vitest';
import { SextonError, type RetentionWork, type Stream } from '../../../../../src/client/index.js';
import { EDITOR } from '../../../../support/parseable/parseable-model.js';
import { call, fakeNode, gateway, reasonOf, untilReady, useGatewayWorld } from './world.js';

useGatewayWorld();

const YEAR = '[{"description":"","action":"delete","duration":"365d"}]';
const WEEK = YEAR.replace('365', '7');
const HOLD = { reason: 'case', heldBy: '', holdTimeMs: 0 };

/** Parseable's stream is `web`. `name`: that of its folder in the catalog. */
async function started(name = 'web') {
  const node = await fakeNode();
  node.create('web');
  node.retentions.set('web', WEEK);
  const world = await gateway({ node: node.url }, (catalog) =>
    catalog.change('CREATED', { name, prefix: 'web/', incarnation: 7 }),
  );
  await untilReady(world);
  const leader = { pending: [] as number[], complete: true };
  const listRetentionWork = async ({ incarnations = [] }: { incarnations?: readonly number[] }) => ({
    streams: leader.pending
      .filter((incarnation) => incarnations.includes(incarnation))
      .map((incarnation) => ({ incarnation, pending: true }) as RetentionWork),
    complete: leader.complete,
    revision: 1,
  });
  Object.assign(world.calls, { getStream: world.catalog.client.getStream, storage: { listRetentionWork } });
  // A hold makes no event, so the gateway's own view never shows it.
  const hold = () => {
    const { streams } = world.catalog;
    streams.set(`/${name}`, { ...(streams.get(`/${name}`) as Stream), hold: HOLD });
  };
  const put = async (body: string, authorization = EDITOR) => {
    const answer = await call(world.port, 'PUT', '/api/v1/logstream/web/retention', {
      headers: { authorization },
      body,
    });
    return answer.status < 500
      ? answer.status
      : `${String(reasonOf(answer))} ${answer.headers['retry-after']}`;
  };
  /** Runs `act` when the node gets such a request for the retention. */
  const during = (method: string, act: () => unknown) => {
    node.handler = (request) => {
      if (request.method === method && request.url?.endsWith('/retention') === true) act();
      return false;
    };
  };
  return { node, world, leader, hold, put, during, stored: () => node.retentions.get('web') };
}

const PENDING = 'RETENTION_PENDING 10';

describe.each(['web', 'evidence'])('a stream that the catalog calls %s', (name) => {
  it('gets a retention only when the restoring has ended', async () => {
    const { leader, put, stored } = await started(name);
    leader.pending = [7];
    expect([await put(YEAR), stored()]).toEqual([PENDING, WEEK]);
    leader.pending = [8];
    expect([await put(YEAR), stored()]).toEqual([200, YEAR]);
  });

  it.each([true, false])(
    'loses its retention while work is pending, but without 200 (held: %s)',
    async (isHeld) => {
      const { leader, hold, put, stored } = await started(name);
      if (isHeld) hold();
      leader.pending = [7];
      expect([await put('[]'), stored()]).toEqual([PENDING, '[]']);
      leader.pending = [];
      expect(await put('[]')).toBe(200);
    },
  );
});

describe('a change of a retention', () => {
  it.each([YEAR, '[]'])('is not acknowledged if work begins while it is in flight: %s', async (body) => {
    const { leader, put, during } = await started();
    during('PUT', () => leader.pending.push(7));
    expect(await put(body)).toBe(PENDING);
  });

  it('is not acknowledged if a hold begins and is confirmed while it is in flight', async () => {
    const { hold, put, during } = await started();
    during('PUT', hold);
    expect([await put(YEAR), await put(YEAR)]).toEqual([PENDING, 409]);
  });

  it('is not acknowledged if the helper has undone the removal, and has finished', async () => {
    const { node, put, during } = await started();
    during('GET', () => node.retentions.set('web', WEEK));
    expect(await put('[]')).toBe(PENDING);
  });

  it('waits for the first report to a new leader only if the stream is held', async () => {
    const { leader, hold, put } = await started();
    leader.complete = false;
    expect([await put(YEAR), await put('[]')]).toEqual([200, 200]);
    hold();
    expect(await put('[]')).toBe(PENDING);
  });

  it('is forwarded without the catalog only if it is a removal, and is not acknowledged', async () => {
    const { world, put, stored } = await started();
    world.catalog.readProblem = new SextonError('NO_LEADER', 'no leader');
    expect([await put(YEAR), stored()]).toEqual([expect.stringMatching(/^CATALOG_UNAVAILABLE/), WEEK]);
    expect([await put('[]'), stored()]).toEqual([expect.stringMatching(/^CATALOG_UNAVAILABLE/), '[]']);
  });

  it('shows a stranger nothing about the work, and costs the catalog nothing', async () => {
    const { world, leader, put } = await started();
    leader.pending = [7];
    const wrong = 'Basic d3Jvbmc=';
    expect([await put(YEAR, wrong), await put('[]', wrong), world.catalog.reads]).toEqual([403, 403, 0]);
  });
});
