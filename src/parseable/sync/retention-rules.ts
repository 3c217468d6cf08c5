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
import { RETENTION_DAYS_MAX } from '../../shared/held-retentions.js';
import { parseRetention, type RetentionRules } from '../node-answers.js';
import type { NodeKind } from '../parseable-node.js';

/** Stored in Parseable, and therefore permanent. */
const SUSPENDED_MARK = 'Suspended by Sexton while the stream is held. Afterwards: ';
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
  if (changes.length === 0 || storedDays === RETENTION_DAYS_MAX) return changes;
  // Another node has written the file since, and these changes must not undo that.
  const writer = nodes.find(({ rules }) => daysOf(rules) === storedDays);
  return writer === undefined ? changes : [...changes, writer];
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
  return deletes(rules) ? rulesOf(SUSPENDED_MARK + JSON.stringify(rules), RETENTION_DAYS_MAX) : rules;
}

function restored(rules: RetentionRules): RetentionRules {
  return originalOf(rules) ?? rules;
}

/** Undefined: the rules are not suspended. Whoever changes the duration in the console keeps the description, and has set a new rule. */
function originalOf(rules: RetentionRules): RetentionRules | undefined {
  const description = rules[0]?.description ?? '';
  if (daysOf(rules) !== RETENTION_DAYS_MAX || !description.startsWith(SUSPENDED_MARK)) return undefined;
  return parseRetention(description.slice(SUSPENDED_MARK.length));
}

/** Infinity: there is no rule. */
function daysOf(rules: RetentionRules): number {
  return Math.min(...rules.map(({ duration }) => Number.parseInt(duration, 10)));
}

/** `nodes`: each has a rule. */
function longestLast<Node extends Kinded>(nodes: readonly NodeRules<Node>[]): readonly NodeRules<Node>[] {
  return nodes.toSorted((a, b) => daysOf(restored(a.rules)) - daysOf(restored(b.rules)));
}
