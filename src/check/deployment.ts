/** What a check asks about the deployment that writes a stream. It asks only if a finding depends on the answer. */
import type { Lister } from '../audit/lister.js';
import { WRITER_LAYOUT } from '../bucket-layout/layouts.js';

const { deployment, liveFormat } = WRITER_LAYOUT;

/** The ids of all registered nodes. Undefined: the bucket has no deployment. Throws ListingFailed. */
export async function registeredNodes(lister: Lister): Promise<ReadonlySet<string> | undefined> {
  const nodes = new Set<string>();
  let hasDeployment = false;
  for await (const page of lister.objects(deployment.registryFolder)) {
    for (const { key, current } of page) {
      const node = current ? deployment.registeredNode(key) : undefined;
      if (node !== undefined) nodes.add(node.nodeId);
      hasDeployment ||= current && key === deployment.key;
    }
  }
  return hasDeployment ? nodes : undefined;
}

/**
 * Those beginnings of paths that lead to the stream with this prefix. On a local disk, a path begins with the directory of the
 * store as the writer sees it, which Sexton cannot know. Throws ListingFailed.
 */
export async function basesInside(
  lister: Lister,
  prefix: string,
  bases: Iterable<string>,
): Promise<ReadonlySet<string>> {
  const own = liveFormat.baseOf(prefix);
  const rooted = [...bases].filter((base) => base.endsWith(`/${own}`));
  const mayBeRooted = rooted.length > 0 && liveFormat.mayBeOnDisk(await lister.get(deployment.key));
  return new Set([own, ...(mayBeRooted ? rooted : [])]);
}
