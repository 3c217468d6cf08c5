/**
 * Protects callers from a cluster that was replaced by another one under the same name. Each answer has the
 * cluster's uid as a header. If a caller sends a uid back, another cluster refuses the call before it reads
 * the request. A caller may omit the header; its page tokens are still bound to the cluster.
 */
import { Metadata } from '@grpc/grpc-js';
import { CLUSTER_UID_HEADER, clusterReplaced, markToken, unmarkToken } from '../../../rpc/cluster-uid.js';
import { SextonError } from '../../../shared/errors.js';

const NO_HEADER = new Metadata();

export class ClusterBinding {
  readonly #clusterUid: () => string | undefined;
  #header: { readonly clusterUid: string; readonly metadata: Metadata } | undefined;

  constructor(clusterUid: () => string | undefined) {
    this.#clusterUid = clusterUid;
  }

  /** The header of an answer. */
  get header(): Metadata {
    const clusterUid = this.#clusterUid();
    if (clusterUid === undefined) return NO_HEADER;
    if (clusterUid !== this.#header?.clusterUid) {
      const metadata = new Metadata();
      metadata.set(CLUSTER_UID_HEADER, clusterUid);
      this.#header = { clusterUid, metadata };
    }
    return this.#header.metadata;
  }

  /** Throws CLUSTER_REPLACED, or NO_LEADER while this node does not know the uid. */
  check(metadata: Metadata): void {
    const [expected] = metadata.get(CLUSTER_UID_HEADER);
    if (expected === undefined) return;
    const actual = this.#clusterUid();
    if (actual === expected) return;
    if (actual === undefined)
      throw new SextonError(
        'NO_LEADER',
        'this node does not know the uid of its cluster: it is starting, or is no longer a member',
      );
    throw clusterReplaced(String(expected), actual);
  }

  /** Throws CLUSTER_REPLACED for a page token of another cluster. */
  request<Request>(request: Request): Request {
    const { pageToken } = request as { readonly pageToken?: unknown };
    if (typeof pageToken !== 'string' || pageToken === '') return request;
    return { ...request, pageToken: unmarkToken(pageToken, this.#clusterUid()) };
  }

  response<Response>(response: Response): Response {
    const { nextPageToken } = response as { readonly nextPageToken?: unknown };
    if (typeof nextPageToken !== 'string' || nextPageToken === '') return response;
    return { ...response, nextPageToken: markToken(nextPageToken, this.#clusterUid()) };
  }
}
