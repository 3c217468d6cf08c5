/**
 * LocalStack imitates Amazon S3. It listens on all addresses despite its setting, so run it in a network namespace. `python3` must be
 * Python 3.13 with these packages:
 *
 *   pip install 'localstack-core[base-runtime]==4.14.0' cbor2==5.8.0 plux==1.14.0 rolo==0.8.1 \
 *     localstack-twisted==25.5.0 pyopenssl==25.3.0 cryptography==46.0.5 werkzeug==3.1.6
 *   unshare --net sh -c 'ip link set lo up && npm run test:stores -- localstack'
 */
import { at, type ServerRecipe } from './recipe.js';

export const LOCALSTACK: ServerRecipe = {
  name: 'localstack',
  program: 'python3',
  versionArgs: ['-c', 'from importlib.metadata import version; print(version("localstack-core"))'],
  api: 's3',
  runsOnlyByName: true,
  credentials: { AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test' },
  launch: ({ directory, port }) => ({
    args: ['-m', 'localstack.runtime.main'],
    env: {
      SERVICES: 's3',
      GATEWAY_LISTEN: at(port),
      FILESYSTEM_ROOT: directory,
      DNS_ADDRESS: '0',
      DISABLE_EVENTS: '1',
      SKIP_SSL_CERT_DOWNLOAD: '1',
      // Otherwise it accepts expired requests.
      S3_SKIP_SIGNATURE_VALIDATION: '0',
    },
  }),
};
