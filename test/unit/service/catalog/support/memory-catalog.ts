/**
 * A catalog in a map, and a log in an array, to which tests apply commands. It contains no copy of the rules.
 */
import { applyEntry } from '../../../../../src/service/catalog/apply.js';
import { NEWEST_LEVEL } from '../../../../../src/service/catalog/features.js';
import { readImage } from '../../../../../src/service/catalog/image.js';
import type { LifecycleState } from '../../../../../src/service/catalog/lifecycle.js';
import { RECEIPT_RETENTION_MS_DEFAULT } from '../../../../../src/service/catalog/limits.js';
import type {
  Policy,
  AppliedEntry,
  CatalogReader,
  CatalogWrite,
  Command,
  CommandEnvelope,
  CommandResult,
  Refusal,
  SessionRecord,
  StreamRecord,
} from '../../../../../src/service/catalog/types.js';
import { checkImage, checkStep } from '../../../../support/catalog/invariants.js';

export const START_MS = 1_700_000_000_000;

export class MemoryCatalog implements CatalogReader {
  readonly #values = new Map<string, readonly [Uint8Array, Uint8Array]>();
  reads = 0;

  get(key: Uint8Array): Uint8Array | undefined {
    this.reads++;
    return this.#values.get(hex(key))?.[1];
  }

  write(writes: readonly CatalogWrite[]): void {
    for (const { key, value } of writes) {
      if (value === undefined) this.#values.delete(hex(key));
      else this.#values.set(hex(key), [key, value]);
    }
  }

  /** In key order, like the iteration of a store. */
  entries(): (readonly [Uint8Array, Uint8Array])[] {
    return [...this.#values.values()].sort(([a], [b]) => Buffer.compare(a, b));
  }

  range({
    gte,
    lt,
  }: {
    readonly gte: Uint8Array;
    readonly lt: Uint8Array;
  }): (readonly [Uint8Array, Uint8Array])[] {
    return this.entries().filter(([key]) => Buffer.compare(key, gte) >= 0 && Buffer.compare(key, lt) < 0);
  }

  /** All bytes, to compare two catalogs. */
  dump(): string {
    return this.entries()
      .map(([key, value]) => `${hex(key)}=${hex(value)}`)
      .join('\n');
  }
}

export function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('hex');
}

export function envelope(command: Command, fields: Partial<CommandEnvelope> = {}): CommandEnvelope {
  return {
    proposal: { member: 1, processEpoch: 7, sequence: 1 },
    requestId: undefined,
    stampMs: START_MS,
    ...fields,
    command,
  };
}

/** Applies commands one after the other; checks every invariant around every step. */
export class TestCatalog {
  readonly store = new MemoryCatalog();
  index = 0;
  nowMs = START_MS;
  last: AppliedEntry | undefined;
  #image = readImage([]);

  /** A catalog at the newest feature level, with this policy if one is given. */
  static guarded(policy?: Partial<Policy>): TestCatalog {
    const catalog = new TestCatalog();
    catalog.apply(RAISE_LEVEL);
    if (policy !== undefined && !catalog.apply(setPolicy(policy)).ok)
      throw new Error('the policy was refused');
    return catalog;
  }

  apply(command: Command, requestId?: string): CommandResult {
    return this.applyEnvelope(envelope(command, { requestId, stampMs: this.nowMs }));
  }

  applyEnvelope(entry: CommandEnvelope): CommandResult {
    this.index++;
    this.last = applyEntry(this.store, entry, this.index);
    this.store.write(this.last.writes);
    const keys = this.last.writes.map(({ key }) => hex(key));
    if (new Set(keys).size !== keys.length) throw new Error('C4: a key is written twice in one entry');
    const image = readImage(this.store.entries());
    const violations = [...checkImage(image), ...checkStep(this.#image, image)];
    if (violations.length > 0) throw new Error(`after ${entry.command.kind}: ${violations.join('; ')}`);
    this.#image = image;
    return this.last.result;
  }

  /** Applies a command that must succeed, and returns the stream. */
  stream(command: Command): StreamRecord {
    const result = this.apply(command);
    if (!result.ok) throw new Error(`${command.kind}: ${result.refusal.reason}: ${result.refusal.message}`);
    if (result.stream === undefined) throw new Error(`${command.kind}: no stream in the answer`);
    return result.stream;
  }

  /** Applies a command that must succeed, and returns the session. */
  session(command: Command): SessionRecord {
    const result = this.apply(command);
    if (!result.ok) throw new Error(`${command.kind}: ${result.refusal.reason}: ${result.refusal.message}`);
    if (result.session === undefined) throw new Error(`${command.kind}: no session in the answer`);
    return result.session;
  }

  /** Applies a command that must be refused, and returns the refusal. */
  refusal(command: Command, requestId?: string): Refusal {
    const result = this.apply(command, requestId);
    if (result.ok) throw new Error(`${command.kind} succeeded`);
    return result.refusal;
  }

  /** A stream called `name`, brought into a state by the fewest commands. */
  streamIn(state: Exclude<LifecycleState, 'ABSENT'>, name = 'app', prefix?: string): StreamRecord {
    let stream = this.stream(create(name, { prefix }));
    if (state === 'ACTIVE') return stream;
    stream = this.stream(markDeleted(name));
    if (state === 'DELETED') return stream;
    const { incarnation } = stream;
    stream = this.stream(beginDrain(incarnation));
    if (state === 'DRAINING') return stream;
    stream = this.stream(beginPurge(incarnation, stream.drainRevision!));
    if (state === 'PURGING') return stream;
    return this.stream(markPurged(incarnation));
  }

  /** From DELETED to PURGING: drained at once. */
  purging(incarnation: number): StreamRecord {
    const { drainRevision } = this.stream(beginDrain(incarnation));
    return this.stream(beginPurge(incarnation, drainRevision!));
  }
}

// ----------------------------------------------------------------------------------------- commands

type Fields<K extends Command['kind']> = Partial<Omit<Extract<Command, { kind: K }>, 'kind'>>;

export function create(name: string, fields: Fields<'createStream'> = {}): Command {
  return { kind: 'createStream', tenant: '', name, prefix: undefined, labels: [], ...fields };
}

export function markDeleted(name: string, fields: Fields<'markDeleted'> = {}): Command {
  const defaults = {
    tenant: '',
    incarnation: undefined,
    gracePeriodMs: 0,
    ifRevision: undefined,
    allowMissing: false,
  };
  return { kind: 'markDeleted', name, ...defaults, ...fields };
}

export function undelete(name: string, fields: Fields<'undelete'> = {}): Command {
  return { kind: 'undelete', tenant: '', name, incarnation: undefined, ifRevision: undefined, ...fields };
}

export function beginDrain(incarnation: number): Command {
  return { kind: 'beginDrain', incarnation };
}

export function beginPurge(incarnation: number, drainRevision: number): Command {
  return { kind: 'beginPurge', incarnation, drainRevision };
}

/** In older logs only. */
export function beginPurgeUndrained(incarnation: number, tombstoneRevision?: number): Command {
  return { kind: 'beginPurgeUndrained', incarnation, tombstoneRevision };
}

export function progress(incarnation: number, fields: Fields<'recordPurgeProgress'> = {}): Command {
  return {
    kind: 'recordPurgeProgress',
    incarnation,
    phase: 'RUNNING',
    blockedReason: 'NONE',
    objectsDeleted: 0,
    bytesDeleted: 0,
    uploadsAborted: 0,
    attempts: 1,
    lastError: undefined,
    nextAttemptTimeMs: undefined,
    ...fields,
  };
}

export function markPurged(incarnation: number, fields: Fields<'markPurged'> = {}): Command {
  return {
    kind: 'markPurged',
    incarnation,
    objectsDeleted: 0,
    bytesDeleted: 0,
    uploadsAborted: 0,
    reusableAfterMs: 0,
    nextSweepTimeMs: undefined,
    ...fields,
  };
}

export function beginSweep(incarnation: number, reusableAfterMs = 0): Command {
  return { kind: 'beginSweep', incarnation, reusableAfterMs };
}

export function recordSweep(incarnation: number, fields: Fields<'recordSweep'> = {}): Command {
  const found = { objectsFound: 0, bytesFound: 0, newestWriteMs: undefined, foundDataOnly: false };
  return { kind: 'recordSweep', incarnation, ...found, nextSweepTimeMs: undefined, ...fields };
}

export function adopt(name: string, fields: Fields<'adoptStream'> = {}): Command {
  return {
    kind: 'adoptStream',
    tenant: '',
    name,
    prefix: `${name}/`,
    labels: [],
    state: 'ACTIVE',
    gracePeriodMs: 0,
    ...fields,
  };
}

export function openSession(nodeId: string, fields: Fields<'openSession'> = {}): Command {
  const defaults = { ttlMs: 30_000, uploadDeadlineMs: 60_000, coversEarlier: false };
  return { kind: 'openSession', nodeId, ...defaults, ...fields };
}

export function closeSession(sessionId: number, settled: boolean): Command {
  return { kind: 'closeSession', sessionId, settled };
}

export function expireSession(sessionId: number): Command {
  return { kind: 'expireSession', sessionId };
}

export function forget(incarnation: number): Command {
  return { kind: 'forgetStream', incarnation };
}

export function retryPurge(name: string, fields: Fields<'retryPurge'> = {}): Command {
  return { kind: 'retryPurge', tenant: '', name, incarnation: undefined, discardNewWrites: false, ...fields };
}

/** name '' = the whole cluster. */
export function pause(name: string | undefined, paused: boolean, incarnation?: number): Command {
  return { kind: 'setPurgePaused', tenant: '', name, incarnation, paused };
}

export const RAISE_LEVEL: Command = {
  kind: 'raiseFeatureLevel',
  level: NEWEST_LEVEL,
  programVersion: '1.2.3',
};

export function hold(name: string, fields: Fields<'holdStream'> = {}): Command {
  return { kind: 'holdStream', tenant: '', name, incarnation: undefined, reason: 'case 17', ...fields };
}

export function release(name: string, fields: Fields<'releaseHold'> = {}): Command {
  return { kind: 'releaseHold', tenant: '', name, incarnation: undefined, ...fields };
}

export function amend(name: string, incarnation: number, fields: Fields<'amendReceipt'> = {}): Command {
  return {
    kind: 'amendReceipt',
    tenant: '',
    name,
    incarnation,
    deletedByNode: undefined,
    mayRemain: [],
    ...fields,
  };
}

export function endGrace(name: string, fields: Fields<'endGracePeriod'> = {}): Command {
  return {
    kind: 'endGracePeriod',
    tenant: '',
    name,
    incarnation: undefined,
    ifRevision: undefined,
    ...fields,
  };
}

export function approve(name: string, fields: Fields<'approvePurge'> = {}): Command {
  return { kind: 'approvePurge', tenant: '', name, incarnation: undefined, ifRevision: undefined, ...fields };
}

export function setPolicy(policy: Partial<Policy> | undefined, fields: Fields<'setPolicy'> = {}): Command {
  const defaults = {
    defaultGracePeriodMs: undefined,
    minGracePeriodMs: 0,
    purgesPerHourMax: undefined,
    receiptRetentionMs: RECEIPT_RETENTION_MS_DEFAULT,
  };
  return {
    kind: 'setPolicy',
    policy: policy && { ...defaults, ...policy },
    ifRevision: undefined,
    ...fields,
  };
}

export function uuid(number: number): string {
  return `8a6c1f0e-5d0b-4c9e-9c57-${number.toString(16).padStart(12, '0')}`;
}

export function markEmptied(incarnation: number): Command {
  return {
    kind: 'markEmptied',
    incarnation,
    objectsDeleted: 0,
    bytesDeleted: 0,
    uploadsAborted: 0,
    countsExact: true,
  };
}
