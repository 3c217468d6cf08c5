/** Compares the alert rules and the dashboard with what the nodes of a running cluster export. */
import { readText, readYaml } from './deploy-files.js';
import { seriesIn } from './exported-metrics.js';
import { unknownNames } from './unknown-names.js';

/** These series are a gateway's, or begin with an event that a short run need not have. `exported-metrics.ts` covers them. */
const OF_OTHER_RUNS =
  /^sexton_(gateway_|peer_refusals_total|grpc_\w+\{(code|method)=|purge_requests_total\{outcome=)/;

/** The names in their expressions that none of these nodes exports now. */
export async function namesMissingAt(httpUrls: readonly string[]): Promise<string[]> {
  const scrapes = await Promise.all(httpUrls.map(async (url) => (await fetch(`${url}/metrics`)).text()));
  const exported = scrapes.flatMap(seriesIn);
  const expressions = expressionsIn([
    readYaml('deploy/prometheus/alerts.yaml'),
    JSON.parse(readText('deploy/grafana/sexton.json')),
  ]);
  return expressions.flatMap((expression) => {
    const names = unknownNames(expression, exported);
    // A metric without a series has no labels to group by.
    const lacksMetric = names.some((name) => /^sexton_\w+$/.test(name));
    return names.filter((name) => (name.startsWith('sexton_') ? !OF_OTHER_RUNS.test(name) : !lacksMetric));
  });
}

function expressionsIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return 'expr' in value ? [String(value.expr)] : Object.values(value).flatMap(expressionsIn);
}
