/**
 * A run written by hand, step by step, for the tests of the replay: the log is applied by the production catalog, and
 * what the replay has to say about each step is kept. `forge` plays a catalog that answers what it should not.
 */
import { NEWEST_LEVEL } from '../../src/service/catalog/features.js';
import { lifecycleStateOf, type LifecycleState } from '../../src/service/catalog/lifecycle.js';
import { readStreamByIncarnation } from '../../src/service/catalog/queries.js';
import type { Command, CommandResult, StreamRecord } from '../../src/service/catalog/types.js';
import { assertDefined } from '../../src/shared/assert.js';
import {
  adopt,
  beginDrain,
  beginPurge,
  beginSweep,
  create,
  expireSession,
  forget,
  markDeleted,
  markPurged,
  openSession,
  recordSweep,
  TestCatalog,
  undelete,
} from '../unit/service/catalog/support/memory-catalog.js';
import type { Proof } from './guards.js';
import { Replay } from './replay.js';

const GRACE_MS = 60_000;
const FENCE_MS = 90_000;
const SWEEP_AFTER_MS = 3_600_000;

export type Forged =
  | { readonly kind: 'create'; readonly name: string; readonly prefix: string }
  | {
      readonly kind: 'move';
      readonly incarnation: number;
      readonly command: 'markDeleted' | 'undelete' | 'beginDrain' | 'beginPurge';
      readonly to: Exclude<LifecycleState, 'ABSENT'>;
      /** Of beginPurge; default: the present one. */
      readonly drain?: number;
    }
  | { readonly kind: 'sessionGoes'; readonly session: number };

/** What sessions have reported to the leader that proposes a purge. */
export interface Reports {
  /** Those that have reported everything. */
  readonly drained?: readonly number[];
  /** Those that the leader knows too, and that have reported nothing. */
  readonly behind?: readonly number[];
  readonly isTakenUp?: boolean;
}

interface Sent {
  readonly seen?: LifecycleState;
  readonly isConfirmed?: boolean;
  readonly isLookedAt?: boolean;
}

export class ReplayedRun {
  /** Of the steps that the model does not allow. */
  readonly verdicts: string[] = [];
  readonly #replay = new Replay();
  readonly #catalog = new TestCatalog();

  get lastIndex(): number {
    return this.#catalog.index;
  }

  wait(durationMs: number): void {
    this.#catalog.nowMs += durationMs;
  }

  drainOf(incarnation: number): number {
    return this.#record(incarnation).drainRevision ?? 0;
  }

  // -------------------------------------------------------------------------------- streams

  /** 0: refused. */
  create(name: string, prefix?: string): number {
    const result = this.#commit(create(name, { prefix }));
    return result.ok ? (result.stream?.incarnation ?? 0) : 0;
  }

  delete(incarnation: number): void {
    this.#commit(markDeleted(this.#record(incarnation).name, { gracePeriodMs: GRACE_MS }));
  }

  undelete(stream: number): void {
    this.#commit(undelete(this.#record(stream).name, { incarnation: stream }));
  }

  /** A new incarnation that was found below the prefix of a purged one. 0: refused. */
  adopted(name: string, prefix: string): number {
    const result = this.#commit(adopt(name, { prefix }));
    return result.ok ? (result.stream?.incarnation ?? 0) : 0;
  }

  /** Enables the guards, and sets a policy. */
  guards(minGracePeriodMs: number, purgesPerHourMax?: number): void {
    this.#commit({ kind: 'raiseFeatureLevel', level: NEWEST_LEVEL, programVersion: '0.0.0' });
    const rest = { defaultGracePeriodMs: undefined, receiptRetentionMs: 86_400_000 };
    this.#commit({
      kind: 'setPolicy',
      policy: { minGracePeriodMs, purgesPerHourMax, ...rest },
      ifRevision: undefined,
    });
  }

  hold(stream: number): void {
    this.#commit({
      kind: 'holdStream',
      tenant: '',
      name: this.#record(stream).name,
      incarnation: stream,
      reason: 'r',
    });
  }

  release(stream: number): void {
    this.#commit({ kind: 'releaseHold', tenant: '', name: this.#record(stream).name, incarnation: stream });
  }

  forgotten(incarnation: number): void {
    this.#commit(forget(incarnation));
  }

  // -------------------------------------------------------------------------------- the purger

  drainBegins(incarnation: number): void {
    const command = beginDrain(incarnation);
    const seen = this.#stateOf(incarnation);
    this.#note(this.#replay.proposed({ command, seen, proof: 'none', reports: undefined }));
    this.#commit(command);
  }

  proposesBegin(incarnation: number, { drained = [], behind = [], isTakenUp = false }: Reports = {}): void {
    const all = [
      ...drained.map((id) => [id, this.lastIndex] as const),
      ...behind.map((id) => [id, 0] as const),
    ];
    this.#note(
      this.#replay.proposed({
        command: beginPurge(incarnation, this.drainOf(incarnation)),
        seen: this.#stateOf(incarnation),
        proof: 'none',
        reports: { drained: new Map(all), isTakenUp },
      }),
    );
  }

  /** What {@link proposesBegin} has proposed is committed. */
  beginCommits(incarnation: number): void {
    this.#commit(beginPurge(incarnation, this.drainOf(incarnation)));
  }

  /** From DELETED to PURGING. */
  purgeBegins(incarnation: number, reports: Reports = {}): void {
    this.drainBegins(incarnation);
    this.proposesBegin(incarnation, reports);
    this.beginCommits(incarnation);
  }

  sends(incarnation: number, name: string, { seen, isConfirmed = true, isLookedAt = true }: Sent = {}): void {
    this.#note(
      this.#replay.deleteSent({
        keys: [this.#record(incarnation).prefix + name],
        isConfirmed,
        seen: (of) => (of === incarnation ? (seen ?? this.#stateOf(of)) : this.#stateOf(of)),
        isLookedAt: () => isLookedAt,
        expiresAtMs: this.#catalog.nowMs,
      }),
    );
  }

  sendsKey(key: string): void {
    this.#note(
      this.#replay.deleteSent({
        keys: [key],
        isConfirmed: true,
        seen: (of) => this.#stateOf(of),
        isLookedAt: () => true,
        expiresAtMs: this.#catalog.nowMs,
      }),
    );
  }

  lands(key: string): void {
    this.#note(this.#replay.deleteApplied([key], this.#catalog.nowMs));
  }

  deleteLands(incarnation: number, name: string): void {
    this.sends(incarnation, name);
    this.lands(this.#record(incarnation).prefix + name);
  }

  purged(incarnation: number, proof: Proof = 'empty'): void {
    const { nowMs } = this.#catalog;
    const command = markPurged(incarnation, {
      reusableAfterMs: nowMs + FENCE_MS,
      nextSweepTimeMs: nowMs + SWEEP_AFTER_MS,
    });
    const seen = this.#stateOf(incarnation);
    this.#note(this.#replay.proposed({ command, seen, proof, reports: undefined }));
    this.#commit(command);
  }

  sweepBegins(incarnation: number): void {
    this.#commit(beginSweep(incarnation, this.#catalog.nowMs + FENCE_MS));
  }

  sweepEnds(incarnation: number): void {
    this.#commit(recordSweep(incarnation));
  }

  // -------------------------------------------------------------------------------- ingest nodes

  openSession(fields: { readonly coversEarlier?: boolean } = {}): number {
    this.#commit(openSession('ingest-1', fields));
    return this.lastIndex;
  }

  expire(session: number): void {
    this.#commit(expireSession(session));
  }

  guardAdmits(sessionId: number, incarnation: number, viewRevision = this.lastIndex): void {
    this.#note(this.#replay.guardAdmits({ sessionId, incarnation, viewRevision }));
  }

  // -------------------------------------------------------------------------------- private

  forge(forged: Forged): void {
    const index = ++this.#catalog.index;
    const { command, stream } = this.#forged(forged, index);
    this.#took(index, command, { ok: true, changed: true, stream });
  }

  #forged(
    forged: Forged,
    index: number,
  ): { readonly command: Command; readonly stream: StreamRecord | undefined } {
    switch (forged.kind) {
      case 'create': {
        const { name, prefix } = forged;
        const template = this.#record(1);
        const stream: StreamRecord = { ...template, name, prefix, incarnation: index, state: 'ACTIVE' };
        return { command: create(name, { prefix }), stream };
      }
      case 'move': {
        const { incarnation: candidate, to, drain = this.drainOf(candidate) } = forged;
        const record = this.#record(candidate);
        const commands = {
          markDeleted: markDeleted(record.name),
          undelete: undelete(record.name),
          beginDrain: beginDrain(candidate),
          beginPurge: beginPurge(candidate, drain),
        };
        return { command: commands[forged.command], stream: inState(record, to) };
      }
      case 'sessionGoes':
        return { command: expireSession(forged.session), stream: undefined };
    }
  }

  #commit(command: Command): CommandResult {
    const result = this.#catalog.apply(command);
    this.#took(this.lastIndex, command, result);
    return result;
  }

  #took(index: number, command: Command, result: CommandResult): void {
    this.#note(this.#replay.committed({ index, stampMs: this.#catalog.nowMs, command, result }));
  }

  #note(verdict: string | undefined): void {
    if (verdict !== undefined) this.verdicts.push(verdict);
  }

  #record(stream: number): StreamRecord {
    return assertDefined(readStreamByIncarnation(this.#catalog.store, stream), `no incarnation ${stream}`);
  }

  #stateOf(incarnation: number): LifecycleState {
    return lifecycleStateOf(readStreamByIncarnation(this.#catalog.store, incarnation));
  }
}

function inState(record: StreamRecord, state: Exclude<LifecycleState, 'ABSENT'>): StreamRecord {
  if (state === 'DRAINING')
    return { ...record, state: 'PURGING', purge: { ...record.purge, phase: 'DRAINING' } };
  return { ...record, state, purge: { ...record.purge, phase: 'NONE' } };
}
