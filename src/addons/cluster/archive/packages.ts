/**
 * Collects the npm packages that the program needs, by following `package.json`. They get a layout of their own, because npm's
 * layout differs between a checkout and an installed package.
 */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Files } from './files.js';
import type { Program } from './program.js';

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: unknown;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
}

export interface Package {
  readonly manifest: Manifest;
  /** Where it is installed on this machine. */
  readonly source: string;
  /** Where it is in the archive. */
  readonly target: string;
}

/** Only a cycle through two versions of one package nests this deep. */
const NESTING_MAX = 20;
/** Types, source maps, manuals and the C++ of LevelDB are more than half of all files. */
const UNUSED_FILE = /\.(map|[cm]?ts|md|cc|h)$/;
const LICENCE_FILE = /licen[cs]e|copying|notice/i;

export function findPackages(root: string): readonly Package[] {
  const placed = new Map<string, Package>();
  // Breadth first: a package that is nested below another must be in place before those beside it look for theirs.
  const queue = [{ manifest: readManifest(root), source: root, target: '.' }];
  for (const user of queue) {
    for (const name of neededBy(user.manifest)) {
      const installed = lookUp(user.source, name).find((path) => existsSync(join(path, 'package.json')));
      if (installed === undefined) {
        if (user.manifest.optionalDependencies?.[name] !== undefined) continue;
        throw new Error(
          `${user.source} needs the package ${name}, which is not installed; install Sexton again`,
        );
      }
      const manifest = readManifest(installed);
      const visible = lookUp(user.target, name)
        .map((path) => placed.get(path))
        .find((other) => other !== undefined);
      if (visible?.manifest.name === manifest.name && visible.manifest.version === manifest.version) continue;

      const target = join(visible === undefined ? '.' : user.target, 'node_modules', name);
      if (target.split('node_modules').length > NESTING_MAX)
        throw new Error(`the versions of the package ${name} depend on each other in a cycle`);
      const found = { manifest, source: realpathSync(installed), target };
      placed.set(target, found);
      queue.push(found);
    }
  }
  return [...placed.values()];
}

function readManifest(directory: string): Manifest {
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as Manifest;
}

/** Optional peers stay out: a checkout may have one only for its tests. */
function neededBy(manifest: Manifest): readonly string[] {
  const peers = Object.keys(manifest.peerDependencies ?? {}).filter(
    (name) => manifest.peerDependenciesMeta?.[name]?.optional !== true,
  );
  return [
    ...Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies }),
    ...peers,
  ].toSorted();
}

/** The places at which Node looks for a package that is imported from `directory`, nearest first. */
function lookUp(directory: string, name: string): readonly string[] {
  const parent = dirname(directory);
  return [join(directory, 'node_modules', name), ...(parent === directory ? [] : lookUp(parent, name))];
}

export function packageFiles(packages: readonly Package[], arch: Program['arch']): Files {
  const files = new Map<string, string>();
  for (const { source, target } of packages)
    for (const path of usedFiles(source, '', arch)) files.set(`${target}/${path}`, `${source}/${path}`);
  return files;
}

/** `folder` is empty, or ends with a slash. */
function* usedFiles(source: string, folder: string, arch: Program['arch']): Generator<string> {
  for (const entry of readdirSync(`${source}/${folder}`, { withFileTypes: true })) {
    const { name } = entry;
    if (name.startsWith('.') || name === 'node_modules') continue;
    // An addon comes compiled for every platform. Its loader would prefer one that this machine has compiled.
    if ((folder === 'prebuilds/' && name !== `linux-${arch}`) || folder + name === 'build/Release') continue;
    if (entry.isDirectory()) yield* usedFiles(source, `${folder}${name}/`, arch);
    else if (!UNUSED_FILE.test(name) || LICENCE_FILE.test(name)) yield folder + name;
  }
}
