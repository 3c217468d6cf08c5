/** The values of a purged stream leave `pstats`, although the node that runs retentions was down at the delete. */
import { DAY_MS } from '../../../../src/shared/time-units.js';
import { EARLY_SWEEPS } from '../settings.js';
import type { Scenario, Stage } from '../stage.js';
import { untilTrue } from '../waiting.js';

const STATISTICS = 'pstats';
/** The retention of 5 days has expired for a day that is this old. */
const DAYS_BEHIND = 7;
const GRACE_DAYS = 7;
/** The statistics are events of their own, and need a second upload cycle. */
const UPLOADED_WITHIN_MS = 300_000;
const CHANGED_WITHIN_MS = 180_000;

async function expire(stage: Stage): Promise<void> {
  const { world } = stage;
  const { bucket, client, query } = world;
  await client.guards.setPolicy({ defaultGracePeriodMs: GRACE_DAYS * DAY_MS });
  const stream = stage.stream();
  const valueKeys = async () =>
    (await bucket.keys(`${STATISTICS}/`)).filter((key) => key.includes(`dataset_name=${stream.name}/`));
  const writer = stage.switched('ingest');
  await stage.restart('ingest', { daysBehind: DAYS_BEHIND });
  await stream.send(writer, 40);
  await world.machine(writer.url).stop();
  await world.machine(writer.url).start();
  await untilTrue(
    'pstats has values of the stream',
    UPLOADED_WITHIN_MS,
    async () => (await valueKeys()).length > 0,
  );
  await stream.adopt();
  stage.must(
    (await query.retention(STATISTICS)).length === 0,
    'pstats must have no retention before a delete',
  );

  await stage.whileDown('query', () => stream.delete('1h'));
  await untilTrue('pstats has a retention of 5 days', CHANGED_WITHIN_MS, async () =>
    JSON.stringify(await query.retention(STATISTICS)).includes('"5d"'),
  );
  const date = /until \d{4}-\d\d-\d\dT[^]*-X DELETE/;
  const { stderr } = await world.program('purge', 'now', stream.name, '--yes');
  stage.must(date.test(stderr), `purge now must give the date and the remedy; it says ${stderr}`);
  await stream.untilPurged();
  const history = await world.program('purge', 'history', stream.name);
  stage.must(date.test(history.stderr), `the receipt must give them too; it says ${history.stderr}`);

  const files = (await valueKeys()).length;
  stage.must(files > 0, 'the purge itself must leave pstats alone');
  await stage.restart('query');
  await untilTrue('the values have expired', CHANGED_WITHIN_MS, async () => (await valueKeys()).length === 0);
  stage.note(`${files} files of pstats went with its retention`);
}

export function statisticsExpire(kind: Scenario['kind']): Scenario {
  return {
    name: `statistics-expire-${kind}`,
    about: 'the first delete gives pstats a retention, which removes the values of a purged stream',
    kind,
    turn: 'alone',
    settings: { ...EARLY_SWEEPS, collectsStatistics: true },
    run: expire,
  };
}
