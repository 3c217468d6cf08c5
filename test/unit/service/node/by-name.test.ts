/** Commands with only a name, on the real catalog. A test can change the catalog between the node's read and its proposal. */
import { beforeEach, describe, expect, it } from 'vitest';
import { isHeldFor } from '../../../../src/service/catalog/guards/holds.js';
import { HOLDS_MAX } from '../../../../src/service/catalog/limits.js';
import { readStreamByIncarnation } from '../../../../src/service/catalog/queries.js';
import { needsChoice } from '../../../../src/service/catalog/streams/incarnations.js';
import type { Command, StreamRecord } from '../../../../src/service/catalog/types.js';
import type { ProposeResult } from '../../../../src/service/node/api/calls.js';
import { type ByNameDeps, proposeByName } from '../../../../src/service/node/calls/by-name.js';
import { assert } from '../../../../src/shared/assert.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { FakeReplica } from '../../../support/fake-node/replica.js';
import {
  adopt,
  approve,
  beginDrain,
  beginPurge,
  create,
  forget,
  hold,
  markDeleted,
  markPurged,
  pause,
  progress,
  release,
  retryPurge,
  setPolicy,
  undelete,
  uuid,
} from '../catalog/support/memory-catalog.js';

let replica: FakeReplica;
/** Each runs before one proposal. */
let interruptions: (() => unknown)[];

beforeEach(() => {
  replica = new FakeReplica();
  replica.raiseFeatureLevel();
  interruptions = [];
});

function call(command: Command, requestId?: string): Promise<ProposeResult> {
  assert(needsChoice(command), 'the command has only a name');
  const deps: ByNameDeps = {
    read: () => Promise.resolve(replica.reads),
    submit: async (chosen, id) => {
      await interruptions.shift()?.();
      return replica.apply(chosen, id);
    },
  };
  return proposeByName(deps, command, {
    requestId,
    deadlineMs: Infinity,
    signal: new AbortController().signal,
  });
}

const STEPS = ['ACTIVE', 'DELETED', 'PURGING', 'PURGED', 'FORGOTTEN'] as const;
type Step = (typeof STEPS)[number];

/** A new incarnation of `web`. */
function streamIn(step: Step, name = 'web'): number {
  const { incarnation } = replica.apply(create(name)).stream!;
  const moves = [
    () => replica.apply(markDeleted(name)),
    () => replica.apply(beginPurge(incarnation, replica.apply(beginDrain(incarnation)).index)),
    () => replica.apply(markPurged(incarnation)),
    () => replica.apply(forget(incarnation)),
  ];
  for (const move of moves.slice(0, STEPS.indexOf(step))) move();
  return incarnation;
}

const record = (incarnation: number): StreamRecord => readStreamByIncarnation(replica.catalog, incarnation)!;
const areHeld = (...incarnations: number[]): boolean[] =>
  incarnations.map((each) => record(each).hold !== undefined);
const changedBy = async (command: Command, requestId?: string): Promise<number | undefined> =>
  (await call(command, requestId)).stream?.incarnation;
const ambiguous = (...incarnations: number[]) => ({
  reason: 'INCARNATION_MISMATCH',
  metadata: { candidates: incarnations.join(',') },
});

describe('a hold by name', () => {
  const holdWeb = (requestId?: string) => call(hold('web'), requestId);

  it('covers every incarnation with data, and no longer name', async () => {
    const incarnations = [
      streamIn('PURGED'),
      streamIn('PURGING'),
      streamIn('DELETED'),
      streamIn('ACTIVE'),
      streamIn('ACTIVE', 'web2'),
    ];
    expect((await holdWeb()).stream?.incarnation).toBe(incarnations[3]);
    expect(areHeld(...incarnations)).toEqual([false, true, true, true, false]);
  });

  it.each(['PURGED', 'FORGOTTEN'] as const)(
    'finds the data behind a current incarnation that is %s',
    async (step) => {
      const old = streamIn('DELETED');
      streamIn(step);
      expect((await holdWeb()).stream).toMatchObject({ incarnation: old, hold: { reason: 'case 17' } });
    },
  );

  it('covers incarnations that appear after its read', async () => {
    const incarnations = [streamIn('ACTIVE')];
    interruptions.push(() => {
      replica.apply(markDeleted('web'));
      incarnations.push(streamIn('DELETED'), streamIn('ACTIVE'));
    });
    await holdWeb(uuid(1));
    expect(areHeld(...incarnations)).toEqual([true, true, true]);
  });

  it('holds the others if one is purged after its read, and is refused if none is left', async () => {
    const [purging, active, alone] = [streamIn('PURGING'), streamIn('ACTIVE'), streamIn('PURGING', 'api')];
    interruptions.push(() => replica.apply(markPurged(purging)));
    await holdWeb();
    expect(areHeld(active)).toEqual([true]);
    interruptions.push(() => replica.apply(markPurged(alone)));
    await expect(call(hold('api'))).rejects.toMatchObject({
      reason: 'PURGE_STARTED',
    });
  });

  it('has an unknown outcome if it is interrupted, and its repetition finishes it', async () => {
    const incarnations = [streamIn('DELETED'), streamIn('ACTIVE')];
    interruptions.push(() => Promise.reject(new SextonError('NO_LEADER', 'an election')));
    await expect(holdWeb(uuid(1))).rejects.toMatchObject({ reason: 'OUTCOME_UNKNOWN' });
    expect(areHeld(...incarnations)).toEqual([false, true]);
    await holdWeb(uuid(1));
    expect(areHeld(...incarnations)).toEqual([true, true]);
  });

  it('changes nothing when it is repeated after a release', async () => {
    const old = streamIn('DELETED');
    await holdWeb(uuid(1));
    await call(release('web'));
    const next = streamIn('ACTIVE');
    expect((await holdWeb(uuid(1))).stream?.incarnation).toBe(old);
    expect(areHeld(old, next)).toEqual([false, false]);
  });
});

it('a hold covers more incarnations than one round takes', async () => {
  const incarnations = Array.from({ length: 501 }, () => streamIn('DELETED'));
  await call(hold('web'));
  expect(areHeld(...incarnations)).not.toContain(false);
});

describe('any other command by name', () => {
  it('takes the only incarnation that it can apply to', async () => {
    replica.apply(setPolicy({ purgesPerHourMax: 2 }));
    streamIn('PURGED');
    const [blocked, waiting] = [streamIn('PURGING'), streamIn('DELETED'), streamIn('ACTIVE')];
    replica.apply(progress(blocked, { phase: 'BLOCKED', blockedReason: 'ACCESS_DENIED' }));
    replica.apply(hold('web', { incarnation: waiting }));
    replica.apply(pause('web', true, blocked));
    expect(await changedBy(retryPurge('web'))).toBe(blocked);
    expect(await changedBy(pause('web', false))).toBe(blocked);
    expect(await changedBy(approve('web'))).toBe(waiting);
    expect(await changedBy(release('web'))).toBe(waiting);
    await expect(call(undelete('web'))).rejects.toMatchObject({ reason: 'STREAM_EXISTS' });
  });

  it('pauses a purge rather than a sweep, also for a second time', async () => {
    replica.apply(markPurged(streamIn('PURGING'), { nextSweepTimeMs: 1 }));
    const [deleted] = [streamIn('DELETED'), streamIn('ACTIVE')];
    expect(await changedBy(pause('web', true))).toBe(deleted);
    expect(await call(pause('web', true))).toMatchObject({
      changed: false,
      stream: { incarnation: deleted },
    });
  });

  it.each<[Command, Step, (incarnation: number) => Command | undefined]>([
    [undelete('web'), 'DELETED', () => undefined],
    [approve('web'), 'DELETED', () => undefined],
    [pause('web', true), 'DELETED', () => undefined],
    [retryPurge('web', { discardNewWrites: true }), 'PURGING', () => undefined],
    [retryPurge('web', { discardNewWrites: true }), 'DELETED', () => undefined],
    [pause('web', false), 'DELETED', (incarnation) => pause('web', true, incarnation)],
    [release('web'), 'DELETED', (incarnation) => hold('web', { incarnation })],
  ])('$kind refuses to choose between two, and lists them', async (command, step, prepare) => {
    const incarnations = [streamIn(step), streamIn(step)];
    for (const each of incarnations.flatMap((one) => prepare(one) ?? [])) replica.apply(each);
    const before = incarnations.map(record);
    await expect(call(command, uuid(1))).rejects.toMatchObject(ambiguous(...incarnations));
    expect(incarnations.map(record)).toEqual(before);
  });

  it('takes the incarnation that has the etag', async () => {
    const [old] = [streamIn('DELETED'), streamIn('DELETED')];
    expect(await changedBy(undelete('web', { ifRevision: record(old).revision }))).toBe(old);
  });

  it('keeps its choice if residue is adopted after its read', async () => {
    const stream = streamIn('DELETED');
    interruptions.push(() => replica.apply(adopt('web', { prefix: 'web/0/', state: 'DELETED' })));
    expect(await changedBy(undelete('web'))).toBe(stream);
  });
});

describe('a request id', () => {
  it('repeats the first choice, although another incarnation is the only candidate now', async () => {
    const first = streamIn('DELETED');
    await call(pause('web', true), uuid(1));
    const second = streamIn('DELETED');
    expect(await changedBy(pause('web', true), uuid(1))).toBe(first);
    expect(record(second).purge.paused).toBe(false);
    await expect(call(pause('web', false), uuid(1))).rejects.toMatchObject({ reason: 'INVALID_ARGUMENT' });
  });

  it('repeats a refusal, and stops an earlier try that arrives after it', async () => {
    const [old, next] = [streamIn('DELETED'), streamIn('DELETED')];
    await expect(call(undelete('web'), uuid(1))).rejects.toMatchObject(ambiguous(old, next));
    expect(() => replica.apply(undelete('web', { incarnation: old }), uuid(1))).toThrow('request_id');
    replica.apply(beginDrain(next));
    await expect(call(undelete('web'), uuid(1))).rejects.toMatchObject({ reason: 'INCARNATION_MISMATCH' });
    expect(await changedBy(undelete('web'), uuid(2))).toBe(old);
  });

  it('repeats the refusal of an undelete whose incarnation has been purged since', async () => {
    const [old] = [streamIn('DELETED'), streamIn('ACTIVE')];
    await expect(call(undelete('web'), uuid(1))).rejects.toMatchObject({ reason: 'STREAM_EXISTS' });
    replica.apply(beginDrain(old));
    replica.apply(beginPurge(old, record(old).drainRevision!));
    replica.apply(markPurged(old));
    await expect(call(undelete('web'), uuid(1))).rejects.toMatchObject({ reason: 'STREAM_EXISTS' });
  });

  it('finds a try without an incarnation that is committed after its read', async () => {
    const stream = streamIn('DELETED');
    interruptions.push(() => replica.apply(undelete('web'), uuid(1)));
    expect(await changedBy(undelete('web'), uuid(1))).toBe(stream);
  });
});

it('a second hold covers every incarnation that has room, and reports one that has none', async () => {
  const holdFor = (reason: string): Command => ({
    kind: 'holdStream',
    tenant: '',
    name: 'web',
    incarnation: undefined,
    reason,
  });
  const full = streamIn('DELETED');
  for (let at = 0; at < HOLDS_MAX; at++) await call(holdFor(`case ${at}`));
  const others = [streamIn('DELETED'), streamIn('ACTIVE')];
  await call(holdFor('case 0'));
  await expect(call(holdFor('audit'))).rejects.toMatchObject({ reason: 'STREAM_HELD' });
  expect([full, ...others].map((each) => isHeldFor(record(each), 'audit'))).toEqual([false, true, true]);
});
