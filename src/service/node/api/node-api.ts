/** The API of a node as a whole. */
import type { ClusterApi } from './cluster-api.js';
import type { PurgesApi } from './purges-api.js';
import type { SessionsApi } from './session-api.js';
import type { StreamsApi } from './streams-api.js';

/** What the API surfaces (gRPC, HTTP) may ask of a node. Each part of the server takes only the API that it uses. */
export interface NodeApi {
  readonly streams: StreamsApi;
  readonly purges: PurgesApi;
  readonly sessions: SessionsApi;
  readonly cluster: ClusterApi;
}
