/** Any call of Parseable's API, with any login, for scenarios that compare or search whole answers. */
import type { Credentials } from './parseable-node.js';

/** `path`: below `/api/`. */
export type Call = readonly [method: string, path: string, body?: object];

export const RANGE = { startTime: '1h', endTime: 'now' };

export function queryOf(query: string): Call {
  return ['POST', 'v1/query', { query, ...RANGE }];
}

export function basic({ username, password }: Credentials): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
}

/** The status and the text. */
export async function answerTo(
  url: string,
  [method, path, body]: Call,
  authorization: string | undefined,
): Promise<string> {
  const answer = await fetch(`${url}/api/${path}`, {
    method,
    headers: {
      'content-type': 'application/json',
      connection: 'close',
      ...(authorization && { authorization }),
    },
    ...(body && { body: JSON.stringify(body) }),
  });
  return `${answer.status} ${await answer.text()}`;
}
