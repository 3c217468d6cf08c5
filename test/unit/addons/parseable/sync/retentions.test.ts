/** The retentions that the helper changes: those of held streams, and that of `pstats`. */
import { describe, expect, it } from 'vitest';
import type { RetentionRules } from '../../../../../src/addons/parseable/node-answers.js';
import { suspensionOf } from '../../../../../src/service/bucket-layout/suspended-retention.js';
import { HOUR_MS, MINUTE_MS } from '../../../../../src/shared/time-units.js';
import { daysOf, RetentionWorld, rules } from './retention-world.js';

const FOR_EVER = 36_500;
const SOON_MS = 2 * MINUTE_MS;
const DEPLOYMENTS = [[['standalone']], [['query']], [['query', 'query']]] as const;

async function started(...kinds: readonly ('standalone' | 'query')[]) {
  const world = new RetentionWorld(...kinds);
  world.create('web', rules(7));
  await world.startHelper();
  await world.clock.advance(SOON_MS);
  const after = async (act: () => unknown, waitMs = SOON_MS) => {
    await act();
    await world.clock.advance(waitMs);
  };
  const days = (name = 'web') => world.retentions(name).map(daysOf);
  const everywhere = <T>(value: T) => [value, ...kinds.map(() => value)];
  return { world, after, days, everywhere, first: world.nodes[0]!, last: world.nodes.at(-1)! };
}

describe.each(DEPLOYMENTS)('a hold beside %j', (kinds) => {
  it('suspends the retention, and its release restores exactly that one', async () => {
    const { world, after, days, everywhere } = await started(...kinds);
    await after(() => world.hold('web'));
    expect(days()).toEqual(everywhere(FOR_EVER));
    expect(world.confirmations('web')).not.toContain(false);
    await after(() => world.release('web'));
    expect(world.retentions('web')).toEqual(everywhere(rules(7)));
    expect(world.confirmations('web')).not.toContain(true);
  });

  it('is restored by a later helper, also after the nodes have restarted', async () => {
    const { world, after, everywhere } = await started(...kinds);
    await after(() => world.hold('web'));
    world.stopHelper();
    world.release('web');
    world.changeLeader();
    for (const node of world.nodes) node.restart();
    await after(() => world.startHelper());
    expect(world.retentions('web')).toEqual(everywhere(rules(7)));
  });

  it.each([rules(30), []].map((chosen) => ({ chosen })))(
    'ends with what a user has set meanwhile: $chosen',
    async ({ chosen }) => {
      const { world, after, days, everywhere } = await started(...kinds);
      await after(() => world.hold('web'));
      await after(() => world.nodes.forEach((node) => node.set('web', chosen)));
      expect(days()).toEqual(everywhere(chosen.length === 0 ? undefined : FOR_EVER));
      await after(() => world.release('web'));
      expect(world.retentions('web')).toEqual(everywhere(chosen));
    },
  );

  it('changes nothing else, and asks no node about other streams', async () => {
    const { world, after, first } = await started(...kinds);
    world.create('plain');
    world.create('pstats');
    await after(() => world.hold('plain'), 2 * HOUR_MS);
    expect(world.confirmations('plain')).not.toContain(false);
    await after(() => world.release('plain'));
    expect(first.changedAt).toEqual([]);
    expect([...first.askedAbout]).toEqual(['plain']);
  });

  it('is not confirmed for a node that is away, until it returns', async () => {
    const { world, after, days, everywhere, last } = await started(...kinds);
    last.isUp = false;
    await after(() => world.hold('web'));
    expect(world.confirmations('web').at(-1)).toBe(false);
    await after(() => (last.isUp = true));
    expect(days()).toEqual(everywhere(FOR_EVER));
    await after(() => (last.isUp = false));
    expect(world.confirmations('web')).not.toContain(false);
    await after(() => world.release('web'));
    await after(() => (last.isUp = true));
    expect(world.retentions('web')).toEqual(everywhere(rules(7)));
  });

  it('suspends it while the bucket cannot be read, and confirms only later', async () => {
    const { world, after, days, everywhere } = await started(...kinds);
    world.isStoreDown = true;
    await after(() => world.hold('web'));
    expect(days()).toEqual(everywhere(FOR_EVER));
    expect(world.confirmations('web')).not.toContain(true);
    expect(world.problem).toMatch(/^web: .*the store is down/);
    await after(() => (world.isStoreDown = false));
    expect(world.confirmations('web')).not.toContain(false);
  });
});

describe.each(DEPLOYMENTS)('a hold while all of %j are down', (kinds) => {
  async function heldWhileDown(canWriteStore = true) {
    const stage = await started(...kinds);
    const { world, after } = stage;
    world.canWriteStore = canWriteStore;
    for (const node of world.nodes) node.isUp = false;
    await after(() => world.hold('web'), 3_000);
    return stage;
  }

  it('is in force at their start, and is confirmed only then', async () => {
    const { world, after, days, everywhere } = await heldWhileDown();
    expect([world.confirmations('web').includes(true), world.problem]).toEqual([false, undefined]);
    for (const node of world.nodes) node.restart();
    expect(days()).toEqual(everywhere(FOR_EVER));
    await after(() => undefined);
    expect(world.confirmations('web')).not.toContain(false);
    await after(() => world.release('web'));
    expect(world.retentions('web')).toEqual(everywhere(rules(7)));
  });

  it('leaves no suspension behind if they were only cut off until after the release', async () => {
    const { world, after, everywhere } = await heldWhileDown();
    await after(() => world.release('web'));
    expect(world.report?.unrestored).toHaveLength(1);
    await after(() => world.nodes.forEach((node) => (node.isUp = true)));
    expect([world.retentions('web'), world.report?.unrestored]).toEqual([everywhere(rules(7)), []]);
  });

  it('reports that the store cannot be written', async () => {
    const { world, days, everywhere } = await heldWhileDown(false);
    expect(days()).toEqual(everywhere(7));
    expect(world.problem).toMatch(/^web: .*access denied/);
  });

  it('is not needed while one of them answers', async () => {
    const { world, after, first } = await started(...kinds);
    world.canWriteStore = false;
    for (const node of world.nodes) node.isUp = node === first;
    await after(() => world.hold('web'));
    expect([world.confirmations('web')[0], world.problem]).toEqual([true, undefined]);
  });
});

describe.each([['standalone'], ['query']] as const)(
  'a change on a %s node that the helper has just asked',
  (kind) => {
    /** The user acts once: after a question to the node, while the bucket is read. */
    function interpose({ world, first }: Awaited<ReturnType<typeof started>>, chosen: RetentionRules): void {
      first.askedAbout.clear();
      world.onRead = () => {
        const second = (world.clock.wallMs() / 1_000) % 30;
        // At other times, the helper would not write to a standalone node.
        if (!first.askedAbout.has('web') || (kind === 'standalone' && (second < 12 || second >= 25))) return;
        world.onRead = () => undefined;
        first.set('web', chosen);
      };
    }

    it.each([rules(365), []].map((chosen) => ({ chosen })))(
      'outlasts the restoring: $chosen',
      async ({ chosen }) => {
        const stage = await started(kind);
        const { world, after, everywhere } = stage;
        await after(() => world.hold('web'));
        interpose(stage, chosen);
        await after(() => world.release('web'));
        expect([world.retentions('web'), world.report?.unrestored]).toEqual([everywhere(chosen), []]);
      },
    );
  },
);

describe('a restoring', () => {
  it('begins only when the leader shows it as pending, because only then does the gateway refuse changes', async () => {
    const { world, after, days, everywhere } = await started('query');
    await after(() => world.hold('web'));
    world.areReportsLost = true;
    await after(() => world.release('web'));
    expect(days()).toEqual(everywhere(FOR_EVER));
    await after(() => (world.areReportsLost = false));
    expect(days()).toEqual(everywhere(7));
  });
});

describe('a query node that loads the stream when the helper asks', () => {
  async function withIdleNode(retention: ReturnType<typeof rules>) {
    const stage = await started('query', 'query');
    stage.first.set('web', retention);
    stage.last.memory.delete('web');
    stage.world.ingestCopies.set('web', rules(3));
    return stage;
  }

  it.each([[], rules(30)].map((chosen) => ({ chosen })))(
    'revives no older retention than $chosen',
    async ({ chosen }) => {
      const { world, after } = await withIdleNode(chosen);
      await after(() => world.hold('web'));
      expect(daysOf(world.stored.get('web'))).toBe(chosen.length === 0 ? undefined : FOR_EVER);
      expect(world.confirmations('web')).toEqual([true, true]);
      await after(() => world.release('web'));
      expect(world.retentions('web')).toEqual([chosen, chosen, []]);
    },
  );

  it('revives none if it first answers after the confirmation of the other node', async () => {
    const { world, after, last } = await withIdleNode([]);
    last.isUp = false;
    await after(() => world.hold('web'));
    await after(() => (last.isUp = true));
    expect([world.stored.get('web'), world.confirmations('web')]).toEqual([[], [true, true]]);
  });

  it('is not taken for a user who sets a retention between the two readings', async () => {
    const { world, after, first } = await started('query');
    world.readMs = 10_000;
    await after(() => world.hold('web'), 15_000);
    await after(() => first.set('web', rules(90)));
    await after(() => world.release('web'));
    expect(world.retentions('web')).toEqual([rules(90), rules(90)]);
  });
});

describe('the work of the helper', () => {
  const names = Array.from({ length: 500 }, (_, at) => `s${at}`);

  it('does not grow with the streams that were never held', async () => {
    const world = new RetentionWorld('query');
    for (const name of names) world.create(name, rules(7));
    await world.startHelper();
    await world.clock.advance(SOON_MS);
    expect(world.cost.read).toBe(0);
    const { listed } = world.cost;
    world.create('web');
    world.hold('web');
    await world.clock.advance(SOON_MS);
    expect([world.confirmations('web'), world.cost]).toEqual([[true], { listed, read: 2 }]);
  });

  it('takes a new hold before the rest of a long pass', async () => {
    const { world, after } = await started('query');
    world.readMs = 100;
    for (const name of names) {
      world.create(name);
      world.hold(name);
    }
    await after(() => undefined, 5_000);
    await after(() => world.hold('web'), MINUTE_MS);
    expect([world.confirmations('web'), world.confirmations('s0')]).toEqual([[true], [false]]);
    await after(() => undefined, 10 * MINUTE_MS);
    expect(world.report?.safeHolds).toHaveLength(501);
  });

  it('suspends on a standalone node without waiting for a slow bucket, and confirms only from it', async () => {
    const { world, after, first } = await started('standalone');
    world.readMs = 1_000;
    for (const name of names) {
      world.create(name, rules(7));
      world.hold(name);
    }
    await after(() => undefined, 45_000);
    expect(names.filter((name) => daysOf(first.memory.get(name)) !== FOR_EVER)).toEqual([]);
    expect(world.report?.safeHolds).toEqual([]);
    await after(() => undefined, 10 * MINUTE_MS);
    expect(world.report?.safeHolds).toHaveLength(500);
  });
});

describe('a standalone node', () => {
  it('gets no change near its uploads', async () => {
    const { world, after, first } = await started('standalone');
    for (let round = 0; round < 15; round++) {
      await after(() => world.hold('web'), MINUTE_MS + 1_000);
      await after(() => world.release('web'), MINUTE_MS + 1_000);
    }
    expect(first.changedAt).toHaveLength(30);
    expect(first.changedAt.filter((second) => second % 30 < 12 || second % 30 >= 25)).toEqual([]);
  });

  it('is never confirmed while an upload undoes the change in the bucket', async () => {
    const { world, after, days, first } = await started('standalone');
    first.slowUploads = 2;
    world.hold('web');
    while (first.slowUploads >= 0) {
      expect(world.confirmations('web')).toEqual([false]);
      await world.clock.advance(1_000);
    }
    await after(() => undefined);
    expect([days(), world.confirmations('web')]).toEqual([[FOR_EVER, FOR_EVER], [true]]);
    first.slowUploads = 1;
    await after(() => world.release('web'));
    expect(world.retentions('web')).toEqual([rules(7), rules(7)]);
  });
});

describe('query nodes that disagree', () => {
  it('each get their own retention back, and the longest is stored', async () => {
    const { world, after, first } = await started('query', 'query');
    first.set('web', rules(30));
    await after(() => world.hold('web'));
    await after(() => world.release('web'));
    expect(world.retentions('web')).toEqual([rules(30), rules(30), rules(7)]);
  });

  it('let a node start safely that alone had the retention', async () => {
    const { world, after, days, first, last } = await started('query', 'query');
    first.memory.delete('web');
    last.isUp = false;
    await after(() => world.hold('web'));
    last.restart();
    expect(days()).toEqual([FOR_EVER, FOR_EVER, FOR_EVER]);
    await after(() => world.release('web'));
    expect(days()).toEqual([7, 7, 7]);
  });

  it('keep in the bucket what a user sets right after the release', async () => {
    const { world, after, first } = await started('query', 'query');
    await after(() => world.hold('web'));
    world.release('web');
    await after(() => first.set('web', rules(90)));
    expect(world.retentions('web')).toEqual([rules(90), rules(90), rules(7)]);
  });
});

describe('a suspended retention', () => {
  it.each(['isPaused', 'isRecovering', 'hasOldLeader'] as const)(
    'stays while the catalog may lack a hold: %s',
    async (doubt) => {
      const { world, after, days } = await started('query');
      await after(() => world.hold('web'));
      world[doubt] = true;
      await after(() => world.release('web'), 2 * HOUR_MS);
      expect(days()).toEqual([FOR_EVER, FOR_EVER]);
      expect(world.report?.restoreProblem).toMatch(/^web: .*(paused|recovery)/);
      await after(() => (world[doubt] = false));
      expect(days()).toEqual([7, 7]);
    },
  );

  it('is left to a purge that the release resumes', async () => {
    const { world, after, first } = await started('query');
    world.change('web', { state: 'PURGING' });
    await after(() => world.hold('web'));
    first.askedAbout.clear();
    await after(() => world.release('web'));
    expect([...first.askedAbout]).toEqual([]);
  });

  it('counts as a new rule once a user has changed its duration', async () => {
    const { world, after, first } = await started('query');
    await after(() => world.hold('web'));
    const edited = rules(30, first.memory.get('web')?.[0]?.description);
    await after(() => first.set('web', edited));
    await after(() => world.release('web'));
    expect(world.retentions('web')).toEqual([edited, edited]);
  });

  it('stays if this catalog never held the stream', async () => {
    const world = new RetentionWorld('query');
    world.create('web', suspensionOf(rules(7)));
    await world.startHelper();
    await world.clock.advance(2 * HOUR_MS);
    expect(world.retentions('web').map(daysOf)).toEqual([FOR_EVER, FOR_EVER]);
  });

  it('of version 2.0.0 is restored', async () => {
    const world = new RetentionWorld('query');
    const description = `Suspended by Sexton while the stream is held. Afterwards: ${JSON.stringify(rules(7))}`;
    world.create('web', rules(FOR_EVER, description));
    world.create('archive', rules(FOR_EVER));
    world.hold('web');
    world.release('web');
    await world.startHelper();
    await world.clock.advance(SOON_MS);
    expect([world.stored.get('web'), world.stored.get('archive')]).toEqual([rules(7), rules(FOR_EVER)]);
  });
});

it("confirms a hold on a stream with Sexton's own prefix, and leaves Parseable's stream of that name alone", async () => {
  const { world, after, days } = await started('query');
  world.change('web', { prefix: 'web/2/' });
  await after(() => world.hold('web'));
  expect([days(), world.confirmations('web')]).toEqual([[7, 7], [true]]);
});

describe.each(DEPLOYMENTS)('pstats beside %j', (kinds) => {
  it.each([
    { graceDays: 7, expected: 5 },
    { graceDays: 1, expected: 1 },
  ])(
    'gets $expected days at the first delete, with a grace period of $graceDays',
    async ({ graceDays, expected }) => {
      const { world, after, days, everywhere } = await started(...kinds);
      world.graceDays = graceDays;
      await after(() => world.create('pstats'));
      expect(days('pstats')).toEqual(everywhere(undefined));
      await after(() => world.delete('web'));
      expect(days('pstats')).toEqual(everywhere(expected));
      expect(days()).toEqual(everywhere(7));
    },
  );

  it("keeps the user's retention, also if only a node remembers it", async () => {
    const { world, after, everywhere } = await started(...kinds);
    world.create('pstats', rules(90));
    await after(() => world.delete('web'));
    await after(() => world.stored.set('pstats', []), 2 * HOUR_MS);
    expect(world.retentions('pstats')).toEqual(everywhere(rules(90)));
  });

  it('gets it when the nodes return, and again after it was created anew', async () => {
    const { world, after, days, everywhere } = await started(...kinds);
    world.create('pstats');
    for (const node of world.nodes) node.isUp = false;
    await after(() => world.delete('web'));
    await after(() => world.nodes.forEach((node) => node.restart()));
    expect(days('pstats')).toEqual(everywhere(5));
    await after(() => world.create('pstats'), HOUR_MS + SOON_MS);
    expect(days('pstats')).toEqual(everywhere(5));
  });
});
