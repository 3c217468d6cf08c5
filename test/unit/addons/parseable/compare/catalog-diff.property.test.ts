/**
 * The comparison against a model that knows the complete history of a world. The comparison sees only listings, answers
 * and the watch. Every stream that it would adopt was listed twice and has no owner. Every stream that it reports
 * as missing was proved absent for long enough. In the end it finds all of both kinds.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { stepOf } from '../../../../../src/addons/parseable/catalog-step.js';
import { CatalogDiff } from '../../../../../src/addons/parseable/compare/catalog-diff.js';
import { seededRandom } from '../../../../support/clocks.js';
import { streamOf } from '../../../../support/parseable/fixtures.js';
import { cases } from '../../../../support/suite/random-cases.js';

const MISSING_AFTER_MS = 1_000;
const NAMES = ['a', 'b', 'c', 'd', 'e'];
const TENANTS = ['', 't'];
const PREFIXES = TENANTS.flatMap((tenant) =>
  NAMES.map((name) => (tenant === '' ? `${name}/` : `${tenant}/${name}/`)),
);

type Event =
  | {
      readonly kind: 'appear' | 'vanish' | 'create' | 'delete' | 'undelete' | 'drain' | 'purge';
      readonly at: number;
    }
  | { readonly kind: 'relist' }
  | { readonly kind: 'look'; readonly failing: number; readonly obstacles: readonly number[] };

const at = fc.nat(PREFIXES.length - 1);
const event: fc.Arbitrary<Event> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constantFrom(
        ...(['appear', 'vanish', 'create', 'delete', 'undelete', 'drain', 'purge'] as const),
      ),
      at,
    }),
  },
  { weight: 1, arbitrary: fc.constant({ kind: 'relist' as const }) },
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant('look' as const),
      /** Bit 1: the tenant '' cannot be listed; bit 2: 't'. Mostly both can. */
      failing: fc.constantFrom(0, 0, 0, 0, 0, 1, 2, 3),
      obstacles: fc.array(at, { maxLength: 1 }),
    }),
  },
);

/** What is remembered of one prefix. */
interface History {
  /** Of the tenant's listings, in a row up to now, those that had the name. */
  listedInRow: number;
  /** When it was last seen, or its incarnation changed: whatever was proved before is void. */
  voidMs: number;
  /** Times of answers that proved it absent, and of whatever breaks their row. */
  proofs: { readonly atMs: number; readonly isProof: boolean }[];
}

class World {
  readonly diff = new CatalogDiff({ missingAfterMs: MISSING_AFTER_MS }, seededRandom(1));
  readonly bucket = new Set<string>();
  readonly states = new Map<string, 'ACTIVE' | 'DELETED' | 'PURGING' | 'PURGED'>();
  readonly incarnations = new Map<string, number>();
  readonly histories = new Map<string, History>(
    PREFIXES.map((prefix) => [prefix, { listedInRow: 0, voidMs: -1, proofs: [] }]),
  );
  nowMs = 0;
  revision = 100;

  constructor() {
    this.relist();
  }

  take(each: Event): void {
    switch (each.kind) {
      case 'appear':
        this.bucket.add(PREFIXES[each.at]!);
        return;
      case 'vanish':
        this.bucket.delete(PREFIXES[each.at]!);
        return;
      case 'create':
        this.move(each.at, [undefined, 'PURGED'], 'ACTIVE');
        return;
      case 'delete':
        this.move(each.at, ['ACTIVE'], 'DELETED');
        return;
      case 'undelete':
        this.move(each.at, ['DELETED'], 'ACTIVE');
        return;
      case 'drain':
        this.move(each.at, ['DELETED'], 'PURGING');
        return;
      case 'purge':
        this.move(each.at, ['PURGING'], 'PURGED');
        return;
      case 'relist':
        this.relist();
        return;
      case 'look':
        this.look(each.failing, new Set(each.obstacles.map((one) => PREFIXES[one]!)));
    }
  }

  move(
    index: number,
    from: readonly (string | undefined)[],
    to: 'ACTIVE' | 'DELETED' | 'PURGING' | 'PURGED',
  ): void {
    const prefix = PREFIXES[index]!;
    const before = this.states.get(prefix);
    if (!from.includes(before)) return;
    this.revision += 1;
    if (to === 'ACTIVE' && before !== 'DELETED') this.incarnations.set(prefix, this.revision);
    this.states.set(prefix, to);
    this.announce(prefix);
  }

  announce(prefix: string): void {
    const [name = '', tenant = ''] = prefix.slice(0, -1).split('/').reverse();
    const incarnation = this.incarnations.get(prefix) ?? 0;
    const state = this.states.get(prefix) ?? 'PURGED';
    const step = stepOf(streamOf({ tenant, name, incarnation, state }));
    if (step !== undefined) this.diff.onStep(step);
  }

  relist(): void {
    this.diff.beginListing();
    for (const prefix of this.states.keys()) this.announce(prefix);
    this.diff.endListing();
  }

  look(failing: number, obstacles: ReadonlySet<string>): void {
    this.nowMs += 300;
    const { nowMs } = this;
    for (const tenant of this.diff.beginComparison()) {
      const mine = PREFIXES.filter((prefix) => (prefix.length > 2 ? 't' : '') === tenant);
      const lists = mine.filter((prefix) => this.bucket.has(prefix));
      const active = mine.filter((prefix) => this.states.get(prefix) === 'ACTIVE').length;
      const isFailed = (failing & (tenant === '' ? 1 : 2)) !== 0;
      if (isFailed) this.diff.notListed(tenant, 'fails');
      else
        this.diff.listed(
          tenant,
          lists.map((prefix) => prefix.slice(0, -1).split('/').at(-1)!),
          { nowMs, wallMs: nowMs },
        );
      const isWorthless = isFailed || (lists.length === 0 && active > 1);
      for (const prefix of mine) {
        const history = this.histories.get(prefix)!;
        if (isWorthless) history.proofs.push({ atMs: nowMs, isProof: false });
        else if (lists.includes(prefix)) {
          history.listedInRow += 1;
          history.voidMs = nowMs;
        } else history.listedInRow = 0;
      }
    }
    this.diff.endComparison();
    for (const stream of this.diff.missing.toAsk(nowMs)) {
      const isProof = !obstacles.has(stream.prefix);
      this.histories.get(stream.prefix)!.proofs.push({ atMs: nowMs, isProof });
      this.diff.missing.answered(stream, isProof ? undefined : 'a node holds it', nowMs);
    }
    this.check();
  }

  check(): void {
    for (const { prefix } of this.diff.added.due(this.nowMs)) {
      if (this.diff.isOwned(prefix)) continue; // The loop looks before it asks.
      expect(['PURGED', undefined]).toContain(this.states.get(prefix));
      expect(this.histories.get(prefix)!.listedInRow).toBeGreaterThanOrEqual(2);
    }
    for (const { tenant, name, incarnation } of this.diff.view().missingStreams) {
      const prefix = tenant === '' ? `${name}/` : `${tenant}/${name}/`;
      expect(this.states.get(prefix)).toBe('ACTIVE');
      expect(incarnation).toBe(this.incarnations.get(prefix));
      expect(this.wasProved(this.histories.get(prefix)!)).toBe(true);
    }
  }

  /** Two proofs that are far enough apart, and nothing between them that breaks the row or voids it. */
  wasProved({ proofs, voidMs }: History): boolean {
    let firstMs: number | undefined;
    return proofs.some(({ atMs, isProof }) => {
      if (atMs <= voidMs || !isProof) firstMs = undefined;
      else firstMs ??= atMs;
      return firstMs !== undefined && atMs - firstMs >= MISSING_AFTER_MS;
    });
  }
}

describe('the comparison of the catalog with what nodes list', () => {
  it('reports a stream only after the required observations, and reports every such stream eventually', async () => {
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 80 }), (events) => {
        const world = new World();
        for (const each of events) world.take(each);
        // One name of each tenant stays listed, so that no listing is empty.
        for (const prefix of ['a/', 't/a/']) world.bucket.add(prefix);
        for (let turn = 0; turn < 20; turn++) world.look(0, new Set());
        const isOwned = (prefix: string): boolean =>
          ![undefined, 'PURGED'].includes(world.states.get(prefix));
        const tenants = world.diff.beginComparison();
        const known = PREFIXES.filter((prefix) => prefix.length === 2 || tenants.includes('t'));
        expect(new Set(world.diff.added.due(world.nowMs).map(({ prefix }) => prefix))).toEqual(
          new Set(known.filter((prefix) => world.bucket.has(prefix) && !isOwned(prefix))),
        );
        const missing = PREFIXES.filter(
          (prefix) => world.states.get(prefix) === 'ACTIVE' && !world.bucket.has(prefix),
        );
        const active = [...world.states.values()].filter((state) => state === 'ACTIVE').length;
        expect(world.diff.view()).toMatchObject({
          missingCount: missing.length,
          unlistedCount: missing.length,
        });
        expect(world.diff.heldBack === undefined).toBe(missing.length * 2 <= active);
      }),
      { numRuns: cases(400) },
    );
  });
});
