/** Certificates for tests, made by `create.sh`. */
import { fileURLToPath } from 'node:url';

type Name =
  | 'authority'
  | 'foreign-authority'
  | 'member'
  | 'member-renewed'
  | 'ingest'
  | 'stranger'
  | 'forged'
  | 'expired';

export const pemPath = (name: Name | `${Name}-key`): string =>
  fileURLToPath(new URL(`${name}.pem`, import.meta.url));

/** The credentials of a client that trusts `authority`. */
export const clientTls = (name?: Name) => ({
  caFile: pemPath('authority'),
  ...(name === undefined ? {} : { certFile: pemPath(name), keyFile: pemPath(`${name}-key`) }),
});
