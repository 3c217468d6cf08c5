/** Finds the nodes that still belong to the deployment. Only they remove entries from their snapshots. */
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { CheckContext } from './metadata-reader.js';

/** The ids of the nodes that are registered and not released. Undefined: the bucket has no deployment. Throws ListingFailed. */
export async function presentNodes({
  lister,
  releasedNodeUrls,
}: Pick<CheckContext, 'lister' | 'releasedNodeUrls'>): Promise<ReadonlySet<string> | undefined> {
  const { deployment } = WRITER_LAYOUT;
  const released = new Set(releasedNodeUrls?.());
  const isReleased = async (key: string): Promise<boolean> => {
    const entry = released.size === 0 ? undefined : await lister.get(key);
    return entry !== undefined && released.has(deployment.urlOfNode(entry) ?? '');
  };
  const nodes = new Set<string>();
  let hasDeployment = false;
  for await (const page of lister.objects(deployment.registryFolder)) {
    for (const { key, current } of page) {
      const node = current ? deployment.registeredNode(key) : undefined;
      if (node !== undefined && !(await isReleased(key))) nodes.add(node.nodeId);
      hasDeployment ||= current && key === deployment.key;
    }
  }
  return hasDeployment ? nodes : undefined;
}
