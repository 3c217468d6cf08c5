/** How to start each object store on loopback, without update checks or telemetry. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CEPH } from './ceph.js';
import { LOCALSTACK } from './localstack.js';
import { ACCESS_KEY, at, AZURE_ACCOUNT, AZURE_KEY, folder, SECRET_KEY, type ServerRecipe } from './recipe.js';

export const SERVERS: readonly ServerRecipe[] = [
  {
    name: 'minio',
    program: 'minio',
    versionArgs: ['--version'],
    api: 's3',
    launch: ({ port }) => ({
      args: ['server', 'objects', '--address', at(port)],
      env: {
        MINIO_ROOT_USER: ACCESS_KEY,
        MINIO_ROOT_PASSWORD: SECRET_KEY,
        MINIO_UPDATE: 'off',
        MINIO_BROWSER: 'off',
        MINIO_CALLHOME_ENABLE: 'off',
      },
    }),
  },
  {
    name: 'seaweedfs',
    program: 'weed',
    versionArgs: ['version'],
    api: 's3',
    async launch({ directory, port, morePort }) {
      const credentials = [{ accessKey: ACCESS_KEY, secretKey: SECRET_KEY }];
      const identities = [{ name: 'sexton', credentials, actions: ['Admin', 'Read', 'Write', 'List'] }];
      await writeFile(join(directory, 's3.json'), JSON.stringify({ identities }));
      const ports = ['master', 'volume', 'filer'].flatMap((part) => [
        `-${part}.port=${morePort()}`,
        `-${part}.port.grpc=${morePort()}`,
      ]);
      // Each bucket takes several volumes.
      const flags =
        '-ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=64 -volume.max=500 -filer -s3 -s3.config=s3.json';
      const s3 = [`-s3.port=${port}`, `-s3.port.grpc=${morePort()}`, '-s3.port.iceberg=0'];
      const sockets = ['filer', 's3'].map(
        (part) => `-${part}.localSocket=${join(directory, `${part}.sock`)}`,
      );
      return { args: ['server', `-dir=${directory}`, ...flags.split(' '), ...ports, ...s3, ...sockets] };
    },
  },
  {
    name: 'garage',
    program: 'garage',
    versionArgs: ['--version'],
    api: 's3',
    async launch({ directory, port, morePort, run }) {
      const rpc = at(morePort());
      const config = `metadata_dir = "meta"
data_dir = "data"
replication_factor = 1
rpc_bind_addr = "${rpc}"
rpc_public_addr = "${rpc}"
rpc_secret = "${SECRET_KEY}"
[s3_api]
s3_region = "us-east-1"
api_bind_addr = "${at(port)}"
`;
      await writeFile(join(directory, 'garage.toml'), config);
      const garage = (...args: string[]) => run('garage', '--config=garage.toml', ...args);
      return {
        args: ['--config=garage.toml', 'server'],
        async setUp() {
          const [node = ''] = (await garage('node', 'id', '--quiet')).split('@');
          await garage('layout', 'assign', '--zone=one', '--capacity=10G', node);
          await garage('layout', 'apply', '--version=1');
          await garage('key', 'import', '--yes', ACCESS_KEY, SECRET_KEY);
          await garage('key', 'allow', '--create-bucket', ACCESS_KEY);
        },
      };
    },
  },
  {
    name: 'rclone',
    program: 'rclone',
    versionArgs: ['version'],
    api: 's3',
    launch: async ({ directory, port }) => ({
      args: [
        'serve',
        's3',
        await folder(directory, 'objects'),
        '--addr',
        at(port),
        '--auth-key',
        `${ACCESS_KEY},${SECRET_KEY}`,
      ],
    }),
  },
  {
    name: 'versitygw',
    program: 'versitygw',
    versionArgs: ['--version'],
    api: 's3',
    async launch({ directory, port }) {
      const posix = [
        'posix',
        '--versioning-dir',
        await folder(directory, 'versions'),
        await folder(directory, 'objects'),
      ];
      return { args: ['-p', at(port), '-a', ACCESS_KEY, '-s', SECRET_KEY, '--keep-alive', '-q', ...posix] };
    },
  },
  {
    name: 's3proxy',
    program: 's3proxy',
    versionArgs: ['--version'],
    versionPattern: /[\d.]+(?=\s*$)/,
    api: 's3',
    async launch({ directory, port }) {
      const properties = `s3proxy.endpoint=http://${at(port)}
s3proxy.authorization=aws-v2-or-v4
s3proxy.identity=${ACCESS_KEY}
s3proxy.credential=${SECRET_KEY}
jclouds.provider=filesystem-nio2
jclouds.filesystem.basedir=${await folder(directory, 'objects')}
`;
      await writeFile(join(directory, 's3proxy.conf'), properties);
      return { args: ['--properties', 's3proxy.conf'] };
    },
  },
  CEPH,
  LOCALSTACK,
  {
    name: 'azurite',
    program: 'azurite-blob',
    versionArgs: ['--version'],
    api: 'azure',
    path: `/${AZURE_ACCOUNT}`,
    launch: ({ port }) => ({
      // The SDK asks for a newer version of the API than Azurite knows.
      args: [
        '--blobHost',
        '127.0.0.1',
        '--blobPort',
        String(port),
        '--inMemoryPersistence',
        '--silent',
        '--disableTelemetry',
        '--skipApiVersionCheck',
      ],
      env: { AZURITE_ACCOUNTS: `${AZURE_ACCOUNT}:${AZURE_KEY}` },
    }),
  },
];
