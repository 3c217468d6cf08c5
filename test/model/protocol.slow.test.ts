/**
 * The protocol holds with all its rules, in both layouts, and breaks without each of them. What breaks is in
 * `counterexamples/`, compared line by line: when a file changes, the protocol has. `npx vitest run -u test/model` (with
 * the options of docs/internals/model.md) rewrites the files; commit that only if you can say why.
 */
import { describe, expect, it } from 'vitest';
import { counterexampleFile, counterexampleText } from './counterexample.js';
import { isOver, residue, successors } from './protocol.js';
import { ALL_RULES, RULE_NAMES, without, type Rule } from './rules.js';
import { search, type SearchResult } from './search.js';
import { encode, initialState } from './state.js';
import type { Config } from './step.js';

const STATES_MAX = 100_000;
const STEPS_MAX = 22;

/** What a prefix for each incarnation does without: that is why it is the default. */
const FOR_REUSED_PREFIXES: readonly Rule[] = [
  'prefixOwner',
  'quorumRound',
  'reusableAfter',
  'storeExpiry',
  'sweepFence',
];

/** The state space that shows what a rule is for. */
type Space = Omit<Config, 'rules'>;

const WORST = {
  deposedPrepares: true,
  withStray: false,
  withForgettingNode: false,
  withRecreated: 'never',
  withStop: 'never',
  withRestore: false,
  drainedAt: 'drain',
} as const;
const OWN: Space = { layout: 'own', ...WORST };
const REUSED: Space = { layout: 'reused', ...WORST };
const STRAY: Space = { ...REUSED, withStray: true };
const FORGETTING: Space = { ...OWN, withForgettingNode: true };
const RECREATED: Space = { ...STRAY, withRecreated: 'anytime' };
const RECREATED_BETWEEN_REQUESTS: Space = { ...STRAY, withRecreated: 'betweenRequests' };
const HELD: Space = { ...FORGETTING, withStop: 'hold' };
const PAUSED: Space = { ...FORGETTING, withStop: 'pause' };
const RESTORED: Space = { ...STRAY, withRestore: true };

const SHOWN_IN: Readonly<Partial<Record<Rule, Space>>> = {
  prefixOwner: REUSED,
  quorumRound: REUSED,
  reusableAfter: REUSED,
  storeExpiry: REUSED,
  sweepFence: STRAY,
  pointOfNoReturn: FORGETTING,
  drainFirst: FORGETTING,
  coversEarlier: FORGETTING,
  takenUpAgain: FORGETTING,
  metadataLook: RECREATED,
  recurringKeys: RECREATED,
  metadataLookAgain: RECREATED_BETWEEN_REQUESTS,
  holdStopsDrain: HELD,
  holdStopsDeletes: HELD,
  pauseStopsDeletes: PAUSED,
  helperAsksGate: PAUSED,
  lostSuccessor: RESTORED,
};

function explore(config: Config): SearchResult {
  return search(
    {
      initial: initialState(config),
      encode,
      successors: (state) => successors(state, config),
      violation: (state) => residue(state, config),
      goal: (state) => isOver(state, config),
    },
    STATES_MAX,
  );
}

const HOLDS = { counterexample: undefined, dead: undefined };

describe('with every rule', () => {
  it('a prefix for each incarnation: nothing too early, nothing left behind, no dead end', () => {
    expect(explore({ ...OWN, rules: ALL_RULES })).toMatchObject(HOLDS);
  });

  it('one prefix for both incarnations: the same, and nothing of what the model can do is missing', () => {
    const result = explore({ ...REUSED, rules: ALL_RULES });
    expect(result).toMatchObject(HOLDS);
    expect([...result.actions].sort()).toMatchInlineSnapshot(`
      [
        "beginDrain",
        "beginPurge",
        "closeSession",
        "confirmLeadership",
        "createStream",
        "deleteDies",
        "deleteLands",
        "deleteTimesOut",
        "expireSession",
        "fencePasses",
        "gracePasses",
        "guardAdmits",
        "keepAlive",
        "leadershipChanges",
        "leaseRunsOut",
        "list",
        "markDeleted",
        "markPurged",
        "openSession",
        "prepareDelete",
        "proposeBeginDrain",
        "proposeBeginPurge",
        "proposeExpireSession",
        "sendDelete",
        "takeOver",
        "undelete",
        "uploadAnswered",
        "uploadDeadlinePasses",
        "uploadLands",
        "uploadLost",
        "uploadSucceeds",
        "watchDelivers",
      ]
    `);
  });

  it('one prefix for both incarnations, and a node without a session: its write is swept, and no sweep hits incarnation 2', () => {
    expect(explore({ ...STRAY, rules: ALL_RULES })).toMatchObject(HOLDS);
  });

  it('a session that reports at the tombstone: the same, also across an undelete', () => {
    expect(explore({ ...OWN, drainedAt: 'tombstone', rules: ALL_RULES })).toMatchObject(HOLDS);
  });

  it('a node that forgets streams: it loses nothing of a stream that comes back, and leaves nothing behind', () => {
    const result = explore({ ...FORGETTING, rules: ALL_RULES });
    expect(result).toMatchObject(HOLDS);
    for (const action of ['askToForget', 'takeUp', 'forgotten', 'undelete', 'markPurged'])
      expect(result.actions).toContain(action);
  });

  it.each([
    ['a store with conditions', RECREATED],
    ['a store without, and requests that die soon', RECREATED_BETWEEN_REQUESTS],
  ])('a new incarnation behind the catalog, %s: nothing of it is deleted, and it is adopted', (_, space) => {
    const result = explore({ ...space, rules: ALL_RULES });
    expect(result).toMatchObject(HOLDS);
    expect(result.actions).toContain('streamRecreated');
  });

  it.each([
    ['holdStream', HELD],
    ['setPurgePaused', PAUSED],
    ['restore', RESTORED],
  ])('P13: %s at any time: nothing is destroyed against it, and the purge can still end', (action, space) => {
    const result = explore({ ...space, rules: ALL_RULES });
    expect(result).toMatchObject(HOLDS);
    expect(result.actions).toContain(action);
  });
});

describe('without one rule', () => {
  for (const off of RULE_NAMES) {
    const space = SHOWN_IN[off] ?? OWN;
    it(`${off} (${space.layout}): a counterexample`, async () => {
      const config: Config = { ...space, rules: without(off) };
      const result = explore(config);
      expect(result.counterexample?.steps.length).toBeLessThanOrEqual(STEPS_MAX);
      await expect(counterexampleText(off, config, result)).toMatchFileSnapshot(counterexampleFile(off));
    });
  }
});

describe('what a rule is not needed for', () => {
  it('a prefix for each incarnation needs neither the quorum round nor any fence', () => {
    const rules = without(...FOR_REUSED_PREFIXES);
    expect(explore({ ...OWN, rules })).toMatchObject(HOLDS);
  });

  it('one prefix for both incarnations needs no quorum round if a deposed leader prepares nothing new', () => {
    const rules = without('quorumRound');
    expect(explore({ ...REUSED, rules, deposedPrepares: false })).toMatchObject(HOLDS);
  });

  it('a hold needs the quorum round even so: a deposed leader does not know of it', () => {
    const { counterexample } = explore({ ...HELD, rules: without('quorumRound') });
    expect(counterexample?.broken).toBe('a delete is sent during a hold');
  });

  it('a store that honours conditions needs no second look', () => {
    expect(explore({ ...RECREATED, rules: without('metadataLookAgain') })).toMatchObject(HOLDS);
  });

  it('the point of no return is needed without any node that forgets too: a delete takes what came back', () => {
    const { counterexample } = explore({ ...OWN, rules: without('pointOfNoReturn') });
    expect(counterexample?.broken).toContain('deleted too early');
  });
});
