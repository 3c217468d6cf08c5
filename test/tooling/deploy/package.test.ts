/** What `npm pack` puts into the package. This reads the files that decide it, because a pack and an install take minutes. */
import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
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
  bundleDependencies: unknown;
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

// The client uses experimental parts of grpc-js, and texts of its errors. The client package takes its versions from here.
it('pins the grpc-js that the tests use', () => {
  expect(manifest.dependencies['@grpc/grpc-js']).toBe(packages['node_modules/@grpc/grpc-js']?.version);
});
