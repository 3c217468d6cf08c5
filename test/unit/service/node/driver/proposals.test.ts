import { describe, expect, it } from 'vitest';
import { decodeEnvelope, encodeCommand } from '../../../../../src/service/catalog/codec.js';
import type { CreateStream } from '../../../../../src/service/catalog/types.js';
import type { Leadership } from '../../../../../src/service/node/driver/driver.js';
import { Proposals, encodeProposal } from '../../../../../src/service/node/driver/proposals.js';
import type { EntryPayload, StepOutcome } from '../../../../../src/service/raft/types.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import type { PeerItem } from '../../../../../src/service/transport/transport.js';
import { VirtualClock } from '../../../../support/clocks.js';

const LEADER: Leadership = { isLeader: true, leader: 1, term: 3 };
const FOLLOWER: Leadership = { isLeader: false, leader: 2, term: 3 };
const NOBODY: Leadership = { isLeader: false, leader: undefined, term: 3 };
const CREATE: CreateStream = { kind: 'createStream', tenant: '', name: 'web', prefix: undefined, labels: [] };
const COMMAND = { requestId: undefined, commandBytes: encodeCommand(CREATE) };
const TIMEOUT = { timeoutMs: 1_000 };
const APPENDED: StepOutcome = { kind: 'appended', firstIndex: 10, term: 3 };

function setUp(maxPending = 10) {
  const clock = new VirtualClock();
  const sent: { readonly to: number; readonly item: PeerItem }[] = [];
  const time = { isKnown: true };
  const proposals = new Proposals({
    memberId: 1,
    processEpoch: 77,
    clock,
    stampMs: () => (time.isKnown ? clock.wallMs() : undefined),
    timeWaitMs: 1_000,
    maxPending,
    maxCommandBytes: 1_000,
    send: (to, item) => sent.push({ to, item }),
    addressOf: (member) => `host-${member}:7401`,
    wake: () => undefined,
  });
  const append = (leadership: Leadership, outcome: StepOutcome): EntryPayload[] => {
    const stepped: EntryPayload[] = [];
    proposals.appendBatch(leadership, (payloads) => {
      stepped.push(...payloads);
      return outcome;
    });
    return stepped;
  };
  const apply = (payload: EntryPayload | undefined, index: number): void => {
    if (payload?.kind !== 'command') throw new Error('not a command');
    const result = { ok: true, stream: undefined, changed: true } as const;
    proposals.applied([{ index, envelope: decodeEnvelope(payload.data), result, decision: undefined }]);
  };
  return { clock, sent, proposals, append, apply, time };
}

async function reasonOf(outcome: Promise<unknown>): Promise<string> {
  const error: unknown = await outcome.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  return error instanceof SextonError ? error.reason : `no refusal: ${String(error)}`;
}

describe('Proposals', () => {
  it('answers a call when its own entry is applied', async () => {
    const { proposals, append, apply } = setUp();
    const outcome = proposals.submit(COMMAND, LEADER, TIMEOUT);
    const [payload] = append(LEADER, APPENDED);
    apply(payload, 10);
    expect((await outcome).index).toBe(10);
    expect(proposals.pendingCount).toBe(0);
  });

  it('keeps what was proposed until the time is known', async () => {
    const { proposals, append, apply, time } = setUp();
    const outcome = proposals.submit(COMMAND, LEADER, TIMEOUT);
    time.isKnown = false;
    expect(append(LEADER, APPENDED)).toEqual([]);
    expect(proposals.hasBatch).toBe(true);
    time.isKnown = true;
    const [payload] = append(LEADER, APPENDED);
    apply(payload, 10);
    expect((await outcome).index).toBe(10);
  });

  it('refuses what it cannot stamp, after a while: it was certainly not proposed', async () => {
    const { proposals, append, time, clock, sent } = setUp();
    time.isKnown = false;
    const outcome = reasonOf(proposals.submit(COMMAND, LEADER, TIMEOUT));
    const command = encodeProposal(COMMAND);
    proposals.receive(2, { sequence: 5, processEpoch: 9, command }, LEADER);
    append(LEADER, APPENDED);
    clock.advanceSync(1_000);
    expect(append(LEADER, APPENDED)).toEqual([]);
    expect(await outcome).toBe('NO_LEADER');
    const refusal = { sequence: 5, processEpoch: 9, cause: 'notLeader', leaderHint: undefined };
    expect(sent).toEqual([{ to: 2, item: { kind: 'refusal', refusal } }]);
    expect(proposals.hasBatch).toBe(false);
  });

  it('never answers with an entry of an earlier incarnation of this process', async () => {
    const { proposals, append, clock } = setUp();
    const outcome = proposals.submit(COMMAND, LEADER, TIMEOUT);
    const [payload] = append(LEADER, APPENDED);
    if (payload?.kind !== 'command') throw new Error('not a command');
    const envelope = decodeEnvelope(payload.data);
    const result = { ok: true, stream: undefined, changed: true } as const;
    proposals.applied([
      {
        index: 10,
        envelope: { ...envelope, proposal: { ...envelope.proposal, processEpoch: 76 } },
        result,
        decision: undefined,
      },
    ]);
    expect(proposals.pendingCount).toBe(1);
    clock.advanceSync(1_001);
    proposals.expire();
    expect(await reasonOf(outcome)).toBe('OUTCOME_UNKNOWN');
  });

  it('refuses at once, as certainly not proposed, without a leader', async () => {
    const { proposals } = setUp();
    expect(await reasonOf(proposals.submit(COMMAND, NOBODY, TIMEOUT))).toBe('NO_LEADER');
  });

  it('says NOT_LEADER with the leader to a call that lost the lead before it was appended', async () => {
    const { proposals, append } = setUp();
    const outcome = proposals.submit(COMMAND, LEADER, TIMEOUT);
    append({ isLeader: false, leader: 2, term: 4 }, { kind: 'notLeader', leader: 2 });
    const error: unknown = await outcome.catch((reason: unknown) => reason);
    expect(error).toMatchObject({
      reason: 'NOT_LEADER',
      metadata: { leader_id: '2', leader_address: 'host-2:7401' },
    });
  });

  it('says OUTCOME_UNKNOWN to a call that lost the lead after it was appended', async () => {
    const { proposals, append } = setUp();
    const outcome = proposals.submit(COMMAND, LEADER, TIMEOUT);
    append(LEADER, APPENDED);
    proposals.leadershipChanged({ isLeader: false, leader: 2, term: 4 });
    expect(await reasonOf(outcome)).toBe('OUTCOME_UNKNOWN');
  });

  it('returns OUTCOME_UNKNOWN for proposals that were forwarded to a former leader', async () => {
    const { proposals, sent } = setUp();
    const outcome = proposals.submit(COMMAND, FOLLOWER, TIMEOUT);
    expect(sent.map(({ to, item }) => `${item.kind} to ${to}`)).toEqual(['proposal to 2']);
    proposals.leadershipChanged({ isLeader: false, leader: undefined, term: 3 });
    expect(await reasonOf(outcome)).toBe('OUTCOME_UNKNOWN');
  });

  it('turns the leader refusing a forwarded proposal into a refusal', async () => {
    const { proposals } = setUp();
    const outcome = proposals.submit(COMMAND, FOLLOWER, TIMEOUT);
    proposals.refused({ sequence: 1, processEpoch: 77, cause: 'overloaded', leaderHint: undefined });
    expect(await reasonOf(outcome)).toBe('TOO_MANY_REQUESTS');
  });

  it('has a limit, and an answer for when it is reached', async () => {
    const { proposals, append, apply } = setUp(1);
    const first = proposals.submit(COMMAND, LEADER, TIMEOUT);
    expect(await reasonOf(proposals.submit(COMMAND, LEADER, TIMEOUT))).toBe('TOO_MANY_REQUESTS');
    const [payload] = append(LEADER, APPENDED);
    apply(payload, 10);
    await first;
  });

  it('gives a repeated request the answer of the entry that is in the log, and appends no new entry', async () => {
    const { proposals, append, apply } = setUp();
    const request = { ...COMMAND, requestId: 'again' };
    const first = proposals.submit(request, LEADER, TIMEOUT);
    const [payload] = append(LEADER, APPENDED);
    const second = proposals.submit(request, LEADER, TIMEOUT);
    expect(append(LEADER, APPENDED)).toEqual([]);
    const other = proposals.submit(
      { requestId: 'again', commandBytes: encodeCommand({ ...CREATE, name: 'other' }) },
      LEADER,
      TIMEOUT,
    );
    expect(append(LEADER, APPENDED).length).toBe(1);
    apply(payload, 10);
    expect([(await first).index, (await second).index]).toEqual([10, 10]);
    // Another leader may have cut the entry off: what joined it is as unknown as the call that proposed it.
    proposals.leadershipChanged(FOLLOWER);
    expect(await reasonOf(other)).toBe('OUTCOME_UNKNOWN');
  });

  it('appends one turn as one input, stamped with a time that never runs backwards (C3)', () => {
    const { proposals, append } = setUp();
    for (let count = 0; count < 3; count++)
      void proposals.submit(COMMAND, LEADER, TIMEOUT).catch(() => undefined);
    const payloads = append(LEADER, APPENDED);
    const stamps = payloads.map((payload) =>
      payload.kind === 'command' ? decodeEnvelope(payload.data).stampMs : 0,
    );
    expect(stamps).toHaveLength(3);
    expect(new Set(stamps).size).toBe(1);
  });

  it('keeps a purger of an earlier term from proposing in a later one', async () => {
    const { proposals, append } = setUp();
    const outcome = proposals.submit(COMMAND, LEADER, { ...TIMEOUT, onlyTerm: 3 });
    expect(append({ ...LEADER, term: 4 }, APPENDED)).toEqual([]);
    expect(await reasonOf(outcome)).toBe('NOT_LEADER');
    expect(await reasonOf(proposals.submit(COMMAND, LEADER, { ...TIMEOUT, onlyTerm: 2 }))).toBe('NOT_LEADER');
  });

  it('takes a forwarded proposal as leader only, and only if it decodes', () => {
    const { proposals, sent, append } = setUp();
    const command = encodeProposal(COMMAND);
    proposals.receive(3, { sequence: 5, processEpoch: 9, command }, FOLLOWER);
    expect(sent[0]?.item).toMatchObject({
      kind: 'refusal',
      refusal: { cause: 'notLeader', leaderHint: 2, processEpoch: 9 },
    });
    expect(() => {
      proposals.receive(3, { sequence: 6, processEpoch: 9, command: command.subarray(0, 4) }, LEADER);
    }).toThrow();
    proposals.receive(3, { sequence: 7, processEpoch: 9, command }, LEADER);
    const [payload] = append(LEADER, APPENDED);
    if (payload?.kind !== 'command') throw new Error('not a command');
    expect(decodeEnvelope(payload.data).proposal).toEqual({ member: 3, processEpoch: 9, sequence: 7 });
  });
});
