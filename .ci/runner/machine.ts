/** Checks what a step needs on this machine, and runs its command. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { text } from 'node:stream/consumers';
import type { Cost } from './records.js';
import type { Step } from './step.js';

/** A step that takes longer has failed, because it hangs. */
const STEP_S_MAX = 3_600;

const CHECKS: Readonly<Record<string, string>> = {
  root: '((EUID == 0))',
  'git-history': '[[ $(git rev-parse --is-shallow-repository) == false ]]',
  'python3.15': `"\${PYTHON:-python3}" -c 'import ensurepip, sys, venv; sys.exit(sys.version_info < (3, 15))'`,
  chromium: '[[ -x $SEXTON_TEST_CHROMIUM || -x /usr/bin/google-chrome ]] || compgen -G "/usr/bin/chromium*"',
  // The same program in both variables would pass both steps.
  SEXTON_TEST_PARSEABLE: '[[ $("$SEXTON_TEST_PARSEABLE" --version) == "parseable 3."* ]]',
  SEXTON_TEST_PARSEABLE_2: '[[ $("$SEXTON_TEST_PARSEABLE_2" --version) == "parseable 2."* ]]',
};

/** Any setting of Sexton, of its tests or of Parseable could narrow a check without a word about it. Only the places of programs pass. */
const HIDDEN =
  /^(?!SEXTON_TEST_(PARSEABLE(_2)?|CHROMIUM|SYSLOG_NG|FLUENTD|OTELCOL|FLUENT_BIT|DEBIAN_MIRROR)$)(SEXTON_|P_|UPDATE_)/;
const ENV = Object.fromEntries(Object.entries(process.env).filter(([name]) => !HIDDEN.test(name)));

/** The trap lets the command clean up after a signal. The standard error gets only the processor times. */
const TIMED = 'trap : TERM; TIMEFORMAT="%0U %0S"; time bash -euo pipefail -c "$0" &>"$1"';

export function missingFor({ needs }: Step): string[] {
  return (needs?.split(' ') ?? []).filter((need) => {
    const check = CHECKS[need] ?? (/^[A-Z0-9_]+$/.test(need) ? `[[ $${need} ]]` : `command -v ${need}`);
    return spawnSync('bash', ['-c', check]).status !== 0;
  });
}

/** Returns undefined if the command has failed or was stopped. Leaves no process of its group behind. */
export async function execute(
  { command, lane }: Step,
  seed: number | undefined,
  log: string,
  stop: AbortSignal,
): Promise<Cost | undefined> {
  const startMs = performance.now();
  const timeout = ['timeout', '--kill-after=20', `${STEP_S_MAX}`, 'bash', '-c', TIMED, command, log];
  const child = spawn('nice', ['-n', lane === 'background' ? '19' : '0', ...timeout], {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: { ...ENV, AWS_EC2_METADATA_DISABLED: 'true', SEXTON_TEST_SEED: seed?.toString() },
  });
  // timeout has made a process group, and passes the signal on to all of it.
  const end = (): boolean => child.kill();
  stop.addEventListener('abort', end);
  const [[status], times] = await Promise.all([once(child, 'exit') as Promise<[number]>, text(child.stderr)]);
  stop.removeEventListener('abort', end);
  // Frozen processes, and those that hold namespaces, survive SIGTERM. Usually none is left, and this fails.
  spawnSync('bash', ['-c', `kill -KILL -- -${child.pid}`]);
  const elapsedS = Math.round((performance.now() - startMs) / 1_000);
  if (elapsedS >= STEP_S_MAX) appendFileSync(log, `The step was ended after ${STEP_S_MAX} s.\n`);
  if (status !== 0) return undefined;
  const [userS = 0, systemS = 0] = times.split(' ').map(Number);
  return { elapsedS, cpuS: userS + systemS, load: Math.round(loadavg()[1] ?? 0) };
}
