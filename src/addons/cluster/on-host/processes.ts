/** Runs other programs on a host. No shell is involved. */
import { execFileSync, spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { DATA_ROOT, SERVICE_USER } from '../layout.js';
import type { Variables } from '../member-env.js';
import type { CommandResult } from './protocol.js';

const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;
const COMMAND_MS_MAX = 25 * MINUTE_MS;

/** The unpacked archive that runs this process. */
export function ownProgramDirectory(): string {
  return dirname(dirname(process.execPath));
}

/** Returns stdout. Throws with stderr in the message if the tool fails. */
export function runTool(tool: string, ...args: readonly string[]): string {
  return execFileSync(tool, args, {
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: OUTPUT_BYTES_MAX,
    timeout: COMMAND_MS_MAX,
  });
}

/** Runs this program as the service's user, with only a member's settings. They are in the environment, and never in the arguments. */
export function runAsService(args: readonly string[], settings: Variables, input: string): CommandResult {
  const { status, stdout, stderr, error } = spawnSync(join(ownProgramDirectory(), 'bin', 'sexton'), args, {
    uid: Number(runTool('id', '-u', SERVICE_USER)),
    gid: Number(runTool('id', '-g', SERVICE_USER)),
    env: { PATH: '/usr/local/bin:/usr/bin:/bin', HOME: DATA_ROOT, ...settings },
    input,
    encoding: 'utf8',
    maxBuffer: OUTPUT_BYTES_MAX,
    timeout: COMMAND_MS_MAX,
  });
  if (error !== undefined) throw error;
  return { status, stdout, stderr };
}
