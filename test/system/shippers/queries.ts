/** SQL on what the shippers have delivered. The answers stay small, even for a stream of 30 MB. */
import type { Deployment } from '../parseable/deployment/deployment.js';

/** Longer than any run. */
const RANGE_MS = 4 * 3_600_000;

export async function countRows(deployment: Deployment, stream: string): Promise<number> {
  // Parseable answers `count(*)` by a shortcut, without reading the rows.
  const [count = 0] = await select<number>(deployment, 'count(p_timestamp)', stream);
  return count;
}

/** Long lines lack their middle. */
export function selectLines(
  deployment: Deployment,
  stream: string,
  column: string,
): Promise<readonly string[]> {
  const line = `"${column}"`;
  const ends = `concat(left(${line}, 30), right(${line}, 30))`;
  return select(deployment, `case when octet_length(${line}) > 200 then ${ends} else ${line} end`, stream);
}

async function select<T>(
  deployment: Deployment,
  expression: string,
  stream: string,
  tries = 5,
): Promise<readonly T[]> {
  const { username, password } = deployment.credentials;
  const response = await fetch(`${deployment.queryUrl}/api/v1/query`, {
    method: 'POST',
    headers: {
      authorization: `Basic ${btoa(`${username}:${password}`)}`,
      connection: 'close',
      'content-type': 'application/json',
    },
    body: JSON.stringify({
      query: `select ${expression} as found from "${stream}"`,
      startTime: new Date(Date.now() - RANGE_MS),
      endTime: new Date(Date.now() + RANGE_MS),
    }),
  });
  const text = await response.text();
  if (response.ok) return (JSON.parse(text) as readonly { readonly found: T }[]).map(({ found }) => found);
  // A stream without events has no columns yet.
  if (text.includes('No field named')) return [];
  // A query fails if the node is too busy to read it in time, or uploads a staged file meanwhile.
  if ([408, 500].includes(response.status) && tries > 1)
    return select(deployment, expression, stream, tries - 1);
  throw new Error(`a query of ${stream} got ${response.status}: ${text.slice(0, 200)}`);
}
