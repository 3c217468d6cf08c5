/**
 * C9: a history has exactly the decisions that were acknowledged, as far as the catalog has not gone back since. The oracle knows
 * only what people have asked and what they were answered.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Decision, DecisionKind, History, SextonClient } from '../../../src/client/index.js';
import { DECISIONS_MAX } from '../../../src/service/catalog/limits.js';
import { ignoreReasons } from '../../../src/shared/errors.js';
import type { Stage } from '../scenes/stage.js';

const COMPLETE = 'a history has the decisions that were acknowledged, and no others';
const BOUNDED = 'a full history drops only the oldest decisions of a busy principal, and counts them';
const BEGINS = 'a history says where it begins';

/** The name and the incarnation under which the oracle keeps the history of the cluster. */
export const CLUSTER = { name: '', incarnation: 0 };

export interface Subject {
  readonly name: string;
  readonly incarnation: number;
}

export interface Acknowledged {
  readonly kind: DecisionKind;
  readonly by: string;
  readonly reason?: string;
  readonly note?: string;
  /** Of a policy. */
  readonly budget?: number;
  /** From the call to its answer. */
  readonly fromMs: number;
  readonly untilMs: number;
}

interface Expected extends Subject {
  decisions: Acknowledged[];
  isOlderThanHistory: boolean;
}

export class HistoryOracle {
  /** By incarnation. */
  #expected = new Map<number, Expected>();
  readonly #stage: Stage;
  /** The only principal that fills a history. */
  readonly #busy: string;

  constructor(stage: Stage, busy: string) {
    this.#stage = stage;
    this.#busy = busy;
    this.#expected.set(0, { ...CLUSTER, decisions: [], isOlderThanHistory: true });
  }

  created({ name, incarnation }: Subject): void {
    this.#expected.set(incarnation, { name, incarnation, decisions: [], isOlderThanHistory: false });
  }

  acknowledged({ incarnation }: Subject, decision: Acknowledged): void {
    this.#expected.get(incarnation)!.decisions.push(decision);
  }

  /** The rollback window is over. Of the decisions so far, only the deletes of the streams that the catalog still has are known. */
  begin(isKnown: (incarnation: number) => boolean): void {
    for (const expected of this.#expected.values()) {
      const last = expected.decisions.findLast(({ kind }) => kind === 'DELETE' || kind === 'UNDELETE');
      expected.decisions = last?.kind === 'DELETE' ? [last] : [];
      expected.isOlderThanHistory = true;
      if (expected.incarnation > 0 && !isKnown(expected.incarnation))
        this.#expected.delete(expected.incarnation);
    }
  }

  /** Returns a function that takes the oracle back to this moment. */
  snapshot(): () => void {
    const expected = structuredClone(this.#expected);
    return () => void (this.#expected = structuredClone(expected));
  }

  async compare(client: SextonClient, names: readonly string[]): Promise<void> {
    for (const name of [CLUSTER.name, ...names]) {
      const histories = (await historiesOf(client, name).catch(ignoreReasons('STREAM_NOT_FOUND'))) ?? [];
      const expected = [...this.#expected.values()].filter((each) => each.name === name);
      const [found, wanted] = [histories, expected].map((all) =>
        all.map(({ incarnation = 0 }) => incarnation).join(),
      );
      this.#stage.demand(
        found === wanted,
        COMPLETE,
        `'${name}' has the incarnations ${found}, not ${wanted}`,
      );
      if (found === wanted)
        for (const [at, history] of histories.entries()) this.#compareOne(history, expected[at]!);
    }
  }

  #compareOne({ decisions, droppedCount, beginTimeMs }: History, expected: Expected): void {
    const subject = `'${expected.name}', incarnation ${expected.incarnation}`;
    const tooMany = Math.max(0, expected.decisions.length - DECISIONS_MAX);
    const dropped = new Set(expected.decisions.filter(({ by }) => by === this.#busy).slice(0, tooMany));
    const kept = expected.decisions.filter((each) => !dropped.has(each));
    const at = Array.from({ length: Math.max(kept.length, decisions.length) }).findIndex(
      (_, index) => !isSame(decisions[index], kept[index]),
    );
    const facts = `${subject}, position ${at}: ${JSON.stringify(decisions[at])}, not ${JSON.stringify(kept[at])}`;
    this.#stage.demand(at < 0, tooMany > 0 ? BOUNDED : COMPLETE, facts);
    this.#stage.demand(
      droppedCount === tooMany,
      BOUNDED,
      `${subject}: ${droppedCount} dropped, not ${tooMany}`,
    );
    const saysBegin = beginTimeMs !== undefined;
    this.#stage.demand(
      saysBegin === expected.isOlderThanHistory,
      BEGINS,
      `${subject} begins at ${beginTimeMs}`,
    );
  }
}

export function historiesOf(client: SextonClient, name: string): Promise<readonly History[]> {
  return Array.fromAsync(client.guards.listHistory(name === CLUSTER.name ? 'cluster' : { name }));
}

/** Committed time is whole milliseconds, from the median of several clocks. */
const CLOCK_ERROR_MS = 1_000;

function isSame(found: Decision | undefined, wanted: Acknowledged | undefined): boolean {
  if (found === undefined || wanted === undefined) return false;
  const { kind, by, reason = '', note = '', budget, fromMs, untilMs } = wanted;
  return (
    isDeepStrictEqual(
      [found.kind, found.decidedBy, found.reason, found.note, found.policy?.purgesPerHourMax],
      [kind, by, reason, note, budget],
    ) &&
    found.decideTimeMs >= fromMs - CLOCK_ERROR_MS &&
    found.decideTimeMs <= untilMs + CLOCK_ERROR_MS
  );
}
