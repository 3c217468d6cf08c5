/**
 * IngestService over real gRPC, with a leader and a follower: the leader answers, whichever node receives the
 * call.
 */
import { status } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { guardsNotEnabled } from '../../../../../src/service/catalog/features.js';
import { readStreamByIncarnation } from '../../../../../src/service/catalog/queries.js';
import { tooManySessions } from '../../../../../src/service/catalog/refusals.js';
import type { Refusal } from '../../../../../src/service/catalog/types.js';
import { refusalError } from '../../../../../src/service/node/driver/refusals.js';
import type { SessionService } from '../../../../../src/service/node/leader/session-service.js';
import { relayServiceDefinition } from '../../../../../src/rpc/proto.js';
import type { StorageAudits } from '../../../../../src/service/server/audit/audit-storage.js';
import { MemberAuthenticator } from '../../../../../src/service/transport/member-authenticator.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { failure, type GrpcFixture, startGrpc, unary } from '../../../../support/grpc-fixture.js';
import { NO_ROLLBACKS } from '../../../../support/no-rollbacks.js';
import { KeepAlives } from './keep-alives.js';

let leader: FakeNode;
let follower: FakeNode;
let atLeader: GrpcFixture;
let atFollower: GrpcFixture;
let tenure: AbortController;

beforeEach(async () => {
  leader = new FakeNode({ memberId: 1 });
  follower = new FakeNode({ memberId: 2 });
  atLeader = await startGrpc(leader);
  atFollower = await startGrpc(follower);
  for (const node of [leader, follower]) node.setLeader({ id: 1, address: atLeader.address });
  tenure = new AbortController();
  await leader.sessions.serve(tenure.signal);
});
afterEach(async () => {
  tenure.abort(new Error('the test is over'));
  await atFollower.close();
  await atLeader.close();
});

const both = (): readonly (readonly [string, GrpcFixture])[] => [
  ['leader', atLeader],
  ['follower', atFollower],
];

const open = (at: GrpcFixture, fields = {}) =>
  unary(at.ingest, at.ingest.OpenSession, { nodeId: 'node-1', ...fields });
const close = (at: GrpcFixture, sessionId: string, settled: boolean) =>
  unary(at.ingest, at.ingest.CloseSession, { sessionId, settled });
const list = (at: GrpcFixture, fields = {}) => unary(at.ingest, at.ingest.ListSessions, fields);

async function opened(at: GrpcFixture, nodeId = 'node-1'): Promise<number> {
  return Number((await open(at, { nodeId })).session?.sessionId);
}

/** A stream that drains and that the purger has asked about. Returns the revision of the drain. */
function draining(name: string): number {
  const { stream } = leader.apply({ kind: 'createStream', tenant: '', name, prefix: undefined, labels: [] });
  leader.apply({
    kind: 'markDeleted',
    tenant: '',
    name,
    incarnation: undefined,
    gracePeriodMs: 0,
    ifRevision: undefined,
    allowMissing: false,
  });
  const incarnation = stream?.incarnation ?? 0;
  leader.apply({ kind: 'beginDrain', incarnation });
  const record = readStreamByIncarnation(leader.catalog, incarnation);
  if (record === undefined) throw new Error('no stream');
  leader.sessions.askBarrier(record);
  return record.drainRevision!;
}

describe('OpenSession', () => {
  it('returns the lease, with defaults for absent fields, on any node', async () => {
    for (const [, at] of both()) {
      const { session } = await open(at);
      expect(session).toMatchObject({
        nodeId: 'node-1',
        state: 'SESSION_STATE_OPEN',
        ttl: { seconds: 30 },
        uploadDeadline: { seconds: 60 },
        leaseRemaining: { seconds: 30 },
        openedRevision: Number(session?.sessionId),
        waitingPurges: 0,
      });
      expect(session?.drainedRevision).toBeUndefined();
    }
    expect((await list(atLeader)).sessions).toHaveLength(2);
  });

  it('is executed once per request id, and gives a repetition a full lease', async () => {
    const requestId = '8a6c1f0e-5d0b-4c9e-9c57-2f1f2f0d3b11';
    const first = await open(atLeader, { requestId, ttl: { seconds: 5 } });
    const again = await open(atFollower, { requestId, ttl: { seconds: 5 } });
    expect(again.session?.sessionId).toBe(first.session?.sessionId);
    expect(again.session?.leaseRemaining).toEqual({ seconds: 5, nanos: 0 });
    await close(atLeader, first.session?.sessionId ?? '', true);
    expect(await failure(open(atLeader, { requestId, ttl: { seconds: 5 } }))).toMatchObject({
      code: status.FAILED_PRECONDITION,
      reason: 'SESSION_EXPIRED',
    });
  });

  it.each([
    [{ nodeId: '' }, ['node_id']],
    [{ nodeId: 'x'.repeat(256) }, ['node_id']],
    [{ ttl: { seconds: 4 } }, ['ttl']],
    [{ ttl: { seconds: 3601 } }, ['ttl']],
    [{ ttl: { nanos: 1 } }, ['ttl']],
    [{ uploadDeadline: { nanos: 999_000_000 } }, ['upload_deadline']],
    [{ uploadDeadline: { seconds: -1 } }, ['upload_deadline']],
    [{ nodeKind: 'NODE_KIND_INGEST' }, ['node_kind']],
    [{ nodeKind: 99 }, ['node_kind']],
    [{ requestId: 'nonsense' }, ['request_id']],
    [
      { nodeId: '', ttl: { seconds: 1 }, uploadDeadline: { seconds: 9999 } },
      ['ttl', 'upload_deadline', 'node_id'],
    ],
  ])('refuses %j, naming every field', async (fields, violated) => {
    expect(await failure(open(atLeader, fields))).toMatchObject({
      code: status.INVALID_ARGUMENT,
      reason: 'INVALID_ARGUMENT',
      fields: violated,
    });
  });

  it('is UNAVAILABLE until the new leader has taken over', async () => {
    leader.setLeader(undefined);
    follower.setLeader(undefined);
    for (const [, at] of both()) expect((await failure(open(at))).reason).toBe('NO_LEADER');
  });
});

it.each([
  [true, 'logs'],
  [false, ''],
])(
  "names the leader's S3 bucket on any node, but only if it is confirmed: %s",
  async (isBucketConfirmed, named) => {
    expect((await open(atLeader)).s3Bucket).toBe('');
    const onS3 = await startGrpc(leader, {
      audits: { store: { s3Bucket: 'logs' } } as StorageAudits,
      history: { ...NO_ROLLBACKS, isBucketConfirmed },
    });
    onTestFinished(() => onS3.close());
    for (const node of [leader, follower]) node.setLeader({ id: 1, address: onS3.address });
    for (const at of [onS3, atFollower]) {
      const { session, s3Bucket } = await open(at);
      expect(s3Bucket).toBe(named);
      const id = Number(session?.sessionId);
      const call = new KeepAlives(at);
      call.send(id, 1, id);
      expect(await call.answer()).toMatchObject({ s3Bucket: named });
    }
  },
);

it('raises an alarm for a session that the catalog has no room for, and for no other refusal', async () => {
  const service = leader.sessions.asLeader() as SessionService;
  const refuseWith = async (refusal: Refusal) => {
    vi.spyOn(leader.sessions, 'propose').mockRejectedValueOnce(refusalError(refusal));
    expect((await failure(open(atFollower))).reason).toBe(refusal.reason);
    return service.refusalAlarms();
  };
  expect(await refuseWith(guardsNotEnabled())).toEqual([]);
  expect(await refuseWith(tooManySessions(7))).toMatchObject([
    { message: expect.stringContaining('there are 7 sessions') },
  ]);
});

describe('KeepAlive', () => {
  it('renews the lease, records what has drained, and returns the awaited revision, on any node', async () => {
    for (const [name, at] of both()) {
      const id = await opened(at);
      const dead = draining(`app-${name}`);
      const call = new KeepAlives(at);
      call.send(id, 1, id);
      expect(await call.answer()).toMatchObject({
        sequence: 1,
        leaseRemaining: { seconds: 30, nanos: 0 },
        drainedRevision: id,
        awaitedRevision: dead,
        revision: dead,
      });
      call.send(id, 2, dead);
      expect(await call.answer()).toMatchObject({ sequence: 2, drainedRevision: dead, awaitedRevision: 0 });
      await call.halfClose();
    }
  });

  it('awaits the drain of a stream, not its delete, from a caller that does not count deletes', async () => {
    const id = await opened(atFollower);
    const dead = draining('app');
    const call = new KeepAlives(atFollower);
    call.send(id, 1, dead - 1);
    expect((await call.answer()).awaitedRevision).toBe(dead);
    call.send(id, 2, dead - 1, { countsDeletes: true });
    expect((await call.answer()).awaitedRevision).toBe(0);
    await call.halfClose();
  });

  it('reports streams that are taken up again: their purges wait and show for which node, on any node', async () => {
    for (const [name, at] of both()) {
      const id = await opened(at, `node-${name}`);
      const busy = draining(`busy-${name}`);
      const incarnation = busy - 2;
      const call = new KeepAlives(at);
      const seconds = 1_767_225_600;
      call.send(id, 1, busy, { takenUp: [{ incarnation, lastSeenTime: { seconds, nanos: 0 } }] });
      expect(await call.answer()).toMatchObject({ drainedRevision: busy, awaitedRevision: 0 });
      const { purges, summary } = await unary(at.storage, at.storage.ListPurges, {});
      const purge = purges.find(({ stream }) => stream?.incarnation === incarnation);
      expect(purge).toMatchObject({
        waitingNodeIds: [],
        takenUp: [{ nodeId: `node-${name}`, lastSeenTime: { seconds, nanos: 0 } }],
        stream: {
          purge: {
            phase: 'PURGE_PHASE_DRAINING',
            drainWait: 'DRAIN_WAIT_CLIENTS_STILL_SENDING',
            waitingSessions: 0,
          },
        },
      });
      expect(summary).toMatchObject({ clientsStillSending: 1 });
      const waiting = await list(at, { nodeId: `node-${name}`, waitingOnly: true });
      expect(waiting.sessions).toMatchObject([{ takenUpStreams: 1, waitingPurges: 1 }]);
      call.send(id, 2, busy);
      await call.answer();
      expect((await list(at, { nodeId: `node-${name}` })).sessions).toMatchObject([{ takenUpStreams: 0 }]);
      await call.halfClose();
      leader.apply({ kind: 'closeSession', sessionId: id, settled: true });
    }
  });

  it('only renews if requested, and refuses taken-up streams that are not valid, on any node', async () => {
    for (const [, at] of both()) {
      const id = await opened(at);
      const call = new KeepAlives(at);
      call.send(id, 1, id);
      await call.answer();
      call.send(id, 2, 0, { renewOnly: true });
      expect(await call.answer()).toMatchObject({ sequence: 2, drainedRevision: id });
      call.send(id, 3, id, { takenUp: [{ incarnation: 5 }, { incarnation: 5 }] });
      expect(await call.refusal()).toMatchObject({
        reason: 'INVALID_ARGUMENT',
        fields: ['taken_up[1].incarnation'],
      });
    }
  });

  it('passes on the unsettled uploads of a frame, and refuses those that are not valid, on any node', async () => {
    const keepAlive = vi.spyOn(leader.sessions.asLeader()!, 'keepAlive');
    const upload = { tombstoneRevision: 5, remainingMs: 600_000 };
    for (const [, at] of both()) {
      const id = await opened(at);
      for (const unsettled of [[{ remainingMs: 1 }], Array.from({ length: 101 }, () => upload)]) {
        const call = new KeepAlives(at);
        call.send(id, 1, id, { unsettled: [upload] });
        await call.answer();
        expect(keepAlive.mock.lastCall?.[0]).toMatchObject({ sessionId: id, unsettled: [upload] });
        call.send(id, 2, id, { unsettled });
        expect(await call.refusal()).toMatchObject({ reason: 'INVALID_ARGUMENT', fields: ['unsettled'] });
      }
    }
  });

  it('answers frames that arrive together one by one, in order', async () => {
    for (const [, at] of both()) {
      const id = await opened(at);
      const call = new KeepAlives(at);
      for (let sequence = 1; sequence <= 5; sequence++) call.send(id, sequence * 10, id);
      const answered: number[] = [];
      for (let at = 1; at <= 5; at++) answered.push((await call.answer()).sequence);
      expect(answered).toEqual([10, 20, 30, 40, 50]);
      await call.halfClose();
    }
  });

  it('continues in another call on another node, with what the first call had reported', async () => {
    const id = await opened(atLeader);
    const dead = draining('app');
    const first = new KeepAlives(atFollower);
    first.send(id, 1, dead);
    await first.answer();
    first.cancel();
    const second = new KeepAlives(atLeader);
    second.send(id, 1, id);
    expect(await second.refusal()).toMatchObject({
      reason: 'INVALID_ARGUMENT',
      fields: ['drained_revision'],
    });
    const third = new KeepAlives(atLeader);
    third.send(id, 1, dead);
    expect((await third.answer()).drainedRevision).toBe(dead);
    third.cancel();
  });

  it('keeps two sessions with the same node id apart', async () => {
    const [one, two] = [await opened(atLeader), await opened(atLeader)];
    const call = new KeepAlives(atLeader);
    call.send(one, 1, one);
    await call.answer();
    await close(atLeader, String(two), true);
    call.send(one, 2, one);
    expect((await call.answer()).sequence).toBe(2);
    call.cancel();
  });

  type Frames = (id: number) => readonly (readonly [string | number, number, number])[];
  const refused: readonly (readonly [string, Frames, string, readonly string[]])[] = [
    ['an unknown session', (id) => [[id + 1000, 1, id]], 'SESSION_EXPIRED', []],
    ['a text that was never an id', (id) => [['0x10', 1, id]], 'SESSION_EXPIRED', []],
    ['no session', () => [['', 1, 1]], 'INVALID_ARGUMENT', ['session_id']],
    ['an id that is too long', () => [['1'.repeat(65), 1, 1]], 'INVALID_ARGUMENT', ['session_id']],
    [
      'another session than the first',
      (id) => [
        [id, 1, id],
        [id + 1, 2, id],
      ],
      'INVALID_ARGUMENT',
      ['session_id'],
    ],
    ['sequence 0', (id) => [[id, 0, id]], 'INVALID_ARGUMENT', ['sequence']],
    [
      'a sequence that does not grow',
      (id) => [
        [id, 7, id],
        [id, 7, id],
      ],
      'INVALID_ARGUMENT',
      ['sequence'],
    ],
    [
      'a drained revision from the future',
      (id) => [[id, 1, id + 1000]],
      'INVALID_ARGUMENT',
      ['drained_revision'],
    ],
    [
      'a drained revision before the opening',
      (id) => [[id, 1, id - 1]],
      'INVALID_ARGUMENT',
      ['drained_revision'],
    ],
    [
      'a drained revision of 2^53 or more',
      (id) => [[id, 1, 2 ** 60]],
      'INVALID_ARGUMENT',
      ['drained_revision'],
    ],
  ];
  it.each(refused)('refuses %s on any node, and ends the call', async (_, frames, reason, fields) => {
    draining('app');
    for (const [, at] of both()) {
      const call = new KeepAlives(at);
      const list = frames(await opened(at));
      for (const [sessionId, sequence, drained] of list.slice(0, -1)) {
        call.send(sessionId, sequence, drained);
        await call.answer();
      }
      call.send(...(list.at(-1) as [number, number, number]));
      expect(await call.refusal()).toMatchObject({ reason, fields });
    }
  });

  it('refuses a session that has expired or was closed, in every later call too', async () => {
    for (const settled of [true, false]) {
      const id = await opened(atLeader);
      const call = new KeepAlives(atFollower);
      call.send(id, 1, id);
      await call.answer();
      await close(atLeader, String(id), settled);
      call.send(id, 2, id);
      expect(await call.refusal()).toMatchObject({
        code: status.FAILED_PRECONDITION,
        reason: 'SESSION_EXPIRED',
      });
    }
  });

  it('answers every frame of a call that is half-closed at once', async () => {
    for (const [, at] of both()) {
      const id = await opened(at);
      const call = new KeepAlives(at);
      for (const sequence of [1, 2]) call.send(id, sequence, id);
      await call.halfClose();
      expect([await call.answer(), await call.answer()]).toMatchObject([{ sequence: 1 }, { sequence: 2 }]);
    }
  });

  it('stays open when its leader disconnects, and continues with the next one', async () => {
    const id = await opened(atLeader);
    const call = new KeepAlives(atFollower);
    call.send(id, 1, id);
    await call.answer();
    await atLeader.close();
    call.send(id, 2, id);
    atLeader = await startGrpc(leader);
    follower.setLeader({ id: 3, address: atLeader.address });
    expect((await call.answer()).sequence).toBe(2);
    await call.halfClose();
  });
});

describe('RelayKeepAlives', () => {
  it('refuses a caller that is not a member', async () => {
    const memberAuthenticator = new MemberAuthenticator({
      clock: leader.clock,
      secrets: () => [Buffer.alloc(32, 1)],
    });
    const closed = await startGrpc(leader, {
      security: { certificate: undefined, authenticator: undefined, memberAuthenticator },
    });
    onTestFinished(() => closed.close());
    const { path, requestSerialize, responseDeserialize } = relayServiceDefinition.RelayKeepAlives;
    const error = await new Promise((resolve) => {
      closed.ingest.makeUnaryRequest(path, requestSerialize, responseDeserialize, {}, resolve);
    });
    expect(error).toMatchObject({ code: status.UNAUTHENTICATED });
  });
});

describe('CloseSession', () => {
  it('returns CLOSED if settled, EXPIRED if not, and no session if it is no longer known', async () => {
    for (const [, at] of both()) {
      const [one, two] = [await opened(at, 'a'), await opened(at, 'b')];
      const closed = await close(at, String(one), true);
      expect(closed.session).toMatchObject({ state: 'SESSION_STATE_CLOSED', leaseRemaining: null });
      const expired = await close(at, String(two), false);
      expect(expired.session?.state).toBe('SESSION_STATE_EXPIRED');
      expect(expired.session?.leaseRemaining?.seconds).toBeGreaterThan(55);
      for (const id of [String(one), '777777', 'never']) {
        expect((await close(at, id, true)).session).toBeNull();
      }
    }
    expect(await failure(close(atLeader, '', true))).toMatchObject({ fields: ['session_id'] });
  });

  it('releases all sessions of a node id, and then takes neither a session id nor settled', async () => {
    for (const nodeId of ['a', 'a', 'b']) await opened(atLeader, nodeId);
    const release = (fields = {}) =>
      unary(atFollower.ingest, atFollower.ingest.CloseSession, { nodeId: 'a', ...fields });
    for (const fields of [{ sessionId: '1' }, { settled: true }])
      expect(await failure(release(fields))).toMatchObject({ fields: ['node_id'] });
    await release();
    expect((await list(atLeader)).sessions.map(({ state }) => state)).toEqual([
      'SESSION_STATE_EXPIRED',
      'SESSION_STATE_EXPIRED',
      'SESSION_STATE_OPEN',
    ]);
  });
});

describe('ListSessions', () => {
  it('returns the leader’s view, in pages, filtered by node and by waiting purges', async () => {
    const b = await opened(atLeader, 'b');
    const a = await opened(atLeader, 'a');
    const dead = draining('app');
    const late = await opened(atLeader, 'b');
    const call = new KeepAlives(atLeader);
    call.send(a, 1, dead);
    await call.answer();
    call.cancel();
    for (const [, at] of both()) {
      const all = await list(at);
      expect(all.sessions.map((session) => [session.nodeId, Number(session.sessionId)])).toEqual([
        ['a', a],
        ['b', b],
        ['b', late],
      ]);
      expect(all.sessions.map(({ drainedRevision }) => drainedRevision)).toEqual([
        dead,
        undefined,
        undefined,
      ]);
      expect(all.sessions.map(({ waitingPurges }) => waitingPurges)).toEqual([0, 1, 0]);
      expect(all.revision).toBe(late);

      const waiting = await list(at, { waitingOnly: true });
      expect(waiting.sessions.map(({ sessionId }) => Number(sessionId))).toEqual([b]);
      expect((await list(at, { nodeId: 'b' })).sessions).toHaveLength(2);

      const seen: number[] = [];
      let pageToken = '';
      do {
        const page = await list(at, { pageSize: 1, pageToken });
        seen.push(...page.sessions.map(({ sessionId }) => Number(sessionId)));
        pageToken = page.nextPageToken;
      } while (pageToken !== '');
      expect(seen).toEqual([a, b, late]);
    }
  });

  it('agrees with the list of purges', async () => {
    const ids = [await opened(atLeader, 'b'), await opened(atLeader, 'a'), await opened(atLeader, 'a')];
    const dead = draining('app');
    const listed = async () => {
      const { purges } = await unary(atFollower.storage, atFollower.storage.ListPurges, {});
      return purges.map(({ stream, waitingNodeIds }) => [
        stream?.purge?.phase,
        stream?.purge?.waitingSessions,
        waitingNodeIds,
      ]);
    };
    expect(await listed()).toEqual([['PURGE_PHASE_DRAINING', 3, ['b', 'a']]]);
    const call = new KeepAlives(atLeader);
    call.send(ids[0] ?? 0, 1, dead);
    await call.answer();
    call.cancel();
    expect(await listed()).toEqual([['PURGE_PHASE_DRAINING', 2, ['a']]]);
    for (const id of ids) await close(atLeader, String(id), true);
    expect(await listed()).toEqual([['PURGE_PHASE_QUEUED', 0, []]]);
  });

  it('refuses bad pages and filters', async () => {
    await opened(atLeader, 'a');
    await opened(atLeader, 'b');
    const { nextPageToken } = await list(atLeader, { pageSize: 1 });
    for (const [fields, field] of [
      [{ pageSize: -1 }, 'page_size'],
      [{ pageToken: 'garbage' }, 'page_token'],
      [{ pageToken: nextPageToken, nodeId: 'a' }, 'page_token'],
      [{ nodeId: 'a\nb' }, 'node_id'],
    ] as const) {
      expect((await failure(list(atLeader, fields))).fields).toEqual([field]);
    }
  });
});
