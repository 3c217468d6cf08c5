/** The requests for a stream that fits on one page. docs/internals/purge.md says which invariant needs each. */
import { describe, expect, it } from 'vitest';
import type { StreamRecord } from '../../../../src/service/catalog/types.js';
import { MINUTE_MS } from './new-incarnation-scene.js';
import { PurgeWorld, streamJson } from './purge-world.js';

const READ = 'get .stream/.stream.json';
const LIST_METADATA = 'listObjects .stream';
const PROOF = ['listUploads', 'listObjects', 'listVersions'];

/** Its metadata is written right before the delete, so the last look reads it. */
function deleted(world: PurgeWorld, name: string, prefix?: string, graceMs = 1): StreamRecord {
  const stream = world.stream(name, 8, prefix);
  world.catalog.markDeleted(name, graceMs);
  return stream;
}

function requestsFor(world: PurgeWorld, { prefix }: StreamRecord): string[] {
  return world.store.requests.flatMap(({ request }) => {
    if (request.kind === 'delete') return request.targets[0]?.key.startsWith(prefix) ? ['delete'] : [];
    const subject = 'prefix' in request ? request.prefix : 'key' in request ? request.key : '';
    return subject.startsWith(prefix) ? [`${request.kind} ${subject.slice(prefix.length)}`.trim()] : [];
  });
}

describe.each([
  ['never', 'listObjects'],
  ['enabled', 'listVersions'],
] as const)('a small stream, with versioning %s', (versioning, list) => {
  /** The last look reads the listing of versions too. */
  const alsoLooked = versioning === 'never' ? [] : [list];

  it.each([
    ['default', undefined, ['listObjects', ...alsoLooked, list, 'delete', list, 'delete', ...PROOF]],
    [
      'chosen',
      'web/',
      [
        'listObjects',
        READ,
        ...alsoLooked,
        list,
        LIST_METADATA,
        'delete',
        list,
        LIST_METADATA,
        'delete',
        ...PROOF,
      ],
    ],
  ])('with a %s prefix needs exactly these requests', async (_kind, prefix, expected) => {
    const world = new PurgeWorld({ versioning });
    const stream = deleted(world, 'web', prefix);
    world.lead();
    await world.until(stream, 'PURGED');
    expect(requestsFor(world, stream)).toEqual(expected);
    await world.assertClean();
  });

  it.each([
    ['the last look has read it', 3],
    ['the purge has listed it', 4],
  ])('loses nothing if a new incarnation replaces its metadata after %s', async (_when, nthRequest) => {
    const world = new PurgeWorld({ versioning });
    const stream = deleted(world, 'web', 'web/', MINUTE_MS);
    world.onRequest = () => {
      if (requestsFor(world, stream).length === nthRequest + alsoLooked.length)
        world.store.put('web/.stream/.stream.json', streamJson(world.clock.wallMs()));
      return undefined;
    };
    world.lead();
    await world.untilPhase(stream, 'BLOCKED', 2 * MINUTE_MS);
    expect(world.catalog.stream(stream.incarnation)?.purge.blockedReason).toBe('STREAM_REBORN');
    expect(requestsFor(world, stream)).not.toContain('delete');
    await world.assertClean();
  });
});

describe('a stream of several pages', () => {
  it('has its metadata listed by the last look, whatever its last page shows', async () => {
    const world = new PurgeWorld({ pageKeys: 4 });
    const stream = deleted(world, 'web', 'web/', MINUTE_MS);
    await world.clock.advance(MINUTE_MS / 2);
    world.recreate('web/', 0);
    const { purger } = world.lead();
    await world.clock.advance(MINUTE_MS);
    expect(purger.status().heldBack.get(stream.incarnation)?.blockedReason).toBe('STREAM_REBORN');
    expect(world.state(stream)).toBe('DELETED');
    await world.assertClean();
  });
});
