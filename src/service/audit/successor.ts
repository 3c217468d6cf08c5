/** After a restore, one name can have several folders that the catalog lacks. Only the newest is offered for adoption. */
import { incarnationAt } from '../bucket-layout/default-layout.js';
import { lastSegment } from '../bucket-layout/segments.js';
import type { PrefixView } from './catalog-port.js';
import { isLostPrefix } from './judgement.js';
import type { Lister } from './lister.js';

/** Names a later incarnation of the same name, if the bucket has one. */
export async function successorNote(
  lister: Lister,
  prefix: string,
  view: PrefixView,
): Promise<string | undefined> {
  if (!isLostPrefix(prefix, view)) return undefined;
  const own = lastSegment(prefix);
  for await (const children of lister.children(prefix.slice(0, -`${own}/`.length))) {
    for (const child of children) {
      if (child.kind !== 'folder' || !isLostPrefix(child.prefix, view)) continue;
      if ((incarnationAt(child.prefix) ?? 0) > Number(own))
        return `${child.prefix} has a higher number. If both are streams, this one was probably deleted: adopt it only under another name`;
    }
  }
  return undefined;
}
