/** Keeps what the feature `guards` added out of the log until the members have agreed on its level. */
import { withoutExtension } from './command-extension.js';
import { readMeta } from './queries.js';
import type { GuardCommand, CatalogReader, Command } from './types.js';

/** These commands cannot be proposed at all below the level. */
export function isGuardCommand(command: Command): command is GuardCommand {
  const { kind } = command;
  return kind === 'holdStream' || kind === 'releaseHold' || kind === 'approvePurge' || kind === 'setPolicy';
}

/** The command in a form that every member can read. */
export function forAgreedLevel(command: Command, catalog: CatalogReader): Command {
  const { kind } = command;
  const gainedPrincipal = kind === 'undelete' || kind === 'retryPurge' || kind === 'setPurgePaused';
  const plain = withoutExtension(gainedPrincipal ? withoutPrincipal(command) : command);
  return plain === command || readMeta(catalog).hasGuards ? command : plain;
}

/** Returns the same object if it names no principal. */
export function withoutPrincipal(command: Command): Command {
  if (!('by' in command)) return command;
  const { by: _by, ...anonymous } = command;
  return anonymous;
}
