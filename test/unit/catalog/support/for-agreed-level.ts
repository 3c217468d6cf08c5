/** The form in which a member with this catalog proposes a command. */
import { hasFeature } from '../../../../src/catalog/cluster/feature-level.js';
import { forLevel } from '../../../../src/catalog/features.js';
import type { CatalogReader, Command } from '../../../../src/catalog/types.js';

export function forAgreedLevel(command: Command, catalog: CatalogReader): Command {
  const proposable = forLevel(command, (feature) => hasFeature(catalog, feature));
  if (!proposable.ok) throw new Error(proposable.refusal.message);
  return proposable.command;
}
