/**
 * Conclusions from the listings of a node and the steps of the catalog: new names, missing names, and no conclusion.
 */
import { beforeEach, describe, expect, it } from 'vitest';
import type { Stream } from '../../../../../src/client/index.js';
import { stepOf } from '../../../../../src/addons/parseable/catalog-step.js';
import { CatalogDiff } from '../../../../../src/addons/parseable/compare/catalog-diff.js';
import { OwnedStreams } from '../../../../../src/addons/parseable/compare/owned-streams.js';
import { seededRandom, VIRTUAL_EPOCH_MS } from '../../../../support/clocks.js';
import { streamOf } from '../../../../support/parseable/fixtures.js';

const MINUTE_MS = 60_000;
const MISSING_AFTER_MS = 10 * MINUTE_MS;

/** Past the barrier: of such a purge the follower says only the prefix. */
const RUNNING = { beginTimeMs: 5 } as NonNullable<Stream['purge']>;

let diff: CatalogDiff;
let nowMs: number;

function catalogHas(...streams: (Partial<Stream> & Pick<Stream, 'name'>)[]): void {
  diff.beginListing();
  for (const stream of streams) step(stream);
  diff.endListing();
}

function step(stream: Partial<Stream> & Pick<Stream, 'name'>, type?: 'PURGED' | 'FORGOTTEN'): void {
  const event = type === undefined ? undefined : { type, revision: 500 };
  const found = stepOf(streamOf(stream), event);
  if (found !== undefined) diff.onStep(found);
}

/** One look, a minute after the last one. Tenants that are not given cannot be listed. */
function look(lists: Readonly<Record<string, readonly string[]>>): void {
  nowMs += MINUTE_MS;
  for (const tenant of diff.beginComparison()) {
    const names = lists[tenant];
    if (names === undefined) diff.notListed(tenant, `nobody lists '${tenant}'`);
    else diff.listed(tenant, names, { nowMs, wallMs: VIRTUAL_EPOCH_MS + nowMs });
  }
  diff.endComparison();
}

function ask(obstacle?: string): readonly string[] {
  return diff.missing
    .toAsk(nowMs)
    .filter((stream) => diff.missing.answered(stream, obstacle, nowMs))
    .map(({ name }) => name);
}

const due = (): readonly string[] => diff.added.due(nowMs).map(({ prefix }) => prefix);
const missing = (): readonly string[] => diff.view().missingStreams.map(({ name }) => name);
const followable = (): readonly string[] =>
  diff.heldBack === undefined ? diff.missing.toFollow(nowMs).map(({ name }) => name) : [];

beforeEach(() => {
  diff = new CatalogDiff({ missingAfterMs: MISSING_AFTER_MS }, seededRandom(1));
  nowMs = 0;
});

describe('a listed name without an owner in the catalog', () => {
  it('is new after two successive listings of its tenant', () => {
    catalogHas({ name: 'web' }, { tenant: 'acme', name: 'api' });
    look({ '': ['web', 'app'], acme: ['api', 'web'] });
    expect(due()).toEqual([]);
    look({ '': ['web', 'app'], acme: ['api', 'web'] });
    expect(due()).toEqual(['app/', 'acme/web/']);
    expect(diff.view()).toMatchObject({ newCount: 2, missingCount: 0, unlistedCount: 0 });
  });

  it('is not new when the two listings are not successive', () => {
    catalogHas();
    look({ '': ['app'] });
    look({ '': [] });
    look({ '': ['app'] });
    expect(due()).toEqual([]);
  });

  it('is remembered when a listing fails in between', () => {
    catalogHas();
    look({ '': ['app'] });
    look({});
    look({ '': ['app'] });
    expect(due()).toEqual(['app/']);
  });

  it.each<[string, Partial<Stream>]>([
    ['ACTIVE', { state: 'ACTIVE' }],
    ['DELETED', { state: 'DELETED' }],
    ['DRAINING', { state: 'PURGING' }],
    ['PURGING', { state: 'PURGING', purge: RUNNING }],
  ])('is not new while an incarnation of it is %s', (_state, fields) => {
    catalogHas({ name: 'app', ...fields });
    look({ '': ['app'] });
    look({ '': ['app'] });
    expect(due()).toEqual([]);
  });

  it('is new when its last incarnation is PURGED or forgotten', () => {
    catalogHas(
      { name: 'app', state: 'PURGED' },
      { name: 'api', state: 'PURGING' },
      { name: 'web', state: 'PURGING', purge: RUNNING },
    );
    step({ name: 'api', state: 'PURGED' }, 'PURGED');
    step({ name: 'web', state: 'PURGED' }, 'PURGED');
    look({ '': ['api', 'app', 'web'] });
    look({ '': ['api', 'app', 'web'] });
    expect(due()).toEqual(['api/', 'app/', 'web/']);
  });

  it.each([['before'], ['after']])(
    'is owned when a listing has a PURGED incarnation %s the present one',
    (order) => {
      const purged = { name: 'app', incarnation: 7, state: 'PURGED' } as const;
      const incarnations = [purged, { name: 'app', incarnation: 20 }];
      catalogHas(...(order === 'before' ? incarnations : incarnations.toReversed()));
      look({ '': ['app'] });
      look({ '': ['app'] });
      expect(due()).toEqual([]);
    },
  );

  it("is new when the catalog's stream of that name has another prefix", () => {
    catalogHas({ name: 'fresh', prefix: 'fresh/112/' });
    look({ '': ['fresh'] });
    look({ '': ['fresh'] });
    expect(due()).toEqual(['fresh/']);
  });

  it.each(['pmeta', 'pstats', 'pbilling'])('is ignored when it is %s', (name) => {
    catalogHas();
    look({ '': [name] });
    look({ '': [name] });
    expect(due()).toEqual([]);
  });

  it('is tried again after a refusal, and shown with the reason until it has an owner', () => {
    catalogHas();
    look({ '': ['app'] });
    look({ '': ['app'] });
    const [app] = diff.added.due(nowMs);
    expect(diff.added.refused(app!, 'the fence has not passed', nowMs)).toBe(true);
    expect(due()).toEqual([]);
    expect(diff.view().newStreams).toEqual([
      {
        tenant: '',
        name: 'app',
        sinceTimeMs: VIRTUAL_EPOCH_MS + MINUTE_MS,
        problem: 'the fence has not passed',
      },
    ]);
    nowMs += MINUTE_MS;
    expect(due()).toEqual(['app/']);
    expect(diff.added.refused(app!, 'the fence has not passed', nowMs)).toBe(false);
    step({ name: 'app', incarnation: 30 });
    expect(diff.view().newCount).toBe(0);
    look({ '': ['app'] });
    expect(due()).toEqual([]);
  });
});

describe('a stream of the catalog that no node lists', () => {
  beforeEach(() => {
    catalogHas({ name: 'web' }, { name: 'app' }, { name: 'api' });
    look({ '': ['web', 'app', 'api'] });
  });

  const WITHOUT_APP = { '': ['web', 'api'] };

  it('is missing when no node has held it for long enough', () => {
    for (let minutes = 0; minutes < 10; minutes++) {
      look(WITHOUT_APP);
      expect(ask()).toEqual([]);
      expect(missing()).toEqual([]);
    }
    expect(diff.view().unlistedCount).toBe(1);
    for (let minutes = 0; minutes < 3 && missing().length === 0; minutes++) {
      look(WITHOUT_APP);
      ask();
    }
    expect(diff.view().missingStreams).toEqual([
      {
        tenant: '',
        name: 'app',
        incarnation: 7,
        wasListed: true,
        sinceTimeMs: VIRTUAL_EPOCH_MS + 2 * MINUTE_MS,
        problem: '',
      },
    ]);
    expect(followable()).toEqual(['app']);
  });

  it.each<[string, () => void]>([
    ['a node holds it', () => void ask('http://ingest-2 holds it')],
    ['a listing fails', () => look({})],
    ['nobody can be asked', () => diff.failed('no node answers')],
    ['it is listed again', () => look({ '': ['web', 'app', 'api'] })],
    ['another life begins', () => step({ name: 'app', incarnation: 40 })],
  ])('restarts its time when %s', (_what, happens) => {
    for (let minutes = 0; minutes < 9; minutes++) {
      look(WITHOUT_APP);
      ask();
    }
    nowMs += 2 * MINUTE_MS;
    happens();
    for (let minutes = 0; minutes < 9; minutes++) {
      look(WITHOUT_APP);
      ask();
      expect(missing()).toEqual([]);
    }
    for (let minutes = 0; minutes < 6; minutes++) {
      look(WITHOUT_APP);
      ask();
    }
    expect(missing()).toEqual(['app']);
  });

  function untilMissing(lists = WITHOUT_APP): void {
    for (let minutes = 0; minutes < 15; minutes++) {
      look(lists);
      ask();
    }
  }

  it.each<[string, () => void]>([
    ['it is listed again', () => look({ '': ['web', 'app', 'api'] })],
    ['the catalog has it DELETED', () => step({ name: 'app', state: 'DELETED' })],
    ['its record is gone', () => step({ name: 'app', state: 'PURGED' }, 'FORGOTTEN')],
  ])('is no longer missing when %s', (_what, happens) => {
    untilMissing();
    expect(missing()).toEqual(['app']);
    happens();
    expect(missing()).toEqual([]);
  });

  it('stays missing while listings fail, but must not be deleted then', () => {
    untilMissing();
    look({});
    expect(missing()).toEqual(['app']);
    expect(followable()).toEqual([]);
    look(WITHOUT_APP);
    expect(followable()).toEqual(['app']);
  });

  it('must not be deleted when more than half of the streams are missing', () => {
    untilMissing({ '': ['web', 'pmeta'] });
    expect(missing()).toEqual(['app', 'api']);
    expect(followable()).toEqual([]);
    expect(diff.view().heldBack).toMatch(
      /^2 of the 3 streams of the catalog are not listed, which is more than half/,
    );
  });

  it('is not missing because of an empty listing', () => {
    untilMissing({ '': [] });
    expect(missing()).toEqual([]);
    expect(diff.view().problem).toMatch(/^no stream is listed, but the catalog has 3/);
  });

  it('is tried again later when it could not be deleted', () => {
    untilMissing();
    const [app] = diff.missing.toFollow(nowMs);
    expect(diff.missing.notFollowed(app!, 'too young', nowMs)).toBe(true);
    expect(followable()).toEqual([]);
    nowMs += MINUTE_MS;
    expect(followable()).toEqual(['app']);
    expect(diff.view().missingStreams[0]?.problem).toBe('too young');
  });

  it('is deleted in the catalog only once: an undelete is a decision of the operator', () => {
    untilMissing();
    const [app] = diff.missing.toFollow(nowMs);
    diff.missing.followed(app!);
    step({ name: 'app', state: 'DELETED' });
    expect(missing()).toEqual([]);
    step({ name: 'app' });
    untilMissing();
    expect(diff.view().missingStreams).toMatchObject([
      { name: 'app', problem: 'it was deleted in the catalog once, and undeleted' },
    ]);
    expect(followable()).toEqual([]);
  });

  it('is not compared when its name is encoded in the key: a query node never lists it', () => {
    catalogHas({ name: 'web' }, { name: 'app' }, { name: 'Größe' });
    untilMissing({ '': ['web', 'app'] });
    expect(diff.view()).toMatchObject({
      missingCount: 0,
      unlistedCount: 0,
      problem: '',
      heldBack: '',
    });
  });
});

describe('the comparison', () => {
  it('reports nothing before the catalog has been listed', () => {
    expect(diff.beginComparison()).toEqual([]);
    diff.endComparison();
    expect(diff.view().problem).toBe('the catalog has not been listed yet');
  });

  it('reports nothing while the catalog does not fit, until a later listing fits', () => {
    const owned = new OwnedStreams({ ownersMax: 2, tenantsMax: 2 });
    diff = new CatalogDiff({ missingAfterMs: MISSING_AFTER_MS }, seededRandom(1), owned);
    catalogHas({ name: 'a' }, { name: 'b' }, { name: 'c' });
    look({ '': ['a', 'b', 'c'] });
    look({ '': ['a', 'b', 'c'] });
    expect(due()).toEqual([]);
    expect(diff.view().problem).toMatch(/more than 2 streams of Parseable/);
    catalogHas({ name: 'a' }, { tenant: 'x', name: 'b' });
    look({ '': ['a'], x: ['b'] });
    expect(diff.view().problem).toBe('');
    step({ tenant: 'y', name: 'b' });
    expect(diff.beginComparison()).toEqual([]);
  });

  it('also lists a tenant with only purged streams, because a name may live again', () => {
    catalogHas({ tenant: 'acme', name: 'api', state: 'PURGED' });
    expect(diff.beginComparison()).toEqual(['', 'acme']);
  });
});
