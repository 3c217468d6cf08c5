/**
 * Which retention each node must be given. Pure.
 *
 * Every query or standalone node runs the rules in its own memory at midnight. A request that sets them also writes one file in the
 * bucket, which all nodes share. A node loads that file when it starts, and runs it at once. Memory and file can disagree: another
 * query node or an upload of a standalone node may have written the file since. Changes are sent in order, so the last one is stored.
 *
 * A suspended retention has the longest duration, and its description contains the rules that it replaces. Parseable thus keeps the
 * only state, and any helper can restore it.
 */
import {
  isSuspension,
  RETENTION_DAYS_MAX,
  SUSPENDED_MARK,
  suspensionOf,
} from '../../../service/bucket-layout/suspended-retention.js';
import { parseRetention, type RetentionRules } from '../node-answers.js';
import type { NodeKind } from '../parseable-node.js';

/** The bucket's file gives only the duration. */
const STORED_DESCRIPTION = 'restored by Sexton after a hold';
const STATISTICS_DESCRIPTION = 'set by Sexton, so that the values of deleted streams expire';

interface Kinded {
  readonly kind: NodeKind;
}

/** What a node has in memory, or must be given. */
export interface NodeRules<Node extends Kinded> {
  readonly node: Node;
  readonly rules: RetentionRules;
}

export interface Retentions<Node extends Kinded> {
  /** Of the file in the bucket. Infinity: it has no retention. */
  readonly storedDays: number;
  /** The nodes that answer and have the stream. */
  readonly nodes: readonly NodeRules<Node>[];
  /** Every node has answered. */
  readonly isComplete?: boolean;
}

export function rulesOf(description: string, days: number): RetentionRules {
  return [{ description, action: 'delete', duration: `${days}d` }];
}

/** Whether the rules delete anything. */
export function deletes(rules: RetentionRules): boolean {
  return daysOf(rules) < RETENTION_DAYS_MAX;
}

/** Empty: no node deletes a day of the stream, now or after a restart. */
export function changesUnderHold<Node extends Kinded>(found: Retentions<Node>): readonly NodeRules<Node>[] {
  const { storedDays, nodes } = found;
  const [first] = nodes;
  if (first === undefined) return [];
  if (first.node.kind === 'standalone') return standaloneChanges(found, suspended);
  const running = longestLast(nodes.filter(({ rules }) => deletes(rules)));
  const changes = running.map(({ node, rules }) => ({ node, rules: suspended(rules) }));
  if (changes.length === 0 && storedDays >= RETENTION_DAYS_MAX) return [];
  // If the nodes disagree, a restart must bring the retention that keeps the most.
  const longest = longestLast(nodes.filter(({ rules }) => deletes(restored(rules)))).at(-1);
  const knownDays = longest === undefined ? 0 : daysOf(restored(longest.rules));
  const isOnlyStored = storedDays < RETENTION_DAYS_MAX && storedDays > knownDays;
  const { node, rules } = longest ?? first;
  const last = { node, rules: suspended(isOnlyStored ? rulesOf(STORED_DESCRIPTION, storedDays) : rules) };
  return [...changes.filter((change) => change.node !== node), last];
}

/** Empty: no node has a suspended retention. A retention that somebody has set or removed meanwhile stays. */
export function changesAfterHold<Node extends Kinded>(found: Retentions<Node>): readonly NodeRules<Node>[] {
  const { storedDays, nodes } = found;
  if (nodes[0]?.node.kind === 'standalone') return standaloneChanges(found, restored);
  const changes = longestLast(nodes.filter(({ rules }) => originalOf(rules) !== undefined)).map(
    ({ node, rules }) => ({ node, rules: restored(rules) }),
  );
  // The suspension was written into the bucket while the nodes seemed to be down, and none of them has loaded it.
  const isOnlyStored = storedDays === RETENTION_DAYS_MAX && !isRemembered(found);
  if (isOnlyStored && found.isComplete === true)
    return longestLast(nodes.filter(({ rules }) => deletes(rules))).slice(-1);
  if (changes.length === 0 || storedDays === RETENTION_DAYS_MAX) return changes;
  // Another node has written the file since, and these changes must not undo that.
  const writer = nodes.find(({ rules }) => daysOf(rules) === storedDays);
  return writer === undefined ? changes : [...changes, writer];
}

/**
 * A query node that loads a stream overwrites the stored retention with the copy of an ingest node, and remembers neither. Whoever sets
 * a retention also changes the memory of a node. `beforeDays`: what was stored before the nodes were asked. Empty: nothing to undo.
 */
export function changesAfterLoad<Node extends Kinded>(
  beforeDays: number,
  found: Retentions<Node>,
): readonly NodeRules<Node>[] {
  const { storedDays, nodes } = found;
  const [first] = nodes;
  // The node that has loaded the stream has no retention either, so only the file shows that one was lost.
  const wasSet = storedDays !== Infinity && isRemembered(found);
  if (first === undefined || storedDays === beforeDays || wasSet) return [];
  const writer = nodes.find(({ rules }) => daysOf(rules) === beforeDays);
  if (writer !== undefined) return [writer];
  // A suspension cannot be rebuilt from its duration.
  if (beforeDays >= RETENTION_DAYS_MAX) return [];
  return [{ node: first.node, rules: rulesOf(STORED_DESCRIPTION, beforeDays) }];
}

function isRemembered<Node extends Kinded>({ storedDays, nodes }: Retentions<Node>): boolean {
  return nodes.some(({ rules }) => daysOf(rules) === storedDays);
}

/** For `pstats`, while its file has no retention. A retention that only a node remembers is stored again. */
export function changesOfStatistics<Node extends Kinded>(
  nodes: readonly NodeRules<Node>[],
  days: number,
): readonly NodeRules<Node>[] {
  const remembered = longestLast(nodes.filter(({ rules }) => rules.length > 0)).slice(-1);
  if (remembered.length > 0) return remembered;
  return nodes.map(({ node }) => ({ node, rules: rulesOf(STATISTICS_DESCRIPTION, days) }));
}

/** The node's memory has the last request. Its file differs only if an upload has written an older copy back. */
function standaloneChanges<Node extends Kinded>(
  { storedDays, nodes }: Retentions<Node>,
  wanted: (rules: RetentionRules) => RetentionRules,
): readonly NodeRules<Node>[] {
  return nodes.flatMap(({ node, rules }) =>
    wanted(rules) === rules && daysOf(rules) === storedDays ? [] : { node, rules: wanted(rules) },
  );
}

function suspended(rules: RetentionRules): RetentionRules {
  return deletes(rules) ? suspensionOf(rules) : rules;
}

function restored(rules: RetentionRules): RetentionRules {
  return originalOf(rules) ?? rules;
}

/** Undefined: the rules are not suspended. */
function originalOf([rule]: RetentionRules): RetentionRules | undefined {
  if (rule === undefined || !isSuspension(rule)) return undefined;
  return parseRetention(rule.description.slice(SUSPENDED_MARK.length));
}

/** Infinity: there is no rule. */
function daysOf(rules: RetentionRules): number {
  return Math.min(...rules.map(({ duration }) => Number.parseInt(duration, 10)));
}

/** `nodes`: each has a rule. */
function longestLast<Node extends Kinded>(nodes: readonly NodeRules<Node>[]): readonly NodeRules<Node>[] {
  return nodes.toSorted((a, b) => daysOf(restored(a.rules)) - daysOf(restored(b.rules)));
}
