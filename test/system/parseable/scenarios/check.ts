/** `sexton check` on streams that Parseable itself writes and damages. SQL and the bucket show what the verdict must be. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { CheckFinding, CheckItem, StreamCheck } from '../../../../src/client/index.js';
import type { Scenario, Stage } from '../stage.js';
import { UPLOAD_CYCLE_MS, type TestStream } from '../test-stream.js';
import { rarely, throughout, until, untilTrue } from '../waiting.js';

const EVENTS = 5;
const INGEST_FOR_MS = 600_000;
const SEND_EVERY_MS = 2_000;
const CHECK_EVERY_MS = 3_000;
/** With the default, a run would leave out every file. */
const SETTLE_TIME = '--settle-time=30s';
/** Parseable flushes at the start of each minute. */
const FLUSHED_WITHIN_MS = 70_000;
/** Parseable removes its staged copy after the snapshot. A node that is killed before that uploads the file again. */
const UNSTAGED_WITHIN_MS = 10_000;
const FOUND_WITHIN_MS = 120_000;
const DAMAGE_FOUND = 6;
const DAY_MS = 86_400_000;

/** One complete check by the command line. */
async function check(stage: Stage, { name }: TestStream, ...flags: readonly string[]): Promise<StreamCheck> {
  const { code, stdout, stderr } = await stage.world.program(
    'check',
    name,
    SETTLE_TIME,
    '--output=json',
    ...flags,
  );
  const items = stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as CheckItem]));
  const result = items.find((item) => item.kind === 'stream');
  stage.must(
    result?.complete === true && result.scope === 'COMPARED',
    `the check must be complete: ${stdout}${stderr}`,
  );
  const status = result.findings.some(({ severity }) => severity === 'DAMAGE') ? DAMAGE_FOUND : 0;
  stage.must(code === status, `the check must end with ${status}, not ${code}: ${stdout}${stderr}`);
  return result;
}

/** The findings when nothing is left out any more. They must be of exactly these kinds. */
async function settled(
  stage: Stage,
  stream: TestStream,
  kinds: readonly string[],
): Promise<readonly CheckFinding[]> {
  const { findings } = await until('a check leaves nothing out', rarely(FOUND_WITHIN_MS), async () => {
    const result = await check(stage, stream);
    return result.leftOut.youngFiles + result.leftOut.days === 0 ? result : undefined;
  });
  const isRight = findings.map(({ kind }) => kind).join() === kinds.join();
  stage.must(isRight, `the check must find [${kinds.join()}], not ${JSON.stringify(findings)}`);
  return findings;
}

/** Sends events to the last ingest node, and returns the key of their file when a snapshot has been written after it. */
async function uploaded(
  stage: Stage,
  stream: TestStream,
  events: number,
  afterSend?: () => Promise<void>,
): Promise<string> {
  const before = await stream.dataKeys();
  await stream.send(stage.switched('ingest'), events);
  await afterSend?.();
  const key = await until(`${events} events are uploaded`, 2 * UPLOAD_CYCLE_MS, async () =>
    (await stream.dataKeys()).find((each) => !before.includes(each)),
  );
  await untilTrue(`a snapshot is written after ${key}`, UPLOAD_CYCLE_MS, () =>
    stage.world.bucket.hasSnapshotSince(key),
  );
  await sleep(UNSTAGED_WITHIN_MS);
  return key;
}

async function healthyStream(stage: Stage): Promise<TestStream> {
  const stream = await stage.filledStream(EVENTS);
  await untilTrue(
    'every node has uploaded',
    2 * UPLOAD_CYCLE_MS,
    async () => (await stream.dataKeys()).length >= stage.world.ingest.length,
  );
  await settled(stage, stream, []);
  return stream;
}

async function underIngest(stage: Stage): Promise<void> {
  const stream = await stage.filledStream(EVENTS);
  const perRound = EVENTS * stage.world.ingest.length;
  const seen = { events: perRound, checks: 0, leftOut: 0 };
  const untilMs = Date.now() + INGEST_FOR_MS;
  const results = await Promise.allSettled([
    throughout(untilMs, SEND_EVERY_MS, async () => {
      await stream.sendToEach(EVENTS);
      seen.events += perRound;
    }),
    throughout(untilMs, CHECK_EVERY_MS, async () => {
      const { findings, leftOut, manifestsRead } = await check(stage, stream);
      stage.must(findings.length === 0, `a healthy stream has findings: ${JSON.stringify(findings)}`);
      stage.must(manifestsRead > 0, 'the check has read no manifest');
      seen.checks += 1;
      if (leftOut.youngFiles + leftOut.days > 0) seen.leftOut += 1;
    }),
  ]);
  for (const result of results) if (result.status === 'rejected') throw result.reason;
  await stream.untilCount(seen.events, 'after the ingest');
  await settled(stage, stream, []);
  const files = (await stream.dataKeys()).length;
  stage.note(
    `${seen.checks} complete checks without a finding (${seen.leftOut} left something out), ${seen.events} events in ${files} files`,
  );
}

/** Each upload under the new name replaces the manifest, and enters it once more. */
async function hostname(stage: Stage): Promise<void> {
  const { ingest } = stage.world;
  const stream = await healthyStream(stage);
  await stage.restart('ingest', { hostName: 'renamed' });
  const keys: string[] = [];
  try {
    for (const events of [11, 12, 13]) keys.push(await uploaded(stage, stream, events));
  } finally {
    await stage.restart('ingest');
  }
  const stored = EVENTS * ingest.length + 11 + 12 + 13;
  if ((await stage.world.query.majorVersion()) >= 3) {
    await stream.untilCount(stored, 'after the change of the host name');
    await settled(stage, stream, []);
    stage.note(`${stored} rows stored and counted, and nothing found`);
    return;
  }
  const [hiddenRows, repeatedRows] = [11 + 12, 2 * 13];
  await stream.untilCount(stored - hiddenRows + repeatedRows, 'after the change of the host name');

  const [hidden, repeated] = await settled(stage, stream, ['FILE_IN_NO_MANIFEST', 'DUPLICATE_ENTRY']);
  const isHiddenRight = hidden?.files.map(({ key }) => key).join() === keys.slice(0, 2).join();
  // No manifest has the rows of a hidden file. If the check derives them, they must be right.
  stage.must(
    isHiddenRight && (hidden?.rowCount ?? hiddenRows) === hiddenRows,
    `wrong hidden files: ${JSON.stringify(hidden)}`,
  );
  stage.must(
    repeated?.rowCount === 13 && repeated.effect.includes(`${repeatedRows} rows too many`),
    `13 rows are returned three times: ${JSON.stringify(repeated)}`,
  );
  stage.note(
    `${stored} rows stored, SQL counts ${stored - hiddenRows + repeatedRows}; found 2 hidden files and ${repeatedRows} repeated rows`,
  );
}

/** Retention runs at each start of the query node. */
async function dangling(stage: Stage): Promise<void> {
  const { query, bucket, ingest } = stage.world;
  const stream = await healthyStream(stage);
  await stage.restart('ingest', { daysBehind: 5 });
  // With its clock behind, the node takes its staged files for future ones, and uploads them only after a usual start.
  const key = await uploaded(stage, stream, 10, () =>
    sleep(FLUSHED_WITHIN_MS).then(() => stage.restart('ingest')),
  );
  const day = /date=([\d-]+)/.exec(key)?.[1] ?? '';
  const counts = (): Promise<number> => query.countsStatus(stream.name, Date.parse(day) - DAY_MS);
  const isDayGone = async (): Promise<boolean> =>
    (await bucket.keys(`${stream.prefix}date=${day}/`)).length === 0;
  stage.must((await counts()) === 200, 'counts must work before retention runs');
  const set = await query.setRetention(stream.name, [
    { description: 'test', action: 'delete', duration: '2d' },
  ]);
  stage.must(set === 200, `setting the retention is answered with ${set}`);
  await stage.whileDown('ingest', async () => {
    await stage.restart('query');
    await untilTrue(`retention has deleted ${day}`, FOUND_WITHIN_MS, isDayGone);
  });
  const broken = await counts();
  stage.must(broken === 400, `counts must fail with a dangling entry, and answers ${broken}`);
  await stream.untilCount(EVENTS * ingest.length, 'with a dangling entry');

  const [finding] = await settled(stage, stream, ['DANGLING_ENTRY']);
  const isRight =
    finding?.days.join() === day &&
    finding.files.length === 1 &&
    finding.files[0]?.key.includes(`date=${day}/`);
  stage.must(isRight === true, `one entry of ${day} dangles: ${JSON.stringify(finding)}`);
  await check(stage, stream, '--repair');
  stage.must(await isDayGone(), 'the preview of the repair has written to the bucket');
  await check(stage, stream, '--repair', '--yes');
  await stage.restart('query');
  await untilTrue(
    'counts works after the repair',
    FOUND_WITHIN_MS,
    async () => (await counts()) === 200 && (await isDayGone()),
  );
  await stream.untilCount(EVENTS * ingest.length, 'after the repair');
  await settled(stage, stream, []);
  stage.note(
    `1 dangling entry of ${day} found; counts answers ${broken}, and 200 after the repair and a retention run`,
  );
}

export const checkUnderIngest: Scenario = {
  name: 'check-under-ingest',
  about: 'checks of a stream that is written for ten minutes are complete and find nothing',
  kind: 'distributed',
  turn: 'beside others',
  run: underIngest,
};

export const checkHostname: Scenario = {
  name: 'check-hostname',
  about: 'a node changes its host name: the check finds the damage of Parseable 2, and none in 3',
  kind: 'distributed',
  turn: 'alone',
  run: hostname,
};

export const checkDangling: Scenario = {
  name: 'check-dangling',
  about: 'retention runs while a node is down: the check finds the entry, and the repair heals it',
  kind: 'distributed',
  turn: 'alone',
  run: dangling,
};
