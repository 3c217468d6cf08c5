import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { World } from './session-world.js';

const NODE = 'http://ingest-1:8000';
let world: World;

beforeEach(async () => {
  world = new World();
  await world.lead();
});
afterEach(() => world.depose());

describe('objections', () => {
  it('last until the helper has reported to this leader that it has none', async () => {
    const stream = world.draining('web');
    const id = world.open({ coversEarlier: true }, NODE);
    expect(world.service.objectionTo(stream)).toContain(`not yet reported which store ${NODE} uses`);
    await world.keepAlive(id, 0, { renewOnly: true, objection: 'another store' });
    expect([world.service.objectionTo(stream), world.freed]).toEqual(['another store', []]);
    await world.keepAlive(id, 0);
    expect([world.service.objectionTo(stream), world.freed]).toEqual([undefined, ['(any)']]);
    await world.lead();
    expect(world.service.objectionTo(stream)).toContain('not yet reported');
  });

  it('end with the session', async () => {
    const stream = world.draining('web');
    const sessionId = world.open({ coversEarlier: true }, NODE);
    await world.keepAlive(sessionId, 0, { objection: 'another store' });
    expect(world.service.objectionTo(stream)).toBe('another store');
    world.apply({ kind: 'closeSession', sessionId, settled: false });
    expect([world.service.objectionTo(stream), world.freed]).toEqual([undefined, ['(any)']]);
  });

  it('concern only the streams of the session, and are not assumed of other programs', async () => {
    const [web, api] = [world.draining('web'), world.draining('api')];
    const id = world.open({ coversEarlier: true, by: 'team', scope: { namePrefixes: ['web'] } });
    expect(world.service.objectionTo(web)).toBeUndefined();
    await world.keepAlive(id, 0, { objection: 'not now', scope: { namePrefixes: ['web'] } });
    expect([web, api].map((stream) => world.service.objectionTo(stream))).toEqual(['not now', undefined]);
  });
});
