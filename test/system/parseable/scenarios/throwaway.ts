/** A throwaway name is free right after its delete, a hold protects such a stream, and the gateway passes the delete of `pstats`. */
import { MINUTE_MS } from '../../../../src/shared/time-units.js';
import { answerTo, basic, queryOf } from '../api-calls.js';
import { USUAL } from '../settings.js';
import type { Scenario, Stage } from '../stage.js';
import { untilTrue } from '../waiting.js';

const ROUNDS = 5;
const CONFLICT = 409;
/** Parseable 3 computes the statistics of a minute when it is three minutes old, and looks once a minute. */
const STATISTICS_WITHIN_MS = 8 * MINUTE_MS;

async function run(stage: Stage): Promise<void> {
  const { world } = stage;
  const { node } = world.gateway;
  const mustRun = async (...words: string[]): Promise<string> => {
    const { code, stdout, stderr } = await world.program(...words);
    stage.must(code === 0, `'${words.join(' ')}' ended with ${code}: ${stdout}${stderr}`);
    return stdout + stderr;
  };
  const fill = async (name: string, event: object): Promise<void> => {
    // Parseable 3 refuses a create until its own delete has ended.
    await untilTrue(`${name} is created`, MINUTE_MS, async () => (await node.create(name)) === 200);
    stage.must((await node.ingest(name, [event])) === 200, `${name} must accept ${JSON.stringify(event)}`);
  };
  const [older, again, held] = [stage.stream('tmp'), stage.stream('tmp'), stage.stream('tmp')];

  stage.must((await world.query.create(older.name)) === 200, 'Parseable must create the older stream');
  const said = await mustRun('policy', 'set', '--throwaway-prefix', 'tmp-');
  stage.must(said.includes(older.name), `the command must name the stream that stays protected: ${said}`);

  await fill(held.name, { n: 1 });

  for (let round = 0; round < ROUNDS; round++) {
    await fill(again.name, { value: round % 2 === 0 ? round : 'text' });
    stage.must((await node.remove(again.name)) < 300, 'Parseable must accept the delete');
  }
  await untilTrue('the folder is empty', MINUTE_MS, async () => (await again.keys()).length === 0);
  stage.must((await again.inCatalog()) === undefined, 'the catalog must not have the throwaway stream');

  await mustRun('stream', 'hold', held.name, '--reason=test', '--timeout=1m');
  stage.must((await node.remove(held.name)) === CONFLICT, 'the delete of the held stream must be refused');
  await world.client.guards.release({ name: held.name });

  await older.delete('1h');
  const ask = () =>
    answerTo(node.url, queryOf(`select * from "${older.name}"`), basic(world.deployment.credentials));
  await untilTrue('a query says what to do', MINUTE_MS, async () =>
    /stream undelete.*throwaway/s.test(await ask()),
  );
  stage.must((await older.keys()).length > 0, 'the older stream must keep its objects');

  await untilTrue('Parseable has statistics', STATISTICS_WITHIN_MS, () => world.query.holds('pstats'));
  const status = await node.remove('pstats');
  stage.must(status < 300, `the gateway must pass the delete of pstats, and not answer ${status}`);
  await world.client.guards.removePolicy();
  stage.note(`${ROUNDS} rounds with one name; the older and the held stream have stayed`);
}

export const throwaway: Scenario = {
  name: 'standalone-throwaway',
  about:
    'a throwaway stream is deleted and created again at once, unless it is held or older than its prefix',
  kind: 'standalone',
  turn: 'alone',
  settings: { ...USUAL, collectsStatistics: true },
  run,
};
