/**
 * How the cluster's uid travels: as a header of requests and answers, the same for every method, and at the
 * end of tokens that callers may keep for a long time. The server's part is `service/server/grpc/cluster-binding.ts`,
 * the client's part is `grpc-transport.ts`.
 */
import { SextonError } from '../shared/errors.js';

export const CLUSTER_UID_HEADER = 'sexton-cluster-uid';

/** Tokens are base64url and never contain it. */
const SEPARATOR = '.';

export function isClusterUid(text: string): boolean {
  return /^[0-9a-f]{32}$/.test(text);
}

export function clusterReplaced(expected: string, actual: string): SextonError {
  return new SextonError(
    'CLUSTER_REPLACED',
    `this is cluster ${actual}, but the caller expects ${expected}: the cluster was created again, or restored from a backup. ` +
      'Revisions, incarnations, sessions, etags and tokens of the old cluster are not valid here: discard them and start again',
    { metadata: { cluster_uid: actual, expected_cluster_uid: expected } },
  );
}

/** A writer of the cluster `previous` gets no session in the cluster `actual`. */
export function sessionStaysBehind(
  previous: string,
  actual: string,
  why: string,
  metadata: Readonly<Record<string, string>> = {},
): SextonError {
  return new SextonError(
    'CLUSTER_REPLACED',
    `keep the data: this is cluster ${actual}, and a writer of cluster ${previous} cannot safely continue here, because ${why}`,
    { metadata: { cluster_uid: actual, expected_cluster_uid: previous, ...metadata } },
  );
}

/** '' stays '' (no token). A token that the leader has already marked stays as it is. */
export function markToken(token: string, clusterUid: string | undefined): string {
  if (token === '' || clusterUid === undefined || token.includes(SEPARATOR)) return token;
  return token + SEPARATOR + clusterUid;
}

/**
 * Returns the token without its mark. Throws CLUSTER_REPLACED. A token without a mark is older than the
 * cluster's uid.
 */
export function unmarkToken(token: string, clusterUid: string | undefined): string {
  const at = token.lastIndexOf(SEPARATOR);
  if (at === -1) return token;
  const expected = token.slice(at + 1);
  // The end is not a uid, so this is not one of our tokens. The code that decodes it reports that.
  if (!isClusterUid(expected)) return token;
  if (clusterUid !== undefined && expected !== clusterUid) throw clusterReplaced(expected, clusterUid);
  return token.slice(0, at);
}
