/** Each row is a state of the hosts, often after a slip, and what a command then does or refuses. */
import { describe, expect, it } from 'vitest';
import { marksOn } from '../../../../src/addons/cluster/plan/marks.js';
import { placeIn, votersInTheWay } from '../../../../src/addons/cluster/plan/members.js';
import { planApply } from '../../../../src/addons/cluster/plan/plan-apply.js';
import { hostsAfter, planReplace } from '../../../../src/addons/cluster/plan/plan-replace.js';
import { planRestore, restoredCluster } from '../../../../src/addons/cluster/plan/plan-restore.js';
import { originOf, planTakeOver } from '../../../../src/addons/cluster/plan/plan-take-over.js';
import { blankHost, CHOSEN, directory, outcomeOf, PROGRAM, World } from './world.js';

type Row = [name: string, change: (world: World) => unknown, expected: string | RegExp];

function expectOutcome(outcome: string, expected: string | RegExp) {
  if (typeof expected === 'string') expect(outcome).toBe(expected);
  else expect(outcome).toMatch(expected);
}

function changed(change: (world: World) => unknown) {
  const world = new World();
  change(world);
  return world;
}

const apply = ({ facts, wanted }: World) => planApply(facts, wanted);
const FIRST_START = 'sendFiles a b c; installProgram a b c; check a b c; startTogether a b c; look again';
const NEWER = { ...PROGRAM, id: 'bbbbbbbbbbbb', version: '3.10.0' };
const restored = (clusterId: string, id: number) =>
  directory(clusterId, id, { isRestored: true, isInitialized: false });

function setUpByHand(world: World) {
  for (const host of world.hosts) {
    host.env = { ...host.env, SEXTON_DATA_DIR: '/var/lib/sexton' };
    host.directories = [{ ...host.directories[0]!, path: '/var/lib/sexton', featureLevel: 46 }];
    Object.assign(host, {
      program: undefined,
      installedProgramIds: [],
      process: { executable: '/usr/bin/node', environment: host.env },
    });
    world.versions.set(host.name, '3.0.0');
  }
  return world;
}

function hideMembers(world: World) {
  world.leader = undefined;
  for (const { name } of world.hosts) world.silentMembers.set(name, 'no answer');
  return world;
}

function loseEntries(world: World) {
  world.stop('c');
  world.host('c').directories = [directory('logs-1', 3, { condemnedAs: 'COMMITTED_ENTRIES_LOST' })];
}

describe('apply', () => {
  it.each<[string, Record<string, string>, boolean, boolean]>([
    ['another bucket', { SEXTON_OBJECT_STORE: 's3://lgos' }, true, true],
    ['another endpoint', { AWS_ENDPOINT_URL: 'http://other' }, true, true],
    ['a correction of a store that does not work', { SEXTON_OBJECT_STORE: 's3://right' }, false, false],
    [
      'a bucket that is given up',
      { SEXTON_OBJECT_STORE: 's3://new', SEXTON_BUCKET_REPLACES: 'id' },
      true,
      false,
    ],
    ['another setting', { SEXTON_LOG_LEVEL: 'debug' }, true, false],
  ])('looks for the marker, or not, before %s', (_name, settings, isStoreReady, needsMarker) => {
    const world = changed((w) => {
      w.wanted.chosenFor = () => ({ ...CHOSEN, ...settings });
      w.leader!.isStoreReady = isStoreReady;
    });
    expect(apply(world).steps.find(({ kind }) => kind === 'check')).toMatchObject({ needsMarker });
  });

  it('names a host that still has its member of a replaced cluster, and the others of that cluster', () => {
    expect(apply(new World()).notes).toEqual([]);
    const world = changed((w) => {
      w.members.pop();
      const old = { SEXTON_CLUSTER_ID: 'logs-0', SEXTON_MEMBERS: '1=a:7401,2=x:7401,3=c:7401' };
      Object.assign(w.host('c'), {
        env: { ...w.host('c').env, ...old },
        directories: [directory('logs-0', 3)],
      });
    });
    expect(apply(world).notes).toEqual([
      "c still has its member of logs-0, which logs-1 has replaced. Run 'systemctl disable --now sexton' on x.",
    ]);
  });

  it.each<Row>([
    ['blank hosts', (w) => w.blank(), FIRST_START],
    ['a second run', () => undefined, ''],
    [
      'a first run that was interrupted before the policy',
      (w) => (w.wanted.applied = { ...w.wanted.applied, hasRun: false }),
      'setFirstPolicy',
    ],
    [
      'a first run that has not recorded its start',
      (w) => (w.host('b').env = { ...w.host('b').env, SEXTON_JOIN: '' }),
      'updateMemberList b',
    ],
    [
      'a first start without one host',
      (w) => w.powerOff('c').blank().hosts.pop(),
      /^REFUSED: c cannot be reached.*needs every host/s,
    ],
    ['a changed setting', (w) => w.changeSetting(), 'check a b c; restart b c a'],
    [
      'a setting of one host',
      (w) => (w.wanted.chosenFor = (name) => ({ ...CHOSEN, ...(name === 'b' && { X: '1' }) })),
      'check b; restart b',
    ],
    [
      'a setting that a member has not read',
      (w) => (w.host('c').process = { ...w.host('c').process!, environment: {} }),
      'check c; restart c',
    ],
    [
      'a new program',
      (w) => (w.wanted.programs = [NEWER]),
      'installProgram a b c; check a b c; saveBackup; restart b c a',
    ],
    ['a revoked token', (w) => w.revokeBob(), 'sendFiles a b c'],
    [
      'a certificate that expires this year',
      (w) => (w.host('b').certificate = { expireTimeMs: w.facts.nowMs + 1e10, isTrusted: true }),
      'sendFiles b',
    ],
    [
      'the same without the key',
      (w) => (
        (w.host('b').certificate = { expireTimeMs: w.facts.nowMs + 1e10, isTrusted: true }),
        (w.wanted.canSign = false)
      ),
      '',
    ],
    ['--renew', (w) => (w.wanted.renews = true), 'sendFiles a b c'],
    [
      '--renew without the key',
      (w) => Object.assign(w.wanted, { renews: true, canSign: false }),
      /^REFUSED: a needs a new certificate/,
    ],
    ['a second authority', (w) => (w.wanted.authority = 'ours and new'), 'sendFiles a b c'],
    [
      'an authority that drops the old one',
      (w) => (
        (w.wanted.authority = 'new'),
        (w.host('a').certificate = { expireTimeMs: Infinity, isTrusted: false })
      ),
      /^REFUSED: ca.crt lacks/,
    ],
    [
      'a new host',
      (w) => w.newMachine('d'),
      'sendFiles d; installProgram d; check d; addMember d; start d; promote d; updateMemberList a b c',
    ],
    [
      'a host that is no longer listed',
      (w) => (w.hosts.pop(), (w.wanted.hosts = w.wanted.hosts.slice(0, 2))),
      /^REFUSED: member 3 at c:7401 is not in HOSTS/,
    ],
    [
      'a member that was removed by hand',
      (w) => (w.stop('c'), w.members.pop()),
      'updateMemberList a b; LEFT: sexton cluster replace c',
    ],
    ['a stopped member', (w) => w.stop('c'), 'start c'],
    [
      'a stopped member, and a changed setting',
      (w) => w.stop('c').changeSetting(),
      'check a b c; start c; restart b a',
    ],
    [
      'a member whose write has failed',
      (w) => (w.stop('c'), (w.host('c').exitStatus = 81)),
      'LEFT: sexton cluster apply',
    ],
    ['a stopped cluster', (w) => w.stop('a', 'b', 'c'), 'check a b c; startTogether a b c; look again'],
    [
      'a host that is down',
      (w) => w.powerOff('c').revokeBob().changeSetting(),
      'sendFiles a b; LEFT: sexton cluster apply',
    ],
    [
      'a new host while another is down',
      (w) => w.powerOff('c').newMachine('d'),
      'sendFiles d; LEFT: sexton cluster apply',
    ],
    [
      'two hosts that are down',
      (w) => (w.powerOff('b').powerOff('c'), w.revokeBob()),
      /^sendFiles a; LEFT.*LEFT: sexton cluster restore$/,
    ],
    ['a firewall before healthy members', (w) => hideMembers(w).changeSetting(), 'LEFT: sexton doctor'],
    [
      'a token that the members do not know yet',
      (w) => (hideMembers(w), Object.assign(w.wanted, { access: 'new', tokenIds: ['admin', 'bob', 'new'] })),
      'sendFiles a b c; look again',
    ],
    [
      'a host of another cluster',
      (w) => (w.host('c').authority = 'theirs'),
      /^REFUSED: c belongs to the cluster logs-1, and this directory does not have/,
    ],
    [
      'a host with unknown data',
      (w) => (w.hosts[2] = { ...blankHost('c'), directories: [directory('other-1', 1)] }),
      /^REFUSED: c belongs to the cluster other-1/,
    ],
    [
      'the files of a first run that failed, from another directory',
      (w) => (
        w.blank(),
        Object.assign(w.host('a'), {
          authority: 'theirs',
          access: 'x',
          certificate: { expireTimeMs: Infinity, isTrusted: false },
        })
      ),
      FIRST_START,
    ],
    [
      'a new system beside the old disk',
      (w) => (w.stop('c'), (w.hosts[2] = { ...blankHost('c'), directories: w.host('c').directories })),
      'sendFiles c; installProgram c; check c; start c',
    ],
    [
      'a disk that is not mounted',
      (w) => (w.host('b').isDiskUnmounted = true),
      /^REFUSED: b: .* not mounted/,
    ],
    [
      'a stale copy',
      (w) => Object.assign(w.host('b'), { access: 'admin', tokenIds: ['admin'] }),
      /^REFUSED: b: its access file did not come.*NEXT: sexton cluster init --from b$/,
    ],
    [
      'an edit on a host',
      (w) => (w.host('c').env = { ...w.host('c').env, X: '1' }),
      /^REFUSED: c: its settings did not come/,
    ],
    [
      'an edit that is also in the directory',
      (w) => (w.changeSetting(), (w.host('c').env = { ...w.host('c').env, SEXTON_LOG_LEVEL: 'debug' })),
      'check a b c; restart b c a',
    ],
    [
      'an old access file',
      (w) => (w.host('a').tokenRecord = { serial: 2, revokedIds: ['bob'] }),
      /^REFUSED: .*revoked.*NEXT: sexton token revoke bob$/,
    ],
    [
      'an old access file, for new machines',
      (w) => (w.blank(), (w.wanted.applied = { marks: [], revokedTokenIds: ['bob'], hasRun: true })),
      /^REFUSED: .*revoked/,
    ],
    ['an old program', (w) => (w.host('b').program = NEWER), /^REFUSED: b has Sexton 3.10.0.*--downgrade/],
    [
      'an old program of the same version',
      (w) => (w.host('b').program = { ...PROGRAM, featureLevel: 48 }),
      /^REFUSED: b has Sexton/,
    ],
    [
      'an old program, on a cluster by hand',
      (w) => (setUpByHand(w), w.versions.set('a', '4.0.0')),
      /^REFUSED: a has Sexton 4.0.0/,
    ],
    [
      '--downgrade',
      (w) => ((w.host('b').program = NEWER), (w.wanted.downgrades = true)),
      'check b; saveBackup; restart b',
    ],
    ['a wiped disk', (w) => w.wipe('c').changeSetting(), 'LEFT: sexton cluster replace c'],
    ['a damaged disk', (w) => (w.stop('c'), (w.host('c').exitStatus = 80)), 'LEFT: sexton cluster replace c'],
    ['a disk with writes that the others have lost', loseEntries, 'LEFT: sexton cluster restore'],
    ['two wiped disks', (w) => w.wipe('b', 'c'), 'LEFT: sexton cluster restore'],
    ['three wiped disks', (w) => w.wipe('a', 'b', 'c'), 'LEFT: sexton cluster restore'],
    [
      'three new machines',
      (w) => (w.blank(), (w.wanted.applied = { ...w.wanted.applied, hasRun: true })),
      'sendFiles a b c; LEFT: sexton cluster restore',
    ],
    [
      'an interrupted restore',
      (w) => (
        w.stop('a', 'b', 'c'),
        (w.host('b').directories = [directory('logs-1', 2), restored('logs-2', 2)])
      ),
      /^REFUSED: a restore is unfinished/,
    ],
    [
      'an old cluster that runs again',
      (w) => (w.host('b').directories = [directory('logs-1', 2), directory('logs-2', 2)]),
      /^REFUSED: the cluster logs-1 runs, although/,
    ],
    [
      'a cluster that was set up by hand',
      setUpByHand,
      'installProgram a b c; check a b c; saveBackup; restart b c a',
    ],
    [
      'a release before 3.0.0',
      (w) => (setUpByHand(w), (w.leader!.featureLevelMax = 45)),
      /^REFUSED: .*too old for a rolling upgrade/,
    ],
    [
      'another processor',
      (w) => (w.host('c').arch = 'arm64'),
      /^REFUSED: c needs the archive for arm64.*--program/,
    ],
    [
      'the host of a parseable run',
      (w) => (w.host('a').hasParseableMember = true),
      /^REFUSED: a has the member of 'sexton parseable run'/,
    ],
  ])('%s', (_name, change, expected) => {
    expectOutcome(
      outcomeOf(() => apply(changed(change))),
      expected,
    );
  });

  it('keeps the data of a cluster by hand where it is', () => {
    const world = changed(setUpByHand);
    const restarts = apply(world).steps.filter((step) => step.kind === 'restart');
    expect(restarts.map(({ dataDirectory }) => dataDirectory)).toEqual(Array(3).fill('/var/lib/sexton'));
  });

  it('lets only the first start found a cluster', () => {
    const joins = (world: World) =>
      apply(world).steps.flatMap((step) => (step.kind === 'startTogether' ? step.place.joins : []));
    expect(joins(changed((w) => w.blank()))).toEqual([false, false, false]);
    expect(joins(changed((w) => w.stop('a', 'b', 'c')))).toEqual([true, true, true]);
    const { facts } = new World();
    expect(placeIn(facts, facts.leader!, 'b', undefined).joins).toBe(true);
  });

  it('starts a stopped cluster with the members that replaced others, and only if the bucket is still its own', () => {
    const world = changed((w) => w.stop('a', 'b', 'c'));
    world.host('c').directories = [directory('logs-1', 3), directory('logs-1', 4)];
    const { steps } = apply(world);
    expect(steps[0]).toMatchObject({ kind: 'check', owners: ['logs-1'], needsStore: false });
    expect(steps.at(-1)).toMatchObject({
      place: { memberId: 4, members: [{ id: 1 }, { id: 2 }, { id: 4 }] },
    });
  });

  it('continues an interrupted first start, unless its hosts have changed', () => {
    const nameAfter = (knownDirectoryIds: string[]) => {
      const world = changed((w) => w.blank());
      world.host('a').directories = [directory('logs-1', 1, { isInitialized: false, knownDirectoryIds })];
      return apply(world).steps.find((step) => step.kind === 'startTogether')?.place.clusterId;
    };
    expect(nameAfter(['logs-1/1'])).toBe('logs-1');
    expect(nameAfter(['logs-1/1', 'of a host that has left'])).toBe('logs-2');
  });

  it('brings a host that was down up to date, and records the revoked token everywhere', () => {
    const world = changed((w) => w.revokeBob());
    const away = world.host('c');
    world.powerOff('c');
    const first = apply(world);
    expect(first.problems[0]?.message).toContain('accepts a revoked token');
    const tokenRecord = { serial: 2, revokedIds: ['bob'] };
    expect(first.steps[0]).toMatchObject({ tokens: tokenRecord });
    for (const host of world.hosts)
      Object.assign(host, { access: 'admin', tokenIds: ['admin'], tokenRecord });
    Object.assign(world, { hosts: [...world.hosts, away], unreachable: [] });
    world.wanted.applied = first.applied;
    expect(apply(world).steps[0]).toMatchObject({ kind: 'sendFiles', host: 'c', tokens: tokenRecord });
  });

  it('accepts both the old and the new state after an interruption, even if the directory changes again', () => {
    const world = changed((w) => w.changeSetting());
    world.wanted.applied = apply(world).applied;
    world.host('b').env = { ...world.host('b').env, SEXTON_LOG_LEVEL: 'debug' };
    world.wanted.chosenFor = () => ({ ...CHOSEN, SEXTON_LOG_LEVEL: 'warn' });
    expect(outcomeOf(() => apply(world))).toBe('check a b c; restart b c a');
  });

  it('waits for every other voter before a restart, but not for a learner', () => {
    const world = new World();
    world.member('b').isCaughtUp = false;
    const inTheWay = (host: string) => votersInTheWay(world.facts.leader!, host).map(({ id }) => id);
    expect([inTheWay('b'), inTheWay('c')]).toEqual([[], [2]]);
    world.member('b').isVoter = false;
    expect(inTheWay('c')).toEqual([]);
  });
});

describe('replace', () => {
  const learner = (w: World, name: string, directoryId: string) =>
    w.members.push({
      ...w.member('a'),
      id: 4,
      address: `${name}:7401`,
      directoryId,
      isVoter: false,
      isReachable: directoryId !== '',
    });

  it.each<Row>([
    [
      'a wiped disk',
      (w) => w.wipe('c'),
      'check c; removeMember c; addMember c; start c; promote c; updateMemberList a b',
    ],
    ['a damaged disk', (w) => (w.stop('c'), (w.host('c').exitStatus = 80)), /removeMember c; addMember c/],
    [
      'a running member that has lost a file',
      (w) => (w.member('c').isFaulty = true),
      /removeMember c; addMember c/,
    ],
    [
      'an interruption after the removal',
      (w) => (w.wipe('c'), w.members.pop()),
      'check c; addMember c; start c; promote c; updateMemberList a b',
    ],
    [
      'an interruption after the addition',
      (w) => (w.wipe('c'), w.members.pop(), learner(w, 'c', '')),
      'check c; start c; promote c; updateMemberList a b',
    ],
    [
      'an interruption before the promotion',
      (w) => (w.members.pop(), learner(w, 'c', 'logs-1/3')),
      'promote c; updateMemberList a b',
    ],
    ['a healthy member', () => undefined, ''],
    [
      'a member that is only stopped',
      (w) => w.stop('c'),
      /^REFUSED: c still has the data.*NEXT: sexton cluster apply$/,
    ],
    [
      'a member with writes that the others have lost',
      loseEntries,
      /^REFUSED: .*NEXT: sexton cluster restore$/,
    ],
    ['a machine that is off', (w) => w.powerOff('c'), /^REFUSED: c cannot be reached.*replace c NEW_HOST/s],
    ['no majority', (w) => w.wipe('b', 'c'), /^REFUSED: no leader answers/],
  ])('in place: %s', (_name, change, expected) => {
    const { facts, wanted } = changed(change);
    expectOutcome(
      outcomeOf(() => planReplace(facts, wanted, { old: 'c', successor: undefined }, undefined)),
      expected,
    );
  });

  const request = { old: 'c', successor: { name: 'd', user: undefined } };

  it('removes the old member only after the new one votes', () => {
    const world = new World();
    const leaving = world.newMachine('d', 'c');
    const steps =
      'sendFiles d; installProgram d; check d; writeHosts; addMember d; start d; promote d; removeMember c';
    const outcome = (old: typeof leaving) =>
      outcomeOf(() => planReplace(world.facts, world.wanted, request, old));
    expect(outcome(leaving)).toBe(`${steps}; stop c; updateMemberList a b`);
    expect(outcome(undefined)).toBe(`${steps}; updateMemberList a b`);
    expect(outcome({ ...leaving!, authority: 'theirs' })).not.toContain('stop c');
    expect(outcomeOf(() => apply(world))).toContain("'sexton cluster replace c d'");
  });

  it('does not shrink a cluster of three, but finishes a replacement that has four voters', () => {
    const world = new World();
    world.newMachine('d', 'c');
    const outcome = (name: string) =>
      outcomeOf(() =>
        planReplace(world.facts, world.wanted, { old: 'c', successor: { name, user: undefined } }, undefined),
      );
    expect(outcome('b')).toMatch(/^REFUSED: b has a member already/);
    world.members.push({ ...world.member('a'), id: 4, address: 'd:7401', directoryId: 'logs-1/4' });
    world.host('d').directories = [directory('logs-1', 4)];
    expect(outcome('d')).toContain('removeMember c');
  });

  it('keeps the old member while its successor has lost its disk', () => {
    const world = new World();
    world.newMachine('d', 'c');
    learner(world, 'd', 'gone');
    expect(outcomeOf(() => planReplace(world.facts, world.wanted, request, undefined))).toMatch(
      /^REFUSED: d: .*replace d$/,
    );
  });

  it('changes the hosts once, and keeps the user for ssh', () => {
    const after = hostsAfter(
      [
        { name: 'a', user: 'u' },
        { name: 'c', user: 'u' },
      ],
      request,
    );
    expect(after).toEqual([
      { name: 'a', user: 'u' },
      { name: 'd', user: 'u' },
    ]);
    expect(hostsAfter(after, request)).toEqual(after);
    expect(() => hostsAfter(after, { old: 'c', successor: undefined })).toThrow('c is not in HOSTS');
  });
});

describe('restore', () => {
  const RESTORES = 'check a b c; stop a b c; restore; look again';
  const RESTORES_NAMED = RESTORES.replace('stop', 'verifyBackup a; stop');

  it.each<[...Row, backup?: string]>([
    ['three wiped disks', (w) => w.wipe('a', 'b', 'c'), RESTORES],
    ['two wiped disks', (w) => w.wipe('b', 'c'), RESTORES],
    [
      'an interrupted restore',
      (w) => (
        w.stop('a', 'b', 'c'),
        (w.host('b').directories = [directory('logs-1', 2), restored('logs-2', 2)])
      ),
      RESTORES,
    ],
    ['a member with writes that the others have lost', loseEntries, RESTORES],
    ['a running cluster', () => undefined, ''],
    ['a running cluster, with --backup', () => undefined, '', 'x.backup'],
    ['a cluster that was just restored', (w) => (w.leader!.isOutdated = true), ''],
    ['the same, with a newer backup', (w) => (w.leader!.isOutdated = true), RESTORES_NAMED, 'x.backup'],
    ['a cluster behind a firewall', hideMembers, 'LEFT: sexton doctor', 'x.backup'],
    [
      'a cluster that is only stopped',
      (w) => w.stop('a', 'b', 'c'),
      /^REFUSED: most members.*NEXT: sexton cluster apply$/,
    ],
    ['the same, with --backup', (w) => w.stop('a', 'b', 'c'), RESTORES_NAMED, 'x.backup'],
    [
      'a host that is down',
      (w) => w.wipe('b').powerOff('c'),
      /^REFUSED: c cannot be reached.*needs every host/s,
    ],
  ])('%s', (_name, change, expected, backup) => {
    const { facts, wanted } = changed(change);
    expectOutcome(
      outcomeOf(() => planRestore(facts, wanted, backup)),
      expected,
    );
  });

  it('names the old members that are no longer listed, and expects a bucket that the hosts know', () => {
    const world = changed((w) => w.wipe('b', 'c').newMachine('d', 'c'));
    const { notes, steps } = planRestore(world.facts, world.wanted, undefined);
    expect(notes.join()).toContain('must never run again: c:7401');
    expect(steps.find(({ kind }) => kind === 'check')).toMatchObject({ owners: ['logs-1'] });
  });

  it.each([
    [{}, true],
    [{ SEXTON_BUCKET_REPLACES: 'unknown' }, false],
  ])(
    'demands the marker before it stops a member, unless the bucket is given up: %o',
    (settings, needsMarker) => {
      const world = changed((w) => (w.wipe('b', 'c').wanted.chosenFor = () => ({ ...CHOSEN, ...settings })));
      const { steps } = planRestore(world.facts, world.wanted, undefined);
      expect(steps.find(({ kind }) => kind === 'check' || kind === 'stop')).toMatchObject({ needsMarker });
    },
  );

  it('takes the bucket from its owner, under a name and with revisions that no cluster has used', () => {
    const { facts, wanted } = changed((w) => (w.host('a').directories = [restored('logs-3', 1)]));
    const chosen = { clusterId: 'logs-1', revision: 70 };
    expect(restoredCluster(facts, wanted, chosen, [], undefined)).toEqual({
      clusterId: 'logs-4',
      takeOverFrom: 'logs-1',
      afterRevision: 70,
    });
    const later = [{ clusterId: 'logs-5', revision: 1e12 + 5 }];
    expect(restoredCluster(facts, wanted, chosen, later, 'logs-5')).toEqual({
      clusterId: 'logs-6',
      takeOverFrom: 'logs-5',
      afterRevision: 1e12 + 5,
    });
    expect(restoredCluster(facts, wanted, chosen, [], 'logs-2').afterRevision).toBe(1e12);
  });
});

describe('init --from', () => {
  it('keeps differing settings apart, and lets the next apply replace what it has taken', () => {
    const { hosts } = changed((w) => (w.host('b').env = { ...w.host('b').env, SEXTON_LOG_LEVEL: 'debug' }));
    const { common, own, applied } = planTakeOver(hosts, undefined);
    expect(common).toEqual(CHOSEN);
    expect(Object.fromEntries(own)).toEqual({ a: {}, b: { SEXTON_LOG_LEVEL: 'debug' }, c: {} });
    expect(applied.marks).toEqual(hosts.flatMap(marksOn).sort());
  });

  it('takes the newest access file, even from a host that was down', () => {
    const { hosts } = changed((w) =>
      Object.assign(w.host('b'), { access: 'admin', tokenRecord: { serial: 2, revokedIds: ['bob'] } }),
    );
    expect(planTakeOver(hosts, undefined)).toMatchObject({
      access: 'admin',
      applied: { revokedTokenIds: ['bob'] },
    });
  });

  it('does not choose between access files that were changed by hand', () => {
    const { hosts } = changed((w) => (w.host('b').access = 'admin'));
    expect(() => planTakeOver(hosts, undefined)).toThrow('a and b have different access files');
  });

  it.each([
    [{ SEXTON_DATA_DIR: '/data' }, 'SEXTON_DATA_DIR must be'],
    [{ SEXTON_ACCESS_FILE: '/srv/access.json' }, 'SEXTON_ACCESS_FILE must be'],
    [{ SEXTON_MEMBERS: '1=a:7500' }, 'only members on port 7401'],
  ])('refuses %j', (variables, message) => {
    const host = new World().host('a');
    expect(originOf(host).hostNames).toEqual(['a', 'b', 'c']);
    expect(() => originOf({ ...host, env: { ...host.env, ...variables } })).toThrow(message);
  });
});
