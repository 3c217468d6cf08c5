/** The values of a purged stream leave `pstats`, although the node that runs retentions was down at the delete. */
import { setTimeout as sleep } from 'node:timers/promises';
import { DAY_MS } from '../../../../src/shared/time-units.js';
import { EARLY_SWEEPS } from '../settings.js';
import type { Scenario, Stage } from '../stage.js';
import { untilTrue } from '../waiting.js';

const STATISTICS = 'pstats';
/** The retention of 5 days has expired this many days later. */
const DAYS_LATER = 7;
const GRACE_DAYS = 7;
const EVENTS = 20;
/** Parseable 3 computes the statistics of a minute when it is three minutes old, and looks once a minute. */
const UPLOADED_WITHIN_MS = 480_000;
const CHANGED_WITHIN_MS = 180_000;

async function expire(stage: Stage): Promise<void> {
  const { world } = stage;
  const { bucket, client, query } = world;
  await client.guards.setPolicy({ defaultGracePeriodMs: GRACE_DAYS * DAY_MS });
  const stream = stage.stream();
  const valueKeys = async () =>
    (await bucket.keys(`${STATISTICS}/`)).filter((key) => key.includes(`dataset_name=${stream.name}/`));
  const status = await query.create(stream.name, { 'x-p-custom-partition': 'stream' });
  stage.must(status === 200, `Parseable must create a stream with a custom partition; it answers ${status}`);
  await stream.sendToEach(EVENTS);
  await stream.untilCount(EVENTS * world.ingest.length, 'before anything else');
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
  const purged = await stream.untilPurged();

  const files = (await valueKeys()).length;
  stage.must(files > 0, 'the purge itself must leave pstats alone');
  // No retention removes the metadata, such as the checkpoint that Parseable 3 keeps for each stream.
  const hasValues = async (): Promise<boolean> => {
    const keys = await bucket.keys(`${STATISTICS}/.stream/`);
    const texts = await Promise.all(keys.map((key) => bucket.text(key)));
    return texts.some((text) => /event \d/.test(text) || text.includes(`/stream=${stream.name}/`));
  };
  if ((await query.majorVersion()) >= 3)
    stage.must(await hasValues(), 'until the sweep, the checkpoint must have a value of the partition');
  await untilTrue('the receipt gives the date and the remedy', CHANGED_WITHIN_MS, async () =>
    date.test((await world.program('purge', 'history', stream.name)).stderr),
  );
  await sleep(Math.max(0, stream.sweptByMs(purged, 1) - Date.now()));
  stage.must(!(await hasValues()), 'after a sweep, the metadata of pstats must have no value of an event');
  await stage.restart('query', { daysBehind: -DAYS_LATER });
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
