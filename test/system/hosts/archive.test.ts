/** Each part of the program that loads a file or a package of its own works from the archive, on a host without Node. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { quoted } from '../../../src/shared/text.js';
import { AzureEndpoint } from '../../support/azure-endpoint.js';
import { FakeParseable } from '../../support/parseable/fake-parseable.js';
import { USER } from '../../support/parseable/parseable-model.js';
import { eventually } from '../runbooks/eventually.js';
import { builtProgram } from './archives.js';
import type { Host } from './host.js';
import { type Operator, STORE_KEYS } from './operator.js';
import { startSite, STORE } from './site.js';

const RARE_PACKAGES = [
  '@aws-sdk/credential-provider-node',
  '@aws-sdk/lib-storage',
  '@azure/identity',
  '@opentelemetry/exporter-trace-otlp-grpc',
];
const MEMBER = {
  SEXTON_CLUSTER_ID: 'logs',
  SEXTON_MEMBER_ID: '1',
  SEXTON_MEMBERS: '1=127.0.0.1:7401',
  SEXTON_HTTP_LISTEN: '127.0.0.1:7411',
};

async function hostWithArchive(name: string): Promise<{ operator: Operator; host: Host }> {
  const { operator, hosts } = await startSite(name, 1);
  const [host] = hosts;
  expect(await host.run('find / -xdev -name node -o -name "libatomic*"')).toBe('');
  const copy = `ssh ${host.name} tar -xzf - -C /opt <"$0"`;
  expect(await operator.start('sh', ['-c', copy, (await builtProgram()).path]).ran).toMatchObject({
    code: 0,
    stderr: '',
  });
  await host.run(
    'ln -s /opt/sexton/bin/sexton /usr/local/bin/; useradd --system sexton; mkdir /etc/sexton; chown sexton: /var/lib/sexton',
  );
  return { operator, host };
}

/** Makes a server on this machine's loopback reachable at the same port of the host's. */
async function forward(operator: Operator, host: Host, url: string): Promise<void> {
  const { port } = new URL(url);
  const { child } = operator.start('ssh', [
    '-R',
    `${port}:127.0.0.1:${port}`,
    host.name,
    'echo open; sleep infinity',
  ]);
  await once(child.stdout!, 'data');
}

async function startUnit(
  host: Host,
  unit: string,
  file: string,
  settings: Record<string, string>,
): Promise<void> {
  const lines = Object.entries(settings).map(([name, value]) => quoted(`${name}=${value}`));
  await host.run(`printf '%s\\n' ${lines.join(' ')} >${file}
    sed 's,/usr/bin/node,/opt/sexton/bin/node,' /opt/sexton/deploy/systemd/${unit}.service >/etc/systemd/system/${unit}.service
    systemctl daemon-reload; systemctl start ${unit}`);
  await eventually(() => get(host, 7411, '/readyz'), 60_000);
}

function get(host: Host, port: number, path: string): Promise<string> {
  const script = `const r = await fetch('http://127.0.0.1:${port}${path}'); console.log(await r.text()); process.exitCode = r.ok ? 0 : 1`;
  return host.run(`/opt/sexton/bin/node -e ${quoted(script)}`);
}

it('runs a member on S3, with its page, pretty logs and tracing', async () => {
  const { operator, host } = await hostWithArchive('s3');
  let spans = '';
  const collector = createServer((request, response) => {
    void buffer(request).then((body) => {
      spans += body.toString('latin1');
      return response.end();
    });
  });
  onTestFinished(() => void collector.close());
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  const collectorUrl = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`;
  await forward(operator, host, collectorUrl);
  await startUnit(host, 'sexton', '/etc/sexton/sexton.env', {
    ...MEMBER,
    ...STORE_KEYS,
    SEXTON_DATA_DIR: '/var/lib/sexton',
    SEXTON_OBJECT_STORE: STORE,
    SEXTON_LOG_FORMAT: 'pretty',
    OTEL_EXPORTER_OTLP_ENDPOINT: collectorUrl,
  });
  await host.run('sexton stream create web');
  expect(await host.run('journalctl --output=cat --unit=sexton')).toMatch(/^\S.* INFO\b.* tracing/m);
  expect(await get(host, 7411, '/')).toContain('<html');
  await expect.poll(() => spans).toContain('CreateStream');
});

/** Only the parser's process can call a file corrupt. */
it('scans a container on Azure', async () => {
  const { operator, host } = await hostWithArchive('azure');
  const azure = new AzureEndpoint();
  onTestFinished(() => azure.close());
  const variables = await azure.start();
  await forward(operator, host, variables['P_AZR_URL']!);
  await startUnit(host, 'sexton', '/etc/sexton/sexton.env', {
    ...MEMBER,
    ...variables,
    SEXTON_DATA_DIR: '/var/lib/sexton',
    SEXTON_BACKUP_TO: 'off',
  });
  await host.run('sexton stream create web --prefix web/');
  azure.put('web/.stream/.stream.json', '{ not JSON', Date.parse('2020-01-01'));
  expect(await host.run('sexton usage web --scan || true')).toContain('CORRUPT_METADATA');
});

it('runs beside Parseable', async () => {
  const { operator, host } = await hostWithArchive('parseable');
  const parseable = await FakeParseable.start('Standalone');
  onTestFinished(() => parseable.stop());
  await forward(operator, host, parseable.url);
  const deployment = JSON.stringify({ deployment_id: parseable.deploymentId, server_mode: 'All' });
  await host.run(`useradd --system parseable-user; mkdir -p /usr/local/data/.parseable
    echo ${quoted(deployment)} >/usr/local/data/.parseable/.parseable.json; chown -R parseable-user: /usr/local/data`);
  await startUnit(host, 'sexton-parseable-run', '/etc/default/parseable', {
    P_ADDR: new URL(parseable.url).host,
    P_FS_DIR: '/usr/local/data',
    P_PASSWORD: USER.password,
  });
  await eventually(() => get(host, 8080, '/sexton/readyz'), 60_000);
  expect(await host.run('sexton policy get')).toContain('7d');
});

/** systemd signals the main process, so that must be the member itself. */
it('has a launcher that becomes the member', async () => {
  const { host } = await hostWithArchive('launcher');
  const settings = Object.entries(MEMBER).map(([name, value]) => `--setenv=${name}=${value}`);
  await host.run(
    `mkdir /tmp/bucket; systemd-run --unit=launched ${settings.join(' ')} sexton serve --data-dir /tmp/data --object-store local:/tmp/bucket`,
  );
  await eventually(() => get(host, 7411, '/readyz'), 60_000);
  const main = await host.run('cd /proc/$(systemctl show --value -p MainPID launched); cat cmdline environ');
  expect(main).toMatch(
    /^\/opt\/sexton\/lib\/node\0--no-memory-reducer\0.*\0NODE_OPTIONS=--max-semi-space-size=16/s,
  );
});

it('runs the demo, and finds the packages of rare settings', async () => {
  const { host } = await hostWithArchive('demo');
  expect(await host.run('sexton --version')).toBe(`${(await builtProgram()).version}\n`);
  await host.run('sexton demo --objects 2000');
  const imports = RARE_PACKAGES.map((name) => `await import('${name}');`).join('');
  await host.run(`cd /opt/sexton; bin/node -e ${quoted(imports)}`);
});

it('makes certificates, and the same archive again', async () => {
  const { host } = await hostWithArchive('again');
  await host.run(`sexton cluster init sexton-1 sexton-2 sexton-3 --object-store ${quoted(STORE)}`);
  const again = `const { ownArchive } = await import('/opt/sexton/dist/addons/cluster/archive/own-archive.js');
    console.log((await ownArchive('/tmp/again')).id);`;
  expect(await host.run(`/opt/sexton/bin/node -e ${quoted(again)}`)).toBe(`${(await builtProgram()).id}\n`);
});
