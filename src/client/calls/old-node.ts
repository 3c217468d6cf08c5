/** The error of a call that an older node does not know. */
import { SextonError } from '../../shared/errors.js';

/** Throws the error. gRPC's own text for an unknown method does not say what to do. */
export function explainOldNode(error: unknown): never {
  if (
    !(error instanceof SextonError) ||
    error.reason !== 'UNIMPLEMENTED' ||
    error.metadata['grpc_code'] === undefined
  )
    throw error;
  const text = 'a node runs an older version of Sexton, without this method; upgrade all members';
  throw new SextonError('UNIMPLEMENTED', text, { metadata: error.metadata, cause: error });
}
