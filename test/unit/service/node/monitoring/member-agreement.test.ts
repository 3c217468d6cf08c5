import { beforeEach, describe, expect, it } from 'vitest';
import {
  MemberAgreement,
  type MemberAgreementDeps,
} from '../../../../../src/service/node/monitoring/member-agreement.js';
import type { BucketTokens } from '../../../../../src/service/purge/store/bucket-tokens.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { VirtualClock } from '../../../../support/clocks.js';

class Bucket implements BucketTokens {
  keys = new Set<string>();
  isFull = false;
  isDown = false;
  isRetained = false;
  mirror: Bucket | undefined;

  copy(): Bucket {
    return Object.assign(new Bucket(), { keys: new Set(this.keys) });
  }

  async write(token: string) {
    await this.has(token);
    if (this.isFull) return { isRetained: false, refusal: 'no space' };
    this.keys.add(token);
    this.mirror?.keys.add(token);
    return { isRetained: this.isRetained };
  }

  has(token: string): Promise<boolean> {
    return this.isDown ? Promise.reject(new Error('no answer')) : Promise.resolve(this.keys.has(token));
  }
}

const IDS = [1, 2, 3];
const clock = new VirtualClock();
const running = new Map<number, MemberAgreement>();
let starts = 0;
let old: Bucket;

function start(memberId: number, tokens: Bucket | undefined, more: Partial<MemberAgreementDeps> = {}): void {
  const member = new MemberAgreement({
    memberId,
    tokens,
    clock,
    processEpoch: ++starts,
    logger: silentLogger,
    settings: [],
    members: () => IDS,
    voters: () => IDS,
    isSilent: (id) => !running.has(id),
    changed: () => undefined,
    fatal: (error) => expect.fail(String(error)),
    ...more,
  });
  running.set(memberId, member);
}

/** Returns the members that could have purged at some moment. */
async function run(seconds: number): Promise<number[]> {
  const purging = new Set<number>();
  for (let second = 0; second < seconds; second++) {
    for (const [id, member] of running) {
      for (const [from, other] of running) if (from !== id) member.receive(from, other.reportFor(id));
      if (member.bucketDoubt === undefined) purging.add(id);
      member.tick();
    }
    await new Promise((resolve) => setImmediate(resolve));
    clock.advanceSync(1_000);
  }
  return IDS.filter((id) => purging.has(id));
}

const alarmsAt = (id: number) =>
  running
    .get(id)
    ?.alarms.map(({ kind, message }) => `${kind}: ${message}`)
    .join('\n');

beforeEach(async () => {
  old = new Bucket();
  for (const id of IDS) start(id, old);
  await run(6);
});

describe('a member that was left on the old bucket', () => {
  it.each<[string, (moved: Bucket) => unknown]>([
    ['the new one is a complete copy', () => undefined],
    ['it has just started', () => start(3, old)],
    ['the old one is full', () => (old.isFull = true)],
    ['the new one is full', (moved) => (moved.isFull = true)],
    ['the old one is mirrored to the new one', (moved) => (old.mirror = moved)],
    ['one follower reports no comparison', () => start(2, undefined)],
    ['one follower agreed and has died', () => running.delete(2)],
  ])('may never purge if %s', async (_, change) => {
    const moved = old.copy();
    for (const id of [1, 2]) start(id, moved);
    change(moved);
    expect(await run(20)).not.toContain(3);
    expect(running.get(3)?.bucketDoubt?.isShown).toBe(true);
    expect(alarmsAt(1)).toMatch(/^SETTINGS_DIFFER: member 3 has another bucket than .*, or a cache/);
    start(3, moved);
    expect(await run(10)).toContain(3);
    expect(alarmsAt(1)).toBe('');
  });

  it('waits while the others cannot reach theirs', async () => {
    for (const id of [1, 2]) start(id, Object.assign(old.copy(), { isDown: true }));
    expect(await run(100)).toEqual([]);
    expect(running.get(1)?.storeProblem).toBe('no answer');
  });
});

it('finds a member that starts on a copy with all tokens, and lets the majority purge', async () => {
  start(3, old.copy());
  expect(await run(20)).toEqual([1, 2]);
  expect(alarmsAt(3)).toMatch(/member 3 has another bucket than members 1, 2/);
});

it('lets no majority purge from the first absent token on, nor while the moved member restarts', async () => {
  const moved = old.copy();
  start(3, moved);
  await run(4);
  expect(await run(20)).toEqual([]);
  start(3, moved);
  expect(await run(20)).toEqual([]);
  start(3, old);
  expect(await run(10)).toHaveLength(3);
});

it('names only the members for which the leader waits, and says that one of them is silent', async () => {
  start(2, Object.assign(old.copy(), { isDown: true }));
  start(3, old.copy());
  await run(5);
  expect(running.get(1)?.bucketDoubt?.message).toMatch(/does not list the test object of member 3 yet$/);
  await run(15);
  running.delete(3);
  expect(running.get(1)?.bucketDoubt?.message).toMatch(
    /than member 3, or a cache.*No report comes from member 3:/,
  );
});

it('accepts the successor of a token that its writer has removed, as version 1.2.0 does', async () => {
  start(3, old);
  await run(2);
  old.keys.clear();
  await run(3);
  start(2, old);
  await run(12);
  expect(IDS.map((id) => running.get(id)?.bucketDoubt)).toEqual([undefined, undefined, undefined]);
});

it('remembers the differing value of a member that is down', async () => {
  for (const id of [1, 2, 3])
    start(id, old, { settings: [{ name: '--backup-keep', value: id === 3 ? '28' : '1' }] });
  await run(1);
  running.delete(3);
  await run(10);
  expect(['--backup-keep', '--scan-every'].map((name) => running.get(1)?.differsIn(name))).toEqual([
    true,
    false,
  ]);
});

it('finds a mount that has been swapped under a running member', async () => {
  const mount = Object.assign(new Bucket(), { keys: old.keys });
  start(3, mount);
  expect(await run(10)).toEqual(IDS);
  mount.keys = new Set(old.keys);
  await run(320);
  expect(await run(1)).toEqual([]);
});

it('reports a member that alone cannot write', async () => {
  start(3, Object.assign(new Bucket(), { keys: old.keys, isFull: true }));
  await run(100);
  expect(IDS.map((id) => running.get(id)?.storeProblem)).toEqual([undefined, undefined, 'no space']);
});

it.each<[string, () => unknown]>([
  ['the store is full', () => (old.isFull = true)],
  ['a follower is down', () => running.delete(3)],
])('a new process purges quietly if %s', async (_, change) => {
  change();
  start(1, old);
  expect(await run(6)).toContain(1);
  await run(100);
  expect([alarmsAt(1), running.get(1)?.storeProblem]).toEqual(['', undefined]);
});

it('followers that report no comparison confirm nothing', async () => {
  for (const id of [2, 3]) start(id, undefined);
  start(1, old);
  expect(await run(100)).not.toContain(1);
});

it.each([
  [false, 9],
  [true, 3],
])('tokens are renewed every five minutes, unless they are retained: %s', async (isRetained, count) => {
  old.isRetained = isRetained;
  old.keys.clear();
  await run(1_000);
  expect(old.keys.size).toBe(count);
});

it('names the member and the setting after 30 s, whoever leads, until a rolling change is complete', async () => {
  const change = (id: number, value: string) =>
    start(id, old, { settings: [{ name: '--backup-to', value }], accessDigest: () => `hunter2 ${value}` });
  for (const id of IDS) change(id, id === 3 ? 'off' : '/b');
  await run(25);
  expect(alarmsAt(1)).toBe('');
  await run(10);
  expect(alarmsAt(1)).toMatch(
    /^SETTINGS_DIFFER: member 3 has --backup-to off \(members 1, 2: \/b\)\nACCESS_FILES_DIFFER: member 3 /,
  );
  expect(alarmsAt(1)).not.toContain('hunter2');
  expect(alarmsAt(3)).toBe(alarmsAt(1));
  change(3, '/b');
  start(2, undefined);
  await run(1);
  expect(alarmsAt(1)).toBe('');
});

describe('the backup location', () => {
  let listedMs: number | undefined;
  let has: () => Promise<boolean>;
  const found = () => Promise.resolve(true);

  beforeEach(async () => {
    listedMs = undefined;
    has = found;
    for (const id of IDS)
      start(id, old, {
        backupLocation: {
          description: `/mount-${id}`,
          newest: () => (id === 1 ? { name: 'b', listedMs: listedMs ?? clock.monotonicMs() } : undefined),
          has: () => (id === 3 ? has() : found()),
        },
      });
    await run(295);
  });

  it.each<[string, (repaired: Promise<boolean>) => Promise<boolean>]>([
    [
      'either the two have separate locations, even if the paths are equal, or listings are cached. Give all members one shared volume without such a cache, or one bucket and prefix',
      () => Promise.resolve(false),
    ],
    ['access denied', () => Promise.reject(new Error('access denied'))],
    ['the listing gets no answer. Check that mount or store on this member', (repaired) => repaired],
  ])('of a follower raises an alarm until it is repaired, and stops no purge: %s', async (cause, fault) => {
    let repair: (isFound: boolean) => void = () => undefined;
    has = () => fault(new Promise((resolve) => (repair = resolve)));
    await run(90);
    expect(alarmsAt(1)).toBe('');
    expect(await run(10)).toEqual(IDS);
    for (const id of IDS)
      expect(alarmsAt(id)).toBe(
        `SETTINGS_DIFFER: member 3 does not see the newest backup of member 1 in its --backup-to /mount-3: ${cause}`,
      );
    has = found;
    repair(true);
    await run(12);
    expect(alarmsAt(1)).toBe('');
  });

  it('does not differ if it fails for the leader too', async () => {
    listedMs = clock.monotonicMs();
    has = () => Promise.reject(new Error('refused'));
    await run(100);
    expect(alarmsAt(1)).toBe('');
  });
});
