/** The API as proto-loader reads it from the files, with descriptors. It shares no codec with the program. */
import { loadSync } from '@grpc/proto-loader';
import { packagePath } from '../../src/shared/package-path.js';

export const packageDefinition = loadSync(
  ['stream', 'ingest', 'cluster', 'storage'].map((name) => `sexton/v1/${name}_service.proto`),
  { longs: Number, enums: String, defaults: true, oneofs: true, includeDirs: [packagePath('proto/')] },
);
