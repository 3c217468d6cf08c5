/** What `npm pack` puts into the package. This reads the files that decide it, because a pack and an install take minutes. */
import { lstatSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { withPackedLinks } from '../../../deploy/client-package/links.js';
import { checkoutFiles } from '../../support/checkout-files.js';
import { readText, root } from './deploy-files.js';

interface Locked {
  readonly version: string;
  readonly inBundle?: boolean;
  readonly hasInstallScript?: boolean;
  readonly cpu?: readonly string[];
  readonly os?: readonly string[];
}

const manifest = JSON.parse(readText('package.json')) as {
  dependencies: Record<string, string>;
  engines: { node: string };
  bundleDependencies: unknown;
  files: readonly string[];
};
const { packages } = JSON.parse(readText('package-lock.json')) as { packages: Record<string, Locked> };

it('bundles one package, as deploy/prepare.js needs, and nothing that is built for one platform', () => {
  expect(manifest.bundleDependencies).toHaveLength(1);
  const bundled = Object.values(packages).filter(({ inBundle }) => inBundle);
  expect(bundled).toHaveLength(1);
  expect(bundled.filter(({ cpu, os, hasInstallScript }) => cpu ?? os ?? hasInstallScript)).toEqual([]);
});

it('has no symbolic link, which npm would drop', () => {
  const links = ['deploy', 'docs', 'proto']
    .flatMap((folder) => checkoutFiles(folder).map((file) => join(root, folder, file)))
    .filter((file) => lstatSync(file).isSymbolicLink());
  expect(links).toEqual([]);
});

// A tarball has no lock file, and even a minor release has changed what a listing means. The client package takes its versions from here.
it('pins each dependency to the version that the tests use', () => {
  for (const [name, range] of Object.entries(manifest.dependencies))
    expect(range, name).toBe(packages[`node_modules/${name}`]?.version);
});

it('requires one version of Node everywhere', () => {
  const read = (file: string): string => readFileSync(join(root, file), 'utf8');
  const version = read('.nvmrc').trim();
  expect(manifest.engines.node).toBe(`>=${version}`);
  expect(read('deploy/Dockerfile')).toContain(`=node:${version}-`);
  for (const file of ['README.md', 'deploy/prepare.js', 'src/cli/main.ts', 'docs/operating/deploy.md'])
    expect(read(file), file).toContain(`Node ${version} or newer`);
});

it('contains every file to which one of its pages links', () => {
  const excluded = manifest.files.filter((entry) => entry.startsWith('!')).map((entry) => entry.slice(1));
  const packed = ['package.json', ...manifest.files]
    .filter((entry) => entry !== 'dist' && !entry.startsWith('!'))
    .flatMap((entry) =>
      lstatSync(join(root, entry)).isDirectory()
        ? checkoutFiles(entry).map((file) => join(entry, file))
        : entry,
    )
    .filter((file) => !excluded.some((folder) => file.startsWith(`${folder}/`)));
  const links = packed
    .filter((file) => file.endsWith('.md'))
    .flatMap((page) =>
      [...readText(page).matchAll(/\]\((?!\w+:)([^)#\s]+)/g)].map(([, path = '']) => ({
        page,
        target: join(dirname(page), path),
      })),
    );
  const isPacked = (target: string): boolean => {
    const folder = join(target, '/');
    return packed.some((file) => file === target || file.startsWith(folder));
  };
  expect(links.length).toBeGreaterThan(100);
  expect(links.filter(({ target }) => !isPacked(target))).toEqual([]);
});

it.each([
  ['[a](../docs/client.md#errors)', '[a](../README.md#errors)'],
  ['[a](../docs/operating/backup.md#restore)', "a (`docs/operating/backup.md` in Sexton's repository)"],
  ['[a](#here), [b](https://example.org/)', '[a](#here), [b](https://example.org/)'],
])('the client package has %s as %s', (link, packed) => {
  expect(withPackedLinks(link, 'proto/INGEST_CLIENT.md', 'proto/INGEST_CLIENT.md')).toBe(packed);
});
