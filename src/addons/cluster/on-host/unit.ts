/** Switches the member of a host to other settings or another program, and waits for it. */
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { get } from 'node:https';
import { dirname, join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseVariables } from '../../../shared/env-file.js';
import { errorText } from '../../../shared/error-text.js';
import { reachableAt } from '../../../shared/host-port.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import { tryDecode } from '../../../shared/try-decode.js';
import { DROP_IN_FILE, ENV_FILE, PROGRAM_LINK, PROGRAM_ROOT, UNIT, UNIT_FILE } from '../layout.js';
import { envFileText, type Variables } from '../member-env.js';
import { ownProgramDirectory, runTool } from './processes.js';
import type { Answers, StartFailure } from './protocol.js';

/** A member that cannot link with another one counts as ready after a minute. */
const READY_MS_MAX = 90 * SECOND_MS;
const ASK_EVERY_MS = 250;
const ANSWER_MS_MAX = 5 * SECOND_MS;
const LOG_LINES_MAX = 6;
const LOG_LINE_CHARACTERS_MAX = 600;

/** By path. Undefined: the file does not exist. */
type Files = ReadonlyMap<string, string | undefined>;

export function writeSettings(env: Variables): void {
  writeFiles(new Map([[ENV_FILE, settingsText(env)]]));
}

export function start(env: Variables): void {
  removeUnusedPrograms();
  switchTo(filesFor(env));
  linkProgram();
}

/** The way back needs no operator, because the connection may break during the restart. */
export async function restartOrGoBack(env: Variables): Promise<Answers['restart']> {
  const wanted = filesFor(env);
  const before: Files = new Map(
    wanted.keys().map((path) => [path, existsSync(path) ? readFileSync(path, 'utf8') : undefined]),
  );
  removeUnusedPrograms();
  const failure = await trySwitch(wanted, () => awaitReady(env));
  if (failure === undefined) {
    linkProgram();
    return {};
  }
  const oldEnv = parseVariables(before.get(ENV_FILE) ?? '', () => true);
  const wayBackFailure = await trySwitch(before, () => awaitProbe(oldEnv));
  return { failure, ...(wayBackFailure !== undefined && { wayBackFailure }) };
}

/** Undefined: the member is ready, and runs this program. */
export async function awaitReady(env: Variables): Promise<StartFailure | undefined> {
  const failure = await awaitProbe(env);
  if (failure !== undefined) return failure;
  const executable = readlinkSync(`/proc/${unitState().pid}/exe`);
  if (executable === process.execPath) return undefined;
  return {
    cause: `it runs ${executable}, because a drop-in of the unit sets ExecStart. 'systemctl cat sexton' shows the file`,
  };
}

async function trySwitch(
  files: Files,
  wait: () => Promise<StartFailure | undefined>,
): Promise<StartFailure | undefined> {
  try {
    switchTo(files);
    return await wait();
  } catch (error) {
    return { cause: errorText(error) };
  }
}

function settingsText(env: Variables): string {
  return `# 'sexton cluster apply' writes this file. Change settings.env in the cluster directory instead.\n${envFileText(env)}`;
}

function filesFor(env: Variables): Files {
  const program = ownProgramDirectory();
  const launcher = join(program, 'bin', 'sexton');
  const dropIn = `# 'sexton cluster apply' writes this file.\n[Service]\nExecStart=\nExecStart=${launcher} serve\nWorkingDirectory=${program}\n`;
  return new Map([
    [UNIT_FILE, readFileSync(join(program, 'deploy', 'systemd', UNIT), 'utf8')],
    [DROP_IN_FILE, dropIn],
    [ENV_FILE, settingsText(env)],
  ]);
}

function writeFiles(files: Files): void {
  for (const [path, text] of files) {
    if (text === undefined) {
      rmSync(path, { force: true });
      continue;
    }
    const partial = `${path}.partial`;
    mkdirSync(dirname(path), { recursive: true });
    rmSync(partial, { force: true });
    writeFileSync(partial, text, { mode: path === ENV_FILE ? 0o600 : 0o644, flag: 'wx', flush: true });
    renameSync(partial, path);
  }
}

function switchTo(files: Files): void {
  writeFiles(files);
  runTool('systemctl', 'daemon-reload');
  runTool('systemctl', 'enable', '--quiet', '--no-reload', UNIT);
  runTool('systemctl', 'restart', UNIT);
}

/** For commands on the host. A file that somebody else has put there stays. */
function linkProgram(): void {
  if (lstatSync(PROGRAM_LINK, { throwIfNoEntry: false })?.isSymbolicLink() === false) return;
  mkdirSync(dirname(PROGRAM_LINK), { recursive: true });
  rmSync(PROGRAM_LINK, { force: true });
  symlinkSync(join(ownProgramDirectory(), 'bin', 'sexton'), PROGRAM_LINK);
}

/** Keeps the new program, the one in the unit, and any that a process runs, such as a gateway. */
function removeUnusedPrograms(): void {
  const dropIn = existsSync(DROP_IN_FILE) ? readFileSync(DROP_IN_FILE, 'utf8') : '';
  // Kernel threads have no program, and a process may end meanwhile.
  const running = readdirSync('/proc').flatMap(
    (pid) => tryDecode(() => readlinkSync(`/proc/${pid}/exe`)) ?? [],
  );
  for (const name of readdirSync(PROGRAM_ROOT).filter((each) => /^[0-9a-f]{12,}$/.test(each))) {
    const folder = `${PROGRAM_ROOT}/${name}/`;
    if (!dropIn.includes(folder) && !running.some((path) => path.startsWith(folder)))
      rmSync(folder, { recursive: true });
  }
}

function unitState(): { readonly pid: string; readonly invocation: string; readonly exitStatus: number } {
  const text = runTool(
    'systemctl',
    'show',
    '-p',
    'MainPID',
    '-p',
    'InvocationID',
    '-p',
    'ExecMainStatus',
    UNIT,
  );
  const {
    MainPID: pid = '0',
    InvocationID: invocation = '',
    ExecMainStatus,
  } = parseVariables(text, () => true);
  return { pid, invocation, exitStatus: Number(ExecMainStatus) };
}

/** A member that ends has failed, although systemd may start it again. */
async function awaitProbe(env: Variables): Promise<StartFailure | undefined> {
  const address = reachableAt(env['SEXTON_HTTP_LISTEN'] || '0.0.0.0:7411', 'localhost:0');
  const endMs = performance.now() + READY_MS_MAX;
  const first = unitState();
  for (let state = first; ; state = unitState()) {
    if (state.pid === '0' || state.pid !== first.pid)
      return {
        cause: `it has ended. Its last messages:\n${lastMessages(first.invocation)}`,
        exitStatus: state.exitStatus,
      };
    const notReady = await askReadiness(address);
    if (notReady === undefined) return undefined;
    if (performance.now() > endMs)
      return {
        cause: `it is not ready after ${READY_MS_MAX / SECOND_MS} s (${notReady}). Its last messages:\n${lastMessages(first.invocation)}`,
      };
    await sleep(ASK_EVERY_MS);
  }
}

/** Undefined: the member is ready. */
function askReadiness(address: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    // The request stays on this machine and has no secret, and a certificate of the user's own need not name localhost.
    const options = { rejectUnauthorized: false, agent: false, signal: AbortSignal.timeout(ANSWER_MS_MAX) };
    get(`https://${address}/readyz`, options, (response) => {
      resolve(
        readText(response).then((body) => (response.statusCode === 200 ? undefined : body.trim()), errorText),
      );
    }).on('error', (error) => resolve(errorText(error)));
  });
}

function lastMessages(invocation: string): string {
  runTool('journalctl', '--sync');
  return runTool(
    'journalctl',
    '--quiet',
    '--all',
    '-o',
    'cat',
    '-n',
    String(LOG_LINES_MAX),
    `_SYSTEMD_INVOCATION_ID=${invocation}`,
  )
    .trimEnd()
    .split('\n')
    .map((line) => `  ${line.slice(0, LOG_LINE_CHARACTERS_MAX)}`)
    .join('\n');
}
