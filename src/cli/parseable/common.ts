/** Code that the commands of `sexton parseable` share: flags, the files that flags name, the log and the status. */
import type { Log } from '../../addons/parseable/log.js';
import { errorText } from '../../shared/error-text.js';
import { parseCertificates } from '../../shared/pem-file.js';
import { MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';
import { readUserFile } from '../../shared/user-file.js';
import type { ClientFlags } from '../client-command.js';
import { flag, type Flag, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { LiveView } from '../terminal/live.js';
import { jsonLine, tableLook } from '../terminal/print.js';
import type { TableLook } from '../terminal/table.js';

export const CA_FILE = flag(
  '--ca-file <path>',
  'PEM file with certificates to trust for https, in addition to those of Node',
);

export const CREDENTIALS_FILE = flag(
  '--credentials-file <path>',
  'file with lines P_USERNAME=... and P_PASSWORD=...; default: the environment',
);

export const SAME_STORE = nodesFlag(
  '--same-store <pairs>',
  "PARSEABLE=SEXTON: two locations that are one store, such as a container's path and the host's; 'sexton status' shows the pair",
);

/** It lacks the second name --validate-only, because SEXTON_VALIDATE_ONLY must not keep a service from running. */
export const CHECK_SETTINGS = switchFlag(
  '--dry-run',
  'check the settings and their files, and exit; it works while the service runs',
);

export const SETTINGS_VALID =
  'The settings are valid. Nothing was started. Not tried: reaching Parseable, the members, the store and a bucket for backups, and logins.\n';

/** A flag for a list of nodes: separated by commas, or with the flag repeated. */
export function nodesFlag<Syntax extends string>(
  flags: Syntax,
  description: string,
): Flag<Syntax, readonly string[]> {
  const add = (text: string, before: readonly string[]): readonly string[] =>
    [...before, ...text.split(',').map((part) => part.trim())].filter((part) => part !== '');
  return { flags, description, add, default: [], defaultText: 'none' };
}

/**
 * Writes a JSON log to stderr. Silent on a terminal: the table has the same information, and log lines would break it
 * up.
 */
export function logger(io: CliIo, flags: ClientFlags): Log {
  const silent = io.isTerminal && flags.output === 'table';
  return (level, fields, message) => {
    if (silent) return;
    const time = new Date().toISOString();
    // JSON has no form for an error.
    const err = fields['err'] === undefined ? undefined : errorText(fields['err']);
    io.stderr(jsonLine({ time, level, message, ...fields, err }));
  };
}

/**
 * Node's TLS ignores text that it cannot parse. Without this validation, every https node would then appear to be untrusted.
 */
export function readCertificates(path: string): string {
  return readUserFile({ field: '--ca-file', path }, parseCertificates).pem;
}

const SHOW_EVERY_MS = SECOND_MS;
/** Where there is no terminal, the status is printed this often even without a change. */
export const ALL_EVERY_MS = MINUTE_MS;

export interface StatusView {
  /** For a terminal, where it is updated in place. */
  readonly table: (look: TableLook) => string;
  /** For everything else: JSON lines about what has changed since the last call. */
  readonly news: () => string;
}

/** Shows the status while `run` lasts, and once more at its end. The timer also keeps the process alive while there is nothing to do. */
export async function withStatus(
  io: CliIo,
  { output }: ClientFlags,
  { table, news }: StatusView,
  run: () => Promise<void>,
): Promise<void> {
  const view = new LiveView(io);
  const isLive = io.isTerminal && output === 'table';
  let isUnread = false;
  const timer = setInterval(() => {
    // A reader that returns needs the present status, and not every one that it has missed.
    if (isUnread) return;
    if (isLive) view.show(table(tableLook(io)));
    else io.stdout(news());
    isUnread = true;
    void io.drained().then(() => (isUnread = false));
  }, SHOW_EVERY_MS);
  try {
    await run();
  } finally {
    clearInterval(timer);
    view.end();
    io.stdout(isLive ? table(tableLook(io)) : news());
  }
}
