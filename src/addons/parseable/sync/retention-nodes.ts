/** Reads and sets retentions on the query and standalone nodes, at moments when that is safe. */
import type { Clock } from '../../../shared/clock.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import { NodeProblem, StreamProblem, type ParseableNode } from '../parseable-node.js';
import type { StreamKey } from '../stream-key.js';
import type { NodeRules } from './retention-rules.js';
import { whileAnswering } from './while-answering.js';

/**
 * A standalone node uploads when it starts, and at :00 and :30 of each minute. An upload and a change of the retention each read the
 * same file and write it back, so one can undo the other, which may hide rows. Changes are therefore sent late in each cycle.
 */
const UPLOAD_CYCLE_MS = 30 * SECOND_MS;
const QUIET_FROM_MS = 12 * SECOND_MS;
const QUIET_UNTIL_MS = 25 * SECOND_MS;
/** A node that has failed is left alone for this long, so that it delays only one stream. */
const REST_MS = 10 * SECOND_MS;

export interface RetentionNode {
  readonly node: ParseableNode;
  /** It answers, uses Sexton's store, and this helper holds its session. */
  readonly isUsable: boolean;
  /** It is released, or it does not answer and this helper holds its session. */
  readonly isAway: boolean;
}

/** Released nodes count only if there is no other: one may still return, and run the stored retention. */
export function countedNodes<Node extends { readonly isAway: boolean; readonly isReleased: boolean }>(
  nodes: readonly Node[],
): readonly Node[] {
  const unreleased = nodes.filter(({ isReleased }) => !isReleased);
  return unreleased.length > 0 ? unreleased : nodes.map((each) => ({ ...each, isAway: true }));
}

export interface Reading {
  /** The nodes that have the stream. */
  readonly nodes: readonly NodeRules<ParseableNode>[];
  /** Also those that do not have it. */
  readonly answeredUrls: readonly string[];
  /** Every node has answered. */
  readonly isComplete: boolean;
  /** Why a usable node has not answered. */
  readonly problem: string | undefined;
}

export class RetentionNodes {
  readonly #list: () => readonly RetentionNode[];
  readonly #clock: Clock;
  /** Monotonic. It has only the usable nodes. */
  #usableSinceMs: ReadonlyMap<ParseableNode, number> = new Map();
  readonly #failures = new WeakMap<ParseableNode, { readonly untilMs: number; readonly problem: string }>();

  /** `list`: the query and standalone nodes that {@link countedNodes} leaves. */
  constructor(list: () => readonly RetentionNode[], clock: Clock) {
    this.#list = list;
    this.#clock = clock;
  }

  get hasUsable(): boolean {
    return this.#usableSinceMs.size > 0;
  }

  get areAllAway(): boolean {
    const nodes = this.#list();
    return nodes.length > 0 && nodes.every(({ isAway }) => isAway);
  }

  /** A question to such a node can change the bucket: see {@link read}. */
  get hasQueryNode(): boolean {
    return this.#usableSinceMs.keys().some(({ kind }) => kind === 'query');
  }

  areUsableAmong(urls: ReadonlySet<string>): boolean {
    return this.#usableSinceMs.keys().every(({ url }) => urls.has(url));
  }

  /** The time until these nodes may get a change. */
  untilQuietMs(nodes: Reading['nodes']): number {
    return Math.max(0, ...nodes.map(({ node }) => this.#untilQuietMs(node)));
  }

  /** Notes which nodes are usable now. True: one has come or returned, and may have any retention. */
  refresh(): boolean {
    const before = this.#usableSinceMs;
    const usable = this.#list().flatMap(({ node, isUsable }) => (isUsable ? node : []));
    this.#usableSinceMs = new Map(
      usable.map((node) => [node, before.get(node) ?? this.#clock.monotonicMs()]),
    );
    return usable.some((node) => !before.has(node));
  }

  /** A query node that does not have the stream loads it, and thereby overwrites the stored retention. Read that one before and after. */
  async read(stream: StreamKey, signal: AbortSignal): Promise<Reading> {
    const nodes: NodeRules<ParseableNode>[] = [];
    const answeredUrls: string[] = [];
    let problem: string | undefined;
    for (const node of this.#usableSinceMs.keys()) {
      try {
        const rules = await this.#ask(node, signal, (limited) => node.retentionOf(stream, limited));
        if (rules !== undefined) nodes.push({ node, rules });
        answeredUrls.push(node.url);
      } catch (error) {
        if (!(error instanceof StreamProblem)) throw error;
        problem ??= error.message;
      }
    }
    return { nodes, answeredUrls, isComplete: answeredUrls.length >= this.#list().length, problem };
  }

  /**
   * Sends the changes in order, or nothing if the moment is bad. Resolves to how long to wait before the stream is read again.
   * Rejects with StreamProblem.
   */
  async write(
    stream: StreamKey,
    changes: readonly NodeRules<ParseableNode>[],
    signal: AbortSignal,
  ): Promise<{ readonly isSent: boolean; readonly waitMs: number }> {
    const waitMs = this.untilQuietMs(changes);
    if (waitMs > 0) return { isSent: false, waitMs };
    for (const { node, rules } of changes)
      await this.#ask(node, signal, (limited) => node.setRetention(stream, rules, limited));
    // A slow upload may have read the file before the change, and still write it.
    const mayBeUndone = changes.some(({ node }) => node.kind === 'standalone');
    return { isSent: true, waitMs: mayBeUndone ? UPLOAD_CYCLE_MS - this.#phaseMs() + QUIET_FROM_MS : 0 };
  }

  #untilQuietMs(node: ParseableNode): number {
    if (node.kind !== 'standalone') return 0;
    const nowMs = this.#clock.monotonicMs();
    const startingMs = (this.#usableSinceMs.get(node) ?? nowMs) + QUIET_FROM_MS - nowMs;
    const phaseMs = this.#phaseMs();
    const cycleMs = QUIET_FROM_MS - phaseMs + (phaseMs < QUIET_UNTIL_MS ? 0 : UPLOAD_CYCLE_MS);
    return Math.max(0, startingMs, cycleMs);
  }

  #phaseMs(): number {
    return this.#clock.wallMs() % UPLOAD_CYCLE_MS;
  }

  /** Rejects with a StreamProblem that names the node. */
  async #ask<T>(
    node: ParseableNode,
    signal: AbortSignal,
    request: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const clock = this.#clock;
    const failure = this.#failures.get(node);
    if (failure !== undefined && clock.monotonicMs() < failure.untilMs)
      throw new StreamProblem(failure.problem);
    try {
      return await whileAnswering({ node, clock }, signal, request);
    } catch (error) {
      if (!(error instanceof NodeProblem || error instanceof StreamProblem)) throw error;
      const problem = `${node.url}: ${error.message}`;
      if (error instanceof NodeProblem)
        this.#failures.set(node, { untilMs: clock.monotonicMs() + REST_MS, problem });
      throw new StreamProblem(problem, { cause: error });
    }
  }
}
