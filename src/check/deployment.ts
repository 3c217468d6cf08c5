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
 * Returns a test for whether a path with this beginning leads to the stream. On a local disk, a path begins with the directory
 * of the store as the writer sees it, which Sexton cannot know. `entryBases`: those of all entries. Throws ListingFailed.
 */
export async function baseTest(
  lister: Lister,
  prefix: string,
  entryBases: readonly string[],
): Promise<(base: string) => boolean> {
  const own = liveFormat.baseOf(prefix);
  const isOnDisk =
    entryBases.some((base) => base !== own) && liveFormat.mayBeOnDisk(await lister.get(deployment.key));
  return (base) => base === own || (isOnDisk && base.endsWith(`/${own}`));
}
