/** Server reflection, with which tools such as grpcurl find the services and their messages. */
import type { Server } from '@grpc/grpc-js';
import { ReflectionService } from '@grpc/reflection';
import {
  CLUSTER_SERVICE,
  INGEST_SERVICE,
  packageDefinition,
  RAFT_SERVICE,
  STORAGE_SERVICE,
  STREAM_SERVICE,
} from '../../rpc/proto.js';
import { assertDefined } from '../../shared/assert.js';

type Service = Parameters<Server['addService']>;

/** They have no state, and building them is most of the cost of a server. All servers of a process therefore share them. */
let services: readonly Service[] | undefined;

export function addReflection(server: Server): void {
  services ??= buildServices();
  for (const service of services) server.addService(...service);
}

function buildServices(): readonly Service[] {
  const built: Service[] = [];
  new ReflectionService(allFilesByOneType(), {
    services: [STREAM_SERVICE, INGEST_SERVICE, CLUSTER_SERVICE, STORAGE_SERVICE, RAFT_SERVICE],
  }).addToServer({ addService: (...service) => built.push(service) });
  return built;
}

/**
 * Every type in a package definition contains the descriptors of all files, and reflection decodes them once
 * per type: the same work a hundred times, 100 ms at start. One type is enough.
 */
function allFilesByOneType(): typeof packageDefinition {
  const type = 'sexton.v1.Stream';
  return { [type]: assertDefined(packageDefinition[type], `${type} is not defined`) };
}
