/**
 * Reads the parts of PromQL expressions that name something: metrics, their label matchers, and labels in clauses like
 * `by (...)`. It does not judge the syntax; `promtool` does that.
 */

export interface Matcher {
  readonly label: string;
  /** Each alternative of a pattern like `a|b` alone. */
  readonly values: readonly string[];
}
export interface Selector {
  readonly metric: string;
  readonly matchers: readonly Matcher[];
}
export interface Names {
  readonly selectors: readonly Selector[];
  readonly groupingLabels: readonly string[];
}

const KEYWORDS = new Set(['and', 'or', 'unless', 'offset', 'bool', 'group_left', 'group_right']);
const STRING_ARGUMENT = /,\s*"[^"]*"/g;
const GROUPING = /\b(?:by|without|on|ignoring|group_left|group_right)\s*\(([^)]*)\)/g;

export function namesIn(expression: string): Names {
  const groupingLabels = [...expression.matchAll(GROUPING)].flatMap(
    ([, list = '']) => list.match(/\w+/g) ?? [],
  );
  const rest = expression
    .replace(STRING_ARGUMENT, '')
    .replace(GROUPING, ' ')
    .replace(/\[[^\]]*\]/g, ' ');
  const selectors = [...rest.matchAll(/(?<![\w.])([a-zA-Z_:][\w:]*)\s*(?:\{([^}]*)\}|(\())?/g)]
    .filter(([, name = '', , call]) => call === undefined && !KEYWORDS.has(name))
    .map(([, metric = '', matchers = '']) => ({ metric, matchers: matchersIn(matchers) }));
  return { selectors, groupingLabels: [...new Set(groupingLabels)] };
}

const MATCHER = /\s*(\w+)\s*(=~|!~|!=|=)\s*"([^"]*)"\s*(?:,|$)/g;

function matchersIn(text: string): Matcher[] {
  if (text.replace(MATCHER, '').trim() !== '') throw new Error(`not a list of matchers: ${text}`);
  return [...text.matchAll(MATCHER)].map(([, label = '', operator = '', value = '']) => ({
    label,
    values: operator.endsWith('~') ? value.split('|') : [value],
  }));
}
