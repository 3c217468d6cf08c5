/**
 * Knows what is really wrong with the stream at every moment of a check, and judges the result in both directions.
 *
 * A fact is true if it does not come from an upload or a deletion that is under way. The check may report only facts that were
 * true at some moment. It must report those that were true all the time, unless a stated limit applies.
 */
import type { CheckMemo, StreamCheck } from '../../../src/addons/reports/check/findings.js';
import { DAY_MS, dayAt, dayOfKey, HOUR_MS, type DataFile, type Entry, type Policy } from './files.js';
import type { Losses } from './losses.js';
import { POLICY_KEY, PREFIX, type StreamState } from './stream-state.js';
import { BLOCKER_KEY, type Writer } from './writer.js';

const SETTLE_MS = 15 * 60_000;
/** A little more than the check needs before it calls a day overdue. */
const OVERDUE_MS = 28 * HOUR_MS;

/** Whether an earlier check has seen a policy that no user has removed since. */
export type PolicySeen = 'yes' | 'no' | 'maybe';

export interface Scene {
  readonly state: StreamState;
  readonly writer: Writer;
  readonly losses: Losses;
  readonly nowMs: () => number;
  readonly isHeld: boolean;
  readonly remembered: CheckMemo['retention'];
  /** Since when the checks have reported that policy as lost. */
  readonly lostSinceMs: number;
  /** `KIND key` of the damage that an operator has acknowledged. */
  readonly acknowledged: ReadonlySet<string>;
  /** The files that another program is deleting, one for each request of the check. */
  readonly wiping: () => readonly string[];
  /** The shortest policy that the stream has ever had. */
  readonly shortestRetentionDays: () => number;
}

/** `KIND key rows`, and whether the check must find it. */
type Facts = Map<string, boolean>;

export class Oracle {
  /** Set by the world: a request has failed for good, or has returned a torn file. */
  wasDisturbed = false;
  readonly #scene: Scene;
  readonly #policySeen: PolicySeen;
  readonly #startMs: number;
  readonly #replacedBefore: number;
  readonly #everTrue = new Set<string>();
  readonly #everEntered = new Set<string>();
  readonly #everRepeated = new Set<string>();
  readonly #policies = new Set<Policy>();
  readonly #everListedDays = new Set<string>();
  readonly #goneBefore: readonly string[];
  readonly #entriesBefore: ReadonlySet<Entry>;
  #alwaysDue: Set<string> | undefined;
  #revision = -1;
  /** Each day that was the oldest one with an entry at some moment. */
  readonly #oldestDays = new Set<string>();

  constructor(scene: Scene, policySeen: PolicySeen) {
    this.#scene = scene;
    this.#policySeen = policySeen;
    this.#startMs = scene.nowMs();
    this.#replacedBefore = scene.state.replaced.length;
    this.#goneBefore = this.#goneSnapshots();
    this.#entriesBefore = new Set([...scene.state.snapshots.values()].flat());
    this.observe();
  }

  observe(): void {
    const { state, losses, remembered, shortestRetentionDays } = this.#scene;
    if (state.revision === this.#revision) return;
    this.#revision = state.revision;
    this.#policies.add(state.policy);
    const facts: Facts = new Map();
    this.#fileFacts(facts);
    this.#retentionFacts(facts);
    // Without a snapshot there is nothing to compare with, and the check reports that.
    if (state.snapshots.size === 0) for (const one of facts.keys()) facts.set(one, false);
    losses.observe(
      (kind, key, isDue) => facts.set(fact(kind, key), isDue),
      remembered?.days,
      (day) => this.#isCovered(day, shortestRetentionDays()),
    );
    for (const key of state.writtenMs.keys()) this.#everListedDays.add(dayOfKey(key));
    for (const fact of facts.keys()) this.#everTrue.add(fact);
    this.#alwaysDue = new Set([...(this.#alwaysDue ?? facts.keys())].filter((fact) => facts.get(fact)));
  }

  /** What is wrong with the result. */
  judge(result: StreamCheck): string[] {
    const { findings, complete } = result;
    const reported = new Set<string>();
    for (const { kind, files } of findings) {
      if (kind === 'OLD_VERSIONS' || kind === 'UNFINISHED_UPLOADS') continue;
      for (const { key, rows } of files) reported.add(fact(kind, key, rows));
      if (kind === 'RETENTION_STALLED')
        for (const { key } of files) reported.add(fact('PAST_RETENTION', key));
    }
    const due = [...(this.#alwaysDue ?? [])].filter((one) =>
      one.includes('_METADATA') ? this.#isReadAnyway(one) : complete && !this.#isExcused(one),
    );
    return [
      ...[...reported].filter((one) => !this.#everTrue.has(one)).map((one) => `false finding: ${one}`),
      ...due.filter((one) => !reported.has(one)).map((one) => `not found: ${one}`),
      ...this.#falseComforts(result),
    ];
  }

  /** Whether an object was deleted or replaced during the check. */
  get hasLostAnything(): boolean {
    return this.#scene.state.replaced.length > this.#replacedBefore;
  }

  /** Excuses, promises and acknowledgements that have no ground. */
  #falseComforts({ findings, complete, leftOut }: StreamCheck): string[] {
    const wrong: string[] = [];
    const shortest = Math.min(this.#shortestDays(), this.#scene.remembered?.days ?? Infinity);
    if (complete && leftOut.days > 0 && shortest === Infinity)
      wrong.push('a day is left out without a policy');
    for (const { kind, files, isAcknowledged } of findings) {
      for (const { key, note = '' } of files) {
        if (isAcknowledged && !this.#scene.acknowledged.has(`${kind} ${key}`))
          wrong.push(`not acknowledged: ${kind} ${key}`);
        const isOf = (snapshots: readonly string[]): boolean => snapshots.some((one) => note.includes(one));
        if (note.endsWith('gone') ? !isOf(this.#goneSnapshots()) : isOf(this.#goneBefore))
          wrong.push(`wrong about the node: ${note}`);
        const day = dayOfKey(key);
        const canHeal = this.#everListedDays.has(day) && this.#isCovered(day, this.#shortestDays());
        if (note.endsWith('waiting') && !canHeal) wrong.push(`no repair is waiting: ${key}`);
      }
    }
    return wrong;
  }

  #goneSnapshots(): string[] {
    return this.#scene.writer.nodes.filter(({ isGone }) => isGone).map(({ snapshot }) => snapshot);
  }

  /** Of the policies during this check. */
  #shortestDays(): number {
    return Math.min(...[...this.#policies].filter((policy) => typeof policy === 'number'));
  }

  #isCovered(day: string, retentionDays: number): boolean {
    return Date.parse(day) + (retentionDays + 1) * DAY_MS <= this.#scene.nowMs() + HOUR_MS;
  }

  /** The policy of an earlier check is no excuse once it is lost, and the day has outlasted a run. */
  #rememberedDays(day: string): number {
    const { state, remembered, lostSinceMs } = this.#scene;
    if (remembered === undefined) return Infinity;
    const writtenMs = [...state.writtenMs].filter(([key]) => dayOfKey(key) === day).map(([, ms]) => ms);
    const dueMs = Math.max(lostSinceMs, Date.parse(day) + (remembered.days + 1) * DAY_MS, ...writtenMs);
    return dueMs + OVERDUE_MS < this.#startMs ? Infinity : remembered.days;
  }

  policySeenAfter(result: StreamCheck): PolicySeen {
    const complete = result.complete && result.scope === 'COMPARED';
    const policies = [...this.#policies];
    if (policies.every((policy) => policy === 'absent')) return this.#policySeen;
    if (complete && policies.every((policy) => typeof policy === 'number')) return 'yes';
    return complete && policies.every((policy) => policy === 'off') ? 'no' : 'maybe';
  }

  #isReadAnyway(one: string): boolean {
    return !this.wasDisturbed && !this.#hasLostFiles(dayOfKey(one));
  }

  #hasLostFiles(day: string): boolean {
    return this.#scene.state.replaced.slice(this.#replacedBefore).some((key) => dayOfKey(key) === day);
  }

  /** The check leaves out days that lose files while it reads, their neighbours, and days that retention may be deleting. */
  #isExcused(one: string): boolean {
    const day = dayOfKey(one);
    if (day !== '' && one.startsWith('MISSING_DATA'))
      return this.#isCovered(day, this.#scene.shortestRetentionDays());
    if (day === '' || /^(DANGLING|PAST|RETENTION)/.test(one)) return false;
    if ([-DAY_MS, 0, DAY_MS].some((ms) => this.#hasLostFiles(dayAt(Date.parse(day) + ms)))) return true;
    // The manifest of a missing file may belong to the day before.
    const days =
      Math.min(this.#shortestDays(), this.#rememberedDays(day)) - (one.startsWith('MISSING') ? 1 : 0);
    return this.#isCovered(day, days) && !/^(DUPLICATE|WRONG|PATH)/.test(one);
  }

  #isSettled(key: string, forMs = SETTLE_MS): boolean {
    return (this.#scene.state.writtenMs.get(key) ?? 0) < this.#startMs - forMs;
  }

  #fileFacts(facts: Facts): void {
    const { state, writer, wiping } = this.#scene;
    const uploading = writer.nodes.flatMap((node) => (node.isUploading ? (node.staged?.files ?? []) : []));
    const isUploading = (key: string): boolean => uploading.some((file) => file.key === key);
    const entered = [...state.snapshots.values()].flat().map(({ manifest }) => manifest);
    // A run cannot remove the entries of a node that is down, so queries do fail on its files. An overdue day has no excuse for that.
    const expiring = writer.expiring.filter((day) => {
      const manifests = [...state.manifests.keys()].filter((key) => dayOfKey(key) === day);
      const isOverdue = this.#isCovered(day, this.#scene.shortestRetentionDays() + 1);
      const hasEntry = entered.some((key) => dayOfKey(key) === day);
      return !(isOverdue && hasEntry && manifests.every((key) => entered.includes(key)));
    });
    // A file that a crash has left hidden is not on its way until the node has uploaded it again.
    const isMoving = (key: string): boolean =>
      expiring.includes(dayOfKey(key)) || (isUploading(key) && !this.#isSettled(key));
    const oldestDay = entered.map(dayOfKey).sort()[0] ?? '9';
    this.#oldestDays.add(oldestDay);
    const visible = new Map<string, DataFile[]>();
    const invisible = new Map<string, DataFile>();
    for (const [snapshot, entries] of state.snapshots) {
      const isMisleading = state.misleading.has(snapshot);
      if (isMisleading && entries.length > 0) facts.set(fact('PATH_OUTSIDE_STREAM', snapshot), true);
      // The check reads the entries twice, and their paths may change in between. An entry that an upload has replaced
      // in between is a new one, which only the next check must find.
      for (const entry of entries.filter(({ manifest }) => !state.manifests.has(manifest))) {
        const dangling = fact('DANGLING_ENTRY', entry.manifest);
        const isDue = !isMisleading && this.#entriesBefore.has(entry);
        facts.set(dangling, isDue || facts.get(dangling) === true);
      }
    }
    for (const [key, kind] of state.unreadable) facts.set(fact(kind, key), this.#isSettled(key));
    for (const [manifest, files] of state.manifests) {
      const times = entered.filter((other) => other === manifest).length;
      const rows = files.reduce((sum, file) => sum + file.rows, 0);
      if (times > 1) this.#everRepeated.add(manifest);
      // The check reads the entries first, and the manifest may be rewritten before it is read.
      if (this.#everRepeated.has(manifest)) facts.set(fact('DUPLICATE_ENTRY', manifest, rows), times > 1);
      for (const file of files) {
        if (times === 0) invisible.set(file.key, file);
        else visible.set(file.key, [...(visible.get(file.key) ?? []), file]);
      }
    }
    for (const [key, sizeBytes] of state.data) {
      const [file, twice] = visible.get(key) ?? [];
      const add = (kind: string, rows?: number): unknown =>
        facts.set(fact(kind, key, rows), this.#isSettled(key) && !isUploading(key));
      if (file !== undefined) {
        if (file.sizeBytes !== sizeBytes) add('WRONG_SIZE', file.rows);
        else if (twice !== undefined) add('DUPLICATE_FILE', file.rows);
      } else if (!isMoving(key)) {
        const day = dayOfKey(key);
        const hasManifest = [...state.manifests.keys()].some((one) => dayOfKey(one) === day);
        const kindBeside = (oldest: string): string =>
          day < oldest && !hasManifest ? 'DAY_WITHOUT_MANIFESTS' : 'FILE_IN_NO_MANIFEST';
        if (invisible.has(key)) add('MANIFEST_IN_NO_SNAPSHOT', invisible.get(key)?.rows);
        else add(kindBeside(oldestDay));
        // The check compares the day with the entries that it read first.
        for (const earlier of this.#oldestDays)
          if (kindBeside(earlier) !== kindBeside(oldestDay)) facts.set(fact(kindBeside(earlier), key), false);
      }
    }
    for (const [manifest, files] of state.manifests) {
      // The check reads the entries first, and they may be lost before a file is.
      const isEntered = entered.includes(manifest);
      if (isEntered) this.#everEntered.add(manifest);
      if (!this.#everEntered.has(manifest)) continue;
      const isMisleading = state.misleading.has(manifest);
      if (isMisleading) facts.set(fact('PATH_OUTSIDE_STREAM', manifest), isEntered);
      if (isMisleading || expiring.includes(dayOfKey(manifest))) continue;
      for (const { key, rows } of files)
        if (!state.data.has(key) && !wiping().includes(key))
          facts.set(fact('MISSING_FILE', key, rows), isEntered);
    }
  }

  #retentionFacts(facts: Facts): void {
    const { state, writer, isHeld, remembered } = this.#scene;
    const { policy } = state;
    if (policy === 'absent' && this.#policySeen !== 'no')
      facts.set(fact('RETENTION_LOST', POLICY_KEY), this.#policySeen === 'yes');
    if (typeof policy !== 'number') return;
    if (state.writtenMs.has(BLOCKER_KEY)) facts.set(fact('RETENTION_BLOCKED', BLOCKER_KEY), true);
    if (isHeld) {
      facts.set(fact('RETENTION_ON_HOLD', POLICY_KEY), true);
      return;
    }
    const newestMs = new Map<string, number>();
    for (const [key, ms] of state.writtenMs)
      newestMs.set(dayOfKey(key), Math.max(ms, newestMs.get(dayOfKey(key)) ?? 0));
    for (const [day, writtenMs] of newestMs) {
      const folder = `${PREFIX}date=${day}/`;
      const expiryMs = Date.parse(day) + (policy + 1) * DAY_MS;
      if (!(expiryMs + DAY_MS <= this.#scene.nowMs())) continue;
      const isOverdue = expiryMs + OVERDUE_MS < this.#startMs;
      facts.set(fact('PAST_RETENTION', folder), isOverdue);
      const isOld = writtenMs + OVERDUE_MS < this.#startMs && this.#isSettled(POLICY_KEY, OVERDUE_MS);
      const hasFailed = writer.failedRunMs >= Math.max(expiryMs, writtenMs, state.policySetMs);
      // A stated limit: a policy that was removed and set again between two checks counts as unchanged.
      const wasPaused = remembered?.days === policy && state.policySetMs > (remembered.sinceMs ?? Infinity);
      if (hasFailed || wasPaused)
        facts.set(fact('RETENTION_STALLED', folder), hasFailed && isOverdue && isOld);
    }
  }
}

function fact(kind: string, key: string, rows?: number): string {
  return `${kind} ${key} ${rows ?? '-'}`;
}
