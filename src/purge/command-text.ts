/** Arguments for the commands that the purger's messages suggest. */
import type { StreamRecord } from '../catalog/types.js';
import { quoted } from '../shared/text.js';

export function streamArgument({ tenant, name }: Pick<StreamRecord, 'tenant' | 'name'>): string {
  return quoted(tenant === '' ? name : `${tenant}/${name}`);
}

/** The command that adds the objects below the prefix of a purged stream to the catalog again. */
export function adoptCommand(stream: StreamRecord): string {
  return `sexton adopt ${streamArgument(stream)} --prefix ${quoted(stream.prefix)} --yes`;
}
