/** Through the gateway, a deleted stream looks like a missing one to a query, and like a live one to a caller without a login. */
import * as fc from 'fast-check';
import { HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
import { KEYWORD_COLUMNS, QUERIES_OF_API, QUERIES_OF_WEB } from '../../../support/parseable/queries.js';
import { SEED } from '../../../support/suite/random-cases.js';
import { answerTo, basic, queryOf, RANGE, type Call } from '../api-calls.js';
import { dataKeys } from '../bucket.js';
import { generatedSql } from '../generated-sql.js';
import type { Scenario, Stage } from '../stage.js';
import { untilTrue } from '../waiting.js';

const STATEMENTS = 300;
const UPLOADED_WITHIN_MS = 4 * MINUTE_MS;
/** If Parseable executes fewer, the comparison shows too little. */
const EXECUTED_SHARE_MIN = 0.25;

/** The gateway adds lines for people to Parseable's answer. */
function withoutHint(answer: string): string {
  return answer.split('\nstream web is deleted;')[0]!;
}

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

/**
 * Parseable is the judge: a statement that it executes reads `web` if it fails with `missing` in the place of `web`. Through the
 * gateway, exactly those statements must get the answer for a missing stream.
 */
async function compareStatements(stage: Stage, login: string): Promise<void> {
  const { gateway, query } = stage.world;
  const direct = (sql: string) => answerTo(query.url, queryOf(sql), login);
  const notFound = (await direct('select * from missing')).replaceAll('missing', 'web');
  const generated = await fc.sample(generatedSql, { seed: SEED, numRuns: STATEMENTS });
  const statements = new Set([...QUERIES_OF_WEB, ...QUERIES_OF_API, ...generated]);
  const counts = { hidden: 0, served: 0, wrong: 0 };
  for (const sql of statements) {
    // Version 2.9.5 breaks the connection for a statement in which it finds no table.
    if (!(await direct(sql).catch(String)).startsWith('200')) continue;
    const readsWeb = !(await direct(sql.replace(/web/gi, 'missing'))).startsWith('200');
    // The gateway also hides what the dialect of another version reads.
    if (!readsWeb && QUERIES_OF_WEB.includes(sql)) continue;
    const answer = withoutHint(await answerTo(gateway.node.url, queryOf(sql), login));
    const isRight = readsWeb ? answer === notFound : answer.startsWith('200');
    counts[isRight ? (readsWeb ? 'hidden' : 'served') : 'wrong'] += 1;
    if (!isRight) stage.say(`${JSON.stringify(sql)} gets ${answer.slice(0, 200)}`);
  }
  stage.note(
    `of ${statements.size} statements, ${counts.hidden} get '${notFound}', and ${counts.served} still work`,
  );
  stage.must(counts.wrong === 0, `${counts.wrong} statements get the wrong answer`);
  const isEnough = counts.hidden + counts.served >= EXECUTED_SHARE_MIN * statements.size;
  stage.must(isEnough && counts.hidden > 0 && counts.served > 0, 'Parseable executes too few statements');
}

async function run(stage: Stage): Promise<void> {
  const { gateway, query, deployment } = stage.world;
  const login = basic(deployment.credentials);
  const ask = (call: Call) => answerTo(gateway.node.url, call, login);
  const event = {
    n: 1,
    web: '1',
    missing: '1',
    ...Object.fromEntries(KEYWORD_COLUMNS.map((name) => [name, 1])),
  };
  for (const name of ['web', 'api']) {
    stage.must((await gateway.node.create(name)) === 200, `${name} must be created`);
    stage.must((await gateway.node.ingest(name, [event])) === 200, `${name} must accept events`);
  }
  // Parseable can answer 500 to a query whose staging file it uploads meanwhile.
  for (const name of ['web', 'api']) {
    const isUploaded = async () => dataKeys(await stage.world.bucket.keys(`${name}/`)).length > 0;
    await untilTrue(`${name} is uploaded`, UPLOADED_WITHIN_MS, isUploaded);
  }
  // The gateway's own grace period would end before the comparison does.
  await stage.world.client.deleteStream({ name: 'web', gracePeriodMs: HOUR_MS });
  await untilTrue('the gateway hides web', MINUTE_MS, async () => !(await gateway.node.holds('web')));
  await compareStatements(stage, login);

  const missing = async (call: Call) => (await answerTo(query.url, call, login)).replaceAll('missing', 'web');
  const same = (call: Call, answer: string, wanted: string): void =>
    stage.must(answer === wanted, `${JSON.stringify(call)} gets ${answer}, and not ${wanted}`);
  for (const [at, call] of readsOf('web').entries())
    same(call, withoutHint(await ask(call)), await missing(readsOf('missing')[at]!));

  const callsOf = (name: string) => [...readsOf(name), ...otherCallsOf(name)];
  for (const wrong of [undefined, basic({ username: 'no', password: 'body' })])
    for (const [at, call] of callsOf('web').entries())
      same(
        call,
        await answerTo(gateway.node.url, call, wrong),
        await answerTo(gateway.node.url, callsOf('api')[at]!, wrong),
      );
  stage.note('without a valid login, the answers are those for a live name');
}

export const deletedIsHidden: Scenario = {
  name: 'standalone-deleted-is-hidden',
  about: 'queries do not find a deleted stream, and a caller without a login cannot tell that it is deleted',
  kind: 'standalone',
  turn: 'alone',
  isRandom: true,
  run,
};
