import { describe, expect, it } from 'vitest';
import { FLOOR_LEVEL, NEWEST_LEVEL } from '../../../../../src/service/catalog/features.js';
import { featureLevelWrite } from '../../../../../src/service/catalog/cluster/feature-level.js';
import {
  judgePeer,
  wasRemoved,
  type MemberKnowledge,
} from '../../../../../src/service/node/membership/identity.js';
import type { Configuration, Member } from '../../../../../src/service/raft/types.js';
import type { NodeStorage } from '../../../../../src/service/storage/node-storage.js';
import type { HandshakeInfo } from '../../../../../src/service/transport/transport.js';

const directory = (id: number): string => String(id).repeat(32);
const member = (id: number, directoryId = directory(id)): Member => ({
  id,
  address: `host-${id}:7401`,
  directoryId,
});
const configuration = (...ids: readonly number[]): Configuration => ({
  voters: ids.map((id) => member(id)),
  learners: [],
});

/** Only what judging needs. */
function storage(known: Readonly<Record<number, string>> = {}, agreed?: Uint8Array) {
  const knownDirectories = new Map(Object.entries(known).map(([id, each]) => [Number(id), each]));
  const stored = {
    identity: { clusterId: 'logs', memberId: 1, directoryId: directory(1) },
    membership: { initialized: true, knownDirectories },
    catalog: { get: () => agreed },
    recordDirectory: (id: number, directoryId: string) => {
      knownDirectories.set(id, directoryId);
      return Promise.resolve();
    },
  };
  return { ...stored, known: knownDirectories } as unknown as NodeStorage & {
    readonly known: Map<number, string>;
  };
}

const peer = (from: number, fields: Partial<HandshakeInfo> = {}): HandshakeInfo => ({
  clusterId: 'logs',
  from,
  to: 1,
  directoryId: directory(from),
  initialized: true,
  knownDirectories: new Map(),
  featureLevelMax: NEWEST_LEVEL,
  ...fields,
});

const knows = (committed: Configuration, inForce = committed): MemberKnowledge => ({
  kind: 'member',
  committed,
  inForce,
});

async function judged(
  who: HandshakeInfo,
  knowledge: MemberKnowledge,
  at: NodeStorage = storage(),
): Promise<string> {
  return (await judgePeer(at, who, knowledge))?.refusal ?? 'let in';
}

describe('a peer', () => {
  const three = knows(configuration(1, 2, 3));

  it('must know the feature level that the cluster has agreed on', async () => {
    const agreed = featureLevelWrite({ level: NEWEST_LEVEL, programVersion: '2.0.0' }).value;
    const here = storage({}, agreed);
    expect(await judged(peer(2, { featureLevelMax: NEWEST_LEVEL }), three, here)).toBe('let in');
    expect(await judged(peer(2, { featureLevelMax: NEWEST_LEVEL - 1 }), three, here)).toBe('PROGRAM_TOO_OLD');
    // A program without levels knows only the older refusal.
    expect(await judgePeer(here, peer(2, { featureLevelMax: undefined }), three)).toEqual({
      refusal: 'PROTOCOL_MISMATCH',
      message: expect.stringMatching(
        /the program of member 2 knows only .*: use version 2\.0\.0 or newer$/,
      ) as string,
    });
  });

  it('that is too old for a rolling upgrade is refused, but not ended while it knows the agreed level', async () => {
    const here = storage({}, featureLevelWrite({ level: 43, programVersion: '1.1.0' }).value);
    for (const knowledge of [three, { kind: 'firstStart' }, { kind: 'joining' }] as const)
      expect(await judged(peer(2, { featureLevelMax: FLOOR_LEVEL - 1 }), knowledge, here)).toBe(
        'PROTOCOL_MISMATCH',
      );
    expect(await judged(peer(2, { featureLevelMax: FLOOR_LEVEL }), three, here)).toBe('let in');
  });

  it('of another cluster, or that wanted somebody else, is refused by everyone', async () => {
    for (const knowledge of [three, { kind: 'firstStart' }, { kind: 'joining' }] as const) {
      expect(await judged(peer(2, { clusterId: 'other' }), knowledge)).toBe('CLUSTER_MISMATCH');
      expect(await judged(peer(2, { to: 3 }), knowledge)).toBe('WRONG_MEMBER');
    }
  });

  it('may ask any member, and is judged by the rest', async () => {
    expect(await judged(peer(4, { to: undefined, initialized: false }), three)).toBe('let in');
    expect(await judged(peer(2, { to: undefined, directoryId: directory(9) }), three)).toBe(
      'DIRECTORY_MISMATCH',
    );
  });

  it('with the directory that is bound to it is let in, with any other refused', async () => {
    expect(await judged(peer(2), three)).toBe('let in');
    expect(await judged(peer(2, { directoryId: directory(9) }), three)).toBe('DIRECTORY_MISMATCH');
  });

  it('is bound by what was recorded at the first start too, and by an entry not yet committed', async () => {
    const recorded = storage({ 4: directory(9) });
    expect(await judged(peer(4), knows(configuration(1, 2, 3)), recorded)).toBe('DIRECTORY_MISMATCH');
    const added = knows(configuration(1, 2, 3), configuration(1, 2, 3, 4));
    expect(await judged(peer(4, { directoryId: directory(9) }), added)).toBe('DIRECTORY_MISMATCH');
    expect(await judged(peer(4), added)).toBe('let in');
  });

  it('that is not known, or not bound yet, is let in: this node may lag, and the peer may lead', async () => {
    expect(await judged(peer(4), three)).toBe('let in');
    const unbound = { voters: [member(1)], learners: [{ ...member(4), directoryId: undefined }] };
    expect(await judged(peer(4), knows(unbound))).toBe('let in');
    expect(await judged(peer(4), knows({ voters: [], learners: [] }))).toBe('let in');
  });

  it('that was removed is refused once that is committed, and not before', async () => {
    const before = configuration(1, 2, 3);
    const after = { ...configuration(1, 2), highestId: 3 };
    expect(await judged(peer(3), knows(before, after))).toBe('let in');
    expect(await judged(peer(3), knows(after))).toBe('NOT_A_MEMBER');
    // Whatever disk it comes with.
    expect(await judged(peer(3, { directoryId: directory(9) }), knows(after))).toBe('NOT_A_MEMBER');
    expect(await judged(peer(4), knows(after))).toBe('let in');
  });

  it('that began with another backup, or with none, is refused in the first start, and not recorded', async () => {
    const restored = storage();
    Object.assign(restored.membership, { restoredFrom: 'a'.repeat(32) });
    const firstStart = { kind: 'firstStart' } as const;
    expect(await judged(peer(2), firstStart, restored)).toBe('BACKUP_MISMATCH');
    expect(await judged(peer(2, { restoredFrom: 'b'.repeat(32) }), firstStart, restored)).toBe(
      'BACKUP_MISMATCH',
    );
    const starting = peer(2, { initialized: false, restoredFrom: 'a'.repeat(32) });
    expect(await judged(starting, firstStart)).toBe('BACKUP_MISMATCH');
    expect([...restored.known]).toEqual([]);
    expect(await judged(peer(2, { restoredFrom: 'a'.repeat(32) }), firstStart, restored)).toBe('let in');
    // The Hello of a peer that has finished its first start names no backup.
    expect(await judged(peer(2), firstStart, restored)).toBe('let in');
    // A member that was added later never had the backup.
    expect(await judged(peer(2), three, restored)).toBe('let in');
  });

  it('is recorded only during the first start, and the first directory is kept permanently', async () => {
    const first = storage();
    expect(await judged(peer(2, { initialized: false }), { kind: 'firstStart' }, first)).toBe('let in');
    expect(await judged(peer(2, { directoryId: directory(9) }), { kind: 'firstStart' }, first)).toBe(
      'DIRECTORY_MISMATCH',
    );
    const other = storage();
    await judged(peer(2), { kind: 'joining' }, other);
    await judged(peer(4), three, other);
    // The leader of a running cluster asks a new member, also if that cluster was restored.
    expect(await judged(peer(2, { restoredFrom: 'a'.repeat(32) }), { kind: 'firstStart' }, other)).toBe(
      'let in',
    );
    await judged(peer(2), { kind: 'firstStart' }, other);
    expect([...other.known]).toEqual([]);
  });
});

describe('wasRemoved', () => {
  it('distinguishes a removed id from one that is not used yet', () => {
    const after = { ...configuration(1, 2), highestId: 5 };
    expect([1, 2, 3, 5, 6].map((id) => wasRemoved({ committed: after, inForce: after }, id))).toEqual([
      false,
      false,
      true,
      true,
      false,
    ]);
    const blank = { voters: [], learners: [] };
    expect(wasRemoved({ committed: blank, inForce: blank }, 4)).toBe(false);
  });
});
