/** Runs the commands of "Use a name again" in docs/parseable/setup.md, as they are written there. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runProcess } from '../../../support/run-process.js';
import type { Scenario, Stage } from '../stage.js';
import { untilTrue } from '../waiting.js';

const ROOT = join(import.meta.dirname, '../../../..');
/** Four failed evaluations, one minute apart. */
const ALERT_ENDS_AFTER_S = 250;
const EVALUATED_WITHIN_MS = 70_000;
const COMMANDS_WITHIN_MS = 1_800_000;

async function readRecipe() {
  const manual = await readFile(join(ROOT, 'docs/parseable/setup.md'), 'utf8');
  const section = manual.split('\n## ').find((each) => each.startsWith('Use a name again')) ?? '';
  const [purge, create, restartAlerts] = [...section.matchAll(/```sh\n(.*?)```/gs)].map(([, block]) => block);
  if (!purge || !create || !restartAlerts) throw new Error('the recipe must have three blocks of commands');
  return { defineApi: purge.split('\n')[0], purge, create, restartAlerts };
}

/** `pauseS`: between the purge and the create. It stands in for the default upload deadline, which the test shortens. */
async function replaceStream(stage: Stage, pauseS: number): Promise<void> {
  const { gateway, cluster, deployment } = stage.world;
  const recipe = await readRecipe();
  const stream = await stage.filledStream(3);
  const env = {
    ...process.env,
    NAME: stream.name,
    INCARNATION: String((await stream.inCatalog())?.incarnation),
    GATEWAY: gateway.node.url,
    P_USERNAME: deployment.credentials.username,
    P_PASSWORD: deployment.credentials.password,
    SEXTON_ENDPOINTS: cluster.endpoints.join(),
  };
  const shell = async (commands: string): Promise<string> => {
    const script = `sexton() { '${process.execPath}' '${ROOT}/dist/cli/main.js' "$@"; }\n${recipe.defineApi}\n${commands}`;
    const { code, stdout, stderr } = await runProcess('/bin/sh', ['-c', script], COMMANDS_WITHIN_MS, env);
    stage.must(code === 0, `${commands} ended with ${code}: ${stdout}${stderr}`);
    return stdout + stderr;
  };
  const api = async (path: string, flags = '') =>
    JSON.parse(await shell(`api --fail-with-body ${flags} "$GATEWAY/api/v1/${path}"`)) as Record<
      string,
      string
    >;
  const alert = JSON.stringify({
    title: stream.name,
    query: `select count(*) as n from "${stream.name}"`,
    alertType: 'threshold',
    thresholdConfig: { operator: '>', value: 10 },
    evalConfig: { rollingWindow: { evalStart: '1h', evalEnd: 'now', evalFrequency: 1 } },
    targets: [],
  });
  const { id } = await api('alerts', `-H 'content-type: application/json' -d '${alert}'`);
  const isTriggered = async (): Promise<boolean> => (await api(`alerts/${id}`))['state'] === 'triggered';

  stage.must(
    (await shell(recipe.purge)).includes('"Use a name again"'),
    'purge now must point to the recipe',
  );
  await sleep(pauseS * 1_000);
  await shell(recipe.create);
  const info = await api('logstream/$NAME/info');
  stage.must(
    info['customPartition'] === 'region',
    `the new stream lacks its setting: ${JSON.stringify(info)}`,
  );
  await gateway.node.ingest(
    stream.name,
    Array.from({ length: 20 }, () => ({ region: 'north' })),
  );
  await stream.untilCount(20, 'in the new stream');
  await sleep(2 * EVALUATED_WITHIN_MS);
  const before = (await isTriggered()) ? 'had survived' : 'had stopped';
  await shell(recipe.restartAlerts);
  await untilTrue('the alert is triggered', EVALUATED_WITHIN_MS, isTriggered);
  stage.note(`after a pause of ${pauseS} s the alert ${before}, and is triggered after the last step`);
  await shell(`api -f -X DELETE "$GATEWAY/api/v1/alerts/${id}"`);
}

export const nameAgain: Scenario = {
  name: 'standalone-name-again',
  about: "the manual's recipe gives a name new settings, and its alerts work afterwards",
  kind: 'standalone',
  turn: 'alone',
  run: async (stage) => {
    await Promise.all([replaceStream(stage, 0), replaceStream(stage, ALERT_ENDS_AFTER_S)]);
  },
};
