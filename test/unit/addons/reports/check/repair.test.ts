import { describe, expect, it } from 'vitest';
import type { RepairResult } from '../../../../../src/addons/reports/check/findings.js';
import { repair, type RepairRequest } from '../../../../../src/addons/reports/check/repair.js';
import { ObjectStoreError } from '../../../../../src/service/objectstore/object-store.js';
import { asSessionId } from '../../../../../src/shared/ids.js';
import { manifestKey, snapshotJson, snapshotKey, type Policy } from '../../../../sim/live/files.js';
import { openSession } from '../../../service/catalog/support/memory-catalog.js';
import { signal, Streams } from './streams.js';

/** Today is June 1: a policy of 2 days covers May 29, and a policy of 3 days does not. */
const DAY = '2026-05-29';
const KEY = `web/date=${DAY}/sexton-repair.txt`;

function dangling(policy: Policy = 2, tenant = ''): Streams {
  const streams = new Streams();
  streams.world.node.raiseFeatureLevel();
  streams.removeDay(streams.create('web', [DAY, '2026-06-01'], policy, tenant), DAY);
  return streams;
}

const run = (streams: Streams, fields: Partial<RepairRequest> = {}): Promise<RepairResult> =>
  repair(streams.deps, { tenant: '', name: 'web', days: undefined, preview: false, ...fields }, signal);
const writesOf = ({ requests }: Streams): string[] => requests.filter((request) => request.startsWith('put'));

function denying(streams: Streams, denied: string): void {
  streams.bucket.around = (request, serve) => {
    if (request.startsWith(denied)) throw new ObjectStoreError('ACCESS_DENIED', undefined, 'denied');
    return serve();
  };
}

describe('repair', () => {
  it('previews, writes one object once, and adds no finding', async () => {
    const streams = dangling();
    const step = { day: DAY, entries: 1, key: KEY };
    expect((await run(streams, { preview: true })).steps).toEqual([{ ...step, outcome: 'PLANNED' }]);
    expect(await run(streams, { days: ['2026-01-01'] })).toEqual({ steps: [] });
    expect(writesOf(streams)).toEqual([]);

    const done = await run(streams, { days: [DAY] });
    expect(done.steps).toEqual([{ ...step, outcome: 'WRITTEN' }]);
    expect(done.nextStep).toContain('must be up');
    expect((await run(streams)).steps).toEqual([{ ...step, outcome: 'WAITING' }]);
    expect(writesOf(streams)).toEqual([`put ${KEY}`]);
    expect((await streams.check())[1]).toMatchObject({
      result: {
        findings: [
          {
            kind: 'DANGLING_ENTRY',
            remedy: expect.stringMatching(/^A repair is waiting for 1 of 1/) as unknown,
          },
        ],
      },
    });
  });

  it('writes nothing for a node that is no longer registered, and describes the edit', async () => {
    const streams = dangling();
    streams.put('.parseable/.parseable.json', Buffer.from('{}'));
    const manifest = manifestKey('web/', DAY, "it's", 'a');
    streams.put(snapshotKey('web/', 'a'), snapshotJson([{ manifest, events: 1 }]));
    const { steps, nextStep } = await run(streams);
    expect(steps).toMatchObject([{ day: DAY, key: snapshotKey('web/', 'a'), outcome: 'REFUSED' }]);
    expect(JSON.parse(/--argjson gone '([^']*)' '/.exec(nextStep ?? '')?.[1] ?? '')).toEqual([manifest]);
    expect(nextStep).not.toContain('next retention run');
    expect(writesOf(streams)).toEqual([]);

    streams.put('.parseable/ingestor.a.json', 1);
    expect((await run(streams)).steps).toMatchObject([{ outcome: 'WRITTEN' }]);
  });

  it('says so if one edit does not cover all entries', async () => {
    const streams = dangling();
    streams.put('.parseable/.parseable.json', Buffer.from('{}'));
    const entryOf = (at: number) => ({ manifest: manifestKey('web/', DAY, `pod${at}`, 'a'), events: 1 });
    streams.put(snapshotKey('web/', 'a'), snapshotJson(Array.from({ length: 501 }, (_, at) => entryOf(at))));
    expect((await run(streams)).nextStep).toContain('only 500 of 501 entries');
  });

  it('treats a released node as gone, although it is still registered', async () => {
    const streams = dangling();
    const nodeId = 'http://ingest-2:8000';
    streams.put('.parseable/.parseable.json', Buffer.from('{}'));
    streams.put('.parseable/ingestor.a.json', Buffer.from(JSON.stringify({ domain_name: `${nodeId}/` })));
    streams.put(
      snapshotKey('web/', 'a'),
      snapshotJson([{ manifest: manifestKey('web/', DAY, 'h', 'a'), events: 1 }]),
    );
    const outcomeAfterRelease = async (released: string) => {
      const { index } = streams.world.node.apply(openSession(released, { coversEarlier: true }));
      streams.world.node.apply({ kind: 'expireSession', sessionId: asSessionId(index) });
      return (await run(streams, { preview: true })).steps.map(({ outcome }) => outcome);
    };
    expect(await outcomeAfterRelease('http://ingest-1:8000')).toEqual(['PLANNED']);
    expect(await outcomeAfterRelease(nodeId)).toEqual(['REFUSED']);
  });

  const hold = {
    kind: 'holdStream',
    tenant: '',
    name: 'web',
    incarnation: undefined,
    reason: 'case',
  } as const;
  it.each<[string, Policy, string, ((streams: Streams) => unknown)?]>([
    ['has no retention policy', 'off', ''],
    ['covers this day only from 2026-06-02T01:00', 3, ''],
    ['has a tenant', 2, 'acme'],
    ['without a valid date', 2, '', (streams) => streams.put('web/date=2026-02-30/a', 1)],
    ['is held', 2, '', ({ world }) => world.node.apply(hold)],
    ['is deleted', 2, '', ({ world }) => world.remove('web')],
  ])('refuses with "%s"', async (reason, policy, tenant, prepare) => {
    const streams = dangling(policy, tenant);
    // After the stream was looked up, so that a change of the catalog meets a repair that is under way.
    const { around } = streams.bucket;
    streams.bucket.around = (request, serve) => {
      if (streams.requests.length === 0) prepare?.(streams);
      return around(request, serve);
    };
    const { steps, nextStep } = await run(streams, { tenant });
    expect(steps).toMatchObject([{ outcome: 'REFUSED', reason: expect.stringContaining(reason) as unknown }]);
    expect([nextStep, writesOf(streams)]).toEqual([undefined, []]);
  });

  it('reports a write that fails', async () => {
    const streams = dangling();
    denying(streams, 'put');
    expect(await run(streams)).toMatchObject({
      steps: [{ outcome: 'FAILED', reason: 'denied' }],
      nextStep: undefined,
    });
  });

  it.each(['list web/', 'get web/.stream/'])(
    'does not say that all is well if "%s" fails',
    async (denied) => {
      const streams = dangling();
      denying(streams, denied);
      await expect(run(streams)).rejects.toMatchObject({ reason: 'STORAGE_NOT_READY' });
    },
  );
});
