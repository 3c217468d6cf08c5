/** Code that the commands of `sexton parseable` share: flags, the files that flags name, and the log. */
import { parseCertificates } from '../../shared/pem-file.js';
import { readUserFile } from '../../shared/user-file.js';
import type { ClientFlags } from '../client-command.js';
import type { CliIo } from '../io.js';

/** A list of nodes: separated by commas, or with the flag repeated. */
export function nodesFlag(text: string, before: readonly string[]): readonly string[] {
  return [...before, ...text.split(',').map((part) => part.trim())].filter((part) => part !== '');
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
    io.stderr(`${JSON.stringify({ time, level, message, ...fields })}\n`);
  };
}

/**
 * Node's TLS ignores text that it cannot parse. Without this check, every https node would then appear to be untrusted.
 */
export function readCertificates(path: string): string {
  return readUserFile({ field: '--ca-file', path }, parseCertificates).pem;
}
