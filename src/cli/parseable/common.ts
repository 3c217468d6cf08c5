/** Code that the commands of `sexton parseable` share: flags, the files that flags name, and the log. */
import { parseCertificates } from '../../shared/pem-file.js';
import { readUserFile } from '../../shared/user-file.js';
import type { ClientFlags } from '../client-command.js';
import { flag, type Flag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { jsonLine } from '../terminal/print.js';

export const CA_FILE = flag(
  '--ca-file <path>',
  'PEM file with certificates to trust for https, in addition to those of Node',
);

/** A flag for a list of nodes: separated by commas, or with the flag repeated. */
export function nodesFlag<Syntax extends string>(
  flags: Syntax,
  description: string,
): Flag<Syntax, readonly string[]> {
  const parse = (text: string, before: readonly string[]): readonly string[] =>
    [...before, ...text.split(',').map((part) => part.trim())].filter((part) => part !== '');
  return { flags, description, parse, default: [], defaultText: 'none' };
}

/**
 * Writes a JSON log to stderr. Silent on a terminal: the table has the same information, and log lines would break it
 * up.
 */
export function logger(io: CliIo, flags: ClientFlags) {
  const silent = io.isTerminal && flags.output === 'table';
  return (level: string, fields: object, message: string): void => {
    if (silent) return;
    const time = new Date().toISOString();
    io.stderr(jsonLine({ time, level, message, ...fields }));
  };
}

/**
 * Node's TLS ignores text that it cannot parse. Without this check, every https node would then appear to be untrusted.
 */
export function readCertificates(path: string): string {
  return readUserFile({ field: '--ca-file', path }, parseCertificates).pem;
}
