/**
 * The compose files. compose.yaml: three members with matching settings, an S3 server, and secrets and a bucket that are created first.
 * test/system/integration/compose.slow.test.ts starts the nodes with these settings.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { readYaml, root } from './deploy-files.js';

interface Service {
  readonly image: string;
  readonly build?: object;
  readonly pull_policy?: string;
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly ports?: readonly string[];
  readonly volumes?: readonly string[];
  readonly restart?: string;
  readonly healthcheck?: { readonly test: readonly string[] };
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>;
}
interface Compose {
  readonly services: Readonly<Record<string, Service>>;
  readonly volumes: Readonly<Record<string, unknown>>;
}

/** The volume with what `create-secrets` writes. */
const SECRETS = 'secrets:/etc/sexton:ro';

const [compose] = readYaml('deploy/compose.yaml') as [Compose];
const services = Object.entries(compose.services);
const nodes = services.filter(([name]) => /^sexton-\d+$/.test(name));

describe('deploy/compose.yaml', () => {
  it('has three members, each with its own id, address, volume and host ports', () => {
    expect(nodes.map(([name]) => name)).toEqual(['sexton-1', 'sexton-2', 'sexton-3']);
    for (const [index, [name, node]] of nodes.entries()) {
      const id = String(index + 1);
      expect(node.environment?.['SEXTON_MEMBER_ID']).toBe(id);
      expect(node.environment?.['SEXTON_ADVERTISE']).toBe(`${name}:7401`);
      expect(node.volumes).toEqual([`${name}:/var/lib/sexton`, SECRETS]);
      expect(node.ports).toEqual([`127.0.0.1:740${id}:7401`, `127.0.0.1:741${id}:7411`]);
    }
  });

  it('gives all members the same settings, and lists each under the address that it advertises', () => {
    const own = ['SEXTON_MEMBER_ID', 'SEXTON_ADVERTISE', 'SEXTON_TLS_CERT_FILE', 'SEXTON_TLS_KEY_FILE'];
    const shared = nodes.map(([, node]) =>
      Object.entries(node.environment ?? {}).filter(([name]) => !own.includes(name)),
    );
    expect(shared[1]).toEqual(shared[0]);
    expect(shared[2]).toEqual(shared[0]);
    const members = nodes.map(
      ([, { environment }]) =>
        `${environment?.['SEXTON_MEMBER_ID'] ?? ''}=${environment?.['SEXTON_ADVERTISE'] ?? ''}`,
    );
    expect(nodes[0]?.[1].environment?.['SEXTON_MEMBERS']).toBe(members.join(','));
  });

  it('starts all members together, because the first start needs all of them', () => {
    for (const [, node] of nodes) {
      expect(Object.keys(node.depends_on ?? {})).toEqual(['create-bucket']);
      expect(node.depends_on?.['create-bucket']?.condition).toBe('service_completed_successfully');
    }
  });

  it.each(['SEXTON_OBJECT_STORE', 'SEXTON_BACKUP_TO'])('creates the bucket of %s on its server', (name) => {
    const store = new URL(nodes[0]?.[1].environment?.[name] ?? '');
    const creator = compose.services['create-bucket'];
    expect(JSON.stringify(creator)).toContain(`create-bucket --bucket ${store.host}\\n`);
    expect(creator?.environment?.['AWS_ENDPOINT_URL']).toBe(store.searchParams.get('endpoint'));
    const endpoint = new URL(store.searchParams.get('endpoint') ?? '');
    const server = compose.services[endpoint.hostname];
    expect(server?.environment?.['VGW_PORT']).toBe(`:${endpoint.port}`);
    expect(server?.environment?.['VGW_REGION']).toBe(store.searchParams.get('region'));
    expect(creator?.depends_on?.[endpoint.hostname]?.condition).toBe('service_healthy');
  });

  it('creates the secrets first, and a certificate for the address of each member', () => {
    const [script] = compose.services['create-secrets']?.command ?? [];
    expect(script).toContain(`certificates.sh . ${nodes.map(([name]) => name).join(' ')}\n`);
    for (const [name, { environment }] of nodes) {
      expect(environment?.['SEXTON_TLS_CERT_FILE']).toBe(`/etc/sexton/${name}.crt`);
      expect(environment?.['SEXTON_TLS_KEY_FILE']).toBe(`/etc/sexton/${name}.key`);
    }
    for (const name of ['s3', 'create-bucket']) expect(compose.services[name]?.volumes).toContain(SECRETS);
    const before = compose.services['s3']?.depends_on?.['create-secrets'];
    expect(before?.condition).toBe('service_completed_successfully');
  });

  it('has no secret, only the names of files with secrets', () => {
    const values = services.flatMap(([, { environment }]) => Object.entries(environment ?? {}));
    const secret = values.filter(([name]) => /SECRET|PASSWORD|TOKEN|CREDENTIALS|_KEY$|KEY_FILE/.test(name));
    expect(secret.length).toBeGreaterThan(0);
    for (const [name, value] of secret) expect(value, name).toMatch(/^\/etc\/sexton\//);
  });

  it.each(services)(
    '%s: a pinned image, a health check or an end, loopback ports, declared volumes',
    (name, service) => {
      expect(service.image).toMatch(/^[a-z0-9/-]+:v?\d+\.\d+/);
      expect(service.healthcheck !== undefined || service.restart === 'no', name).toBe(true);
      for (const port of service.ports ?? []) expect(port).toMatch(/^127\.0\.0\.1:\d+:\d+$/);
      for (const volume of service.volumes ?? []) {
        const [source = ''] = volume.split(':');
        if (source.startsWith('./')) expect(existsSync(path.join(root, 'deploy', source)), source).toBe(true);
        else expect(Object.keys(compose.volumes)).toContain(source);
      }
    },
  );
});

const [beside] = readYaml('deploy/compose.parseable.yaml') as [Compose];

it.each([
  ['compose.yaml', compose],
  ['compose.parseable.yaml', beside],
])('%s: one service builds the image, and none pulls an image with its name', (_, file) => {
  const own = Object.values(file.services).filter(({ image }) => image.startsWith('sexton:'));
  expect(own.filter(({ build }) => build !== undefined)).toHaveLength(1);
  for (const { build, pull_policy } of own) expect(pull_policy).toBe(build === undefined ? 'never' : 'build');
});

describe('deploy/compose.parseable.yaml', () => {
  const { parseable, sexton } = beside.services as Record<'parseable' | 'sexton', Service>;

  it('publishes only the gateway, on loopback', () => {
    const [, port] = sexton.environment!['SEXTON_GATEWAY_LISTEN']!.split(':');
    expect(Object.values(beside.services).flatMap(({ ports }) => ports ?? [])).toEqual([
      `127.0.0.1:8080:${port}`,
    ]);
  });

  it("gives Sexton Parseable's login and directory, and has no password", () => {
    const { P_USERNAME, P_PASSWORD, P_FS_DIR } = parseable.environment!;
    expect(sexton.environment).toMatchObject({ P_USERNAME, P_PASSWORD, P_FS_DIR });
    expect(P_PASSWORD).toMatch(/^\$\{P_PASSWORD:\?/);
    const volume = `parseable:${path.posix.dirname(P_FS_DIR!)}`;
    for (const { volumes } of [parseable, sexton]) expect(volumes).toContain(volume);
  });
});
