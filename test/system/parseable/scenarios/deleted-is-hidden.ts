/** Through the gateway, a deleted stream looks like a missing one to a query, and like a live one to a caller without a login. */
import { QUERIES_OF_API, QUERIES_OF_WEB } from '../../../support/parseable/queries.js';
import type { Scenario, Stage } from '../stage.js';

type Call = readonly [method: string, path: string, body?: object];

const RANGE = { startTime: '1h', endTime: 'now' };
const queryOf = (query: string): Call => ['POST', 'v1/query', { query, ...RANGE }];

function readsOf(name: string): readonly Call[] {
  return [
    queryOf(`select * from ${name}`),
    ['POST', 'v1/query', [`select * from ${name}`, '1h', 'now']],
    ['POST', 'v1/counts', { stream: name, ...RANGE }],
    ['POST', 'v1/counts', { stream: name, ...RANGE, conditions: { groupBy: ['n'] } }],
    [
      'POST',
      'v1/query/context',
      { dataset: name, pTimestamp: new Date().toISOString(), contextWindow: '1m' },
    ],
  ];
}

function otherCallsOf(name: string): readonly Call[] {
  const path = `v1/logstream/${name}`;
  return [
    ['POST', path, [{}]],
    ['GET', `${path}/info`],
    ['GET', `${path}/no-such-call`],
    ['PUT', `${path}/retention`, [{ description: '', action: 'delete', duration: '1d' }]],
    ['PATCH', path],
    ['DELETE', path],
  ];
}

async function run(stage: Stage): Promise<void> {
  const { gateway, query, deployment } = stage.world;
  const login = basic(`${deployment.credentials.username}:${deployment.credentials.password}`);
  const ask = (call: Call) => answerTo(gateway.node.url, call, login);
  for (const name of ['web', 'api']) {
    stage.must((await gateway.node.create(name)) === 200, `${name} must be created`);
    stage.must((await gateway.node.ingest(name, [{ n: 1, web: 'a' }])) === 200, `${name} must accept events`);
  }
  const before = new Map<string, string>();
  for (const sql of [...QUERIES_OF_WEB, ...QUERIES_OF_API]) before.set(sql, await ask(queryOf(sql)));
  const refused = [...before].filter(([, answer]) => !answer.startsWith('200'));
  stage.must(refused.length === 0, `Parseable must execute every query: ${refused.join('\n')}`);

  stage.must((await gateway.node.remove('web')) === 200, 'web must be deleted');
  const missing = async (call: Call) => (await answerTo(query.url, call, login)).replaceAll('missing', 'web');
  const same = (call: Call, answer: string, wanted: string): void =>
    stage.must(answer === wanted, `${JSON.stringify(call)} gets ${answer}, and not ${wanted}`);
  const notFound = await missing(queryOf('select * from missing'));
  for (const call of QUERIES_OF_WEB.map(queryOf)) same(call, await ask(call), notFound);
  for (const call of QUERIES_OF_API.map(queryOf)) same(call, (await ask(call)).slice(0, 3), '200');
  for (const [at, call] of readsOf('web').entries())
    same(call, await ask(call), await missing(readsOf('missing')[at]!));
  stage.note(
    `${QUERIES_OF_WEB.length} queries get '${notFound}', and ${QUERIES_OF_API.length} others still work`,
  );

  const callsOf = (name: string) => [...readsOf(name), ...otherCallsOf(name)];
  for (const wrong of [undefined, basic('no:body')])
    for (const [at, call] of callsOf('web').entries())
      same(
        call,
        await answerTo(gateway.node.url, call, wrong),
        await answerTo(gateway.node.url, callsOf('api')[at]!, wrong),
      );
  stage.note('without a valid login, the answers are those for a live name');
}

function basic(login: string): string {
  return `Basic ${Buffer.from(login).toString('base64')}`;
}

/** The status and the text. */
async function answerTo(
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

export const deletedIsHidden: Scenario = {
  name: 'standalone-deleted-is-hidden',
  about: 'queries do not find a deleted stream, and a caller without a login cannot tell that it is deleted',
  kind: 'standalone',
  turn: 'alone',
  run,
};
