/** `sexton parseable run --dry-run`: gives each part the variables of a real start, and lets its own code check them. Writes nothing. */
import { Command } from 'commander';
import type { RunSettings } from '../../parseable/run/run.js';
import type { Variables } from '../../parseable/run/settings.js';
import { applyEnvironment } from '../flags/environment.js';
import { type Flag, optionOf } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { SERVE_FLAGS } from '../serve/flags.js';
import { serveFlags, serveSettings } from '../serve/options.js';
import { checkGateway, GATEWAY_FLAGS } from './gateway.js';
import { checkSync, SYNC_FLAGS } from './sync.js';

/** Returns warnings. Fails for every setting that would keep a part down, also where the gateway would run without that part. */
export async function checkParts(
  io: CliIo,
  parent: Command,
  settings: RunSettings,
): Promise<readonly string[]> {
  // Loaded here, so that help and other commands load neither the database nor the stores.
  const { openBackupPlace } = await import('../../backup/backup-place.js');
  const { lacksCatalog } = await import('../../parseable/run/data-directory.js');
  const { requireOwnHost } = await import('../../parseable/run/ports.js');
  const { environmentOf, folderInStore } = await import('../../parseable/run/run.js');
  const { checkServeSettings } = await import('../../server/serve.js');
  const { store, directory, listeners, clusterId = 'dry-run' } = settings;
  const problem = store.problem ?? folderInStore(settings);
  if (problem !== undefined) throw problem;
  for (const [flag, address] of Object.entries(listeners)) await requireOwnHost(flag, address);

  const gateway = environmentOf('gateway', settings, clusterId);
  await checkGateway({ ...io, env: gateway }, parsed(parent, GATEWAY_FLAGS, gateway).opts());
  const helper = environmentOf('helper', settings, clusterId);
  await checkSync({ ...io, env: helper }, parsed(parent, SYNC_FLAGS, helper).opts());
  const member = environmentOf('member', settings, clusterId);
  const flags = serveFlags(parsed(parent, SERVE_FLAGS, member));
  const warnings = checkServeSettings(serveSettings(flags), member).map(({ message }) => message);
  if (flags.backupTo !== undefined) (await openBackupPlace(flags.backupTo, member, '--backup-to')).close();

  if (lacksCatalog(directory))
    warnings.push(`${directory} has no catalog; unless this is the first start, correct --data-dir`);
  return warnings;
}

/** An invalid variable ends `parent`, with the message that the part would print. */
function parsed(parent: Command, flags: readonly Flag[], env: Variables): Command {
  const command = new Command().copyInheritedSettings(parent);
  for (const row of flags) command.addOption(optionOf(row));
  applyEnvironment(command, env);
  return command;
}
