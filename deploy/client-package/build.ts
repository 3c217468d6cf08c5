/**
 * Builds the client as a package of its own, `sexton-client`: the compiled files that `src/client/index.ts` reaches, their types,
 * and the API definitions. An ingest node that installs it gets three dependencies and neither the database nor the server.
 * Their versions are those of package.json, which pins them: the client uses experimental parts of grpc-js, and the texts of its errors.
 *
 *   npm run client-package [DIRECTORY]     default: dist/client-package
 *   npm publish dist/client-package
 *
 * `npm run client-reference` writes the reference of the API, from the comments of the same files (typedoc.json). TypeDoc does not
 * support the compiler of this project. Therefore the script gets both from the registry, in versions that fit together.
 */
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { argv } from 'node:process';
import { fileURLToPath } from 'node:url';
import { DOCUMENTS, withPackedLinks } from './links.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const NAME = 'sexton-client';
const DIST = join(ROOT, 'dist');
const ENTRY = join(DIST, 'client/index.js');
/** Static and dynamic imports of relative paths; in types also `import('./x.js')`. */
const IMPORT = /(?:\bfrom|\bimport)\s*\(?\s*['"](\.[^'"]+)['"]/g;
const PACKAGE_IMPORT = /\bfrom ['"]((?:@[^/'"]+\/)?[^./'"][^/'"]*)(?:\/[^'"]*)?['"]/g;

interface RootManifest {
  readonly version: string;
  readonly license: string;
  readonly type: string;
  readonly engines: object;
  readonly dependencies: Readonly<Record<string, string>>;
}

/** Returns the files of the package, relative to it. Throws if `npm run build` was not run. */
export function buildClientPackage(directory = join(DIST, 'client-package')): readonly string[] {
  if (!existsSync(ENTRY)) throw new Error("dist/client is missing: run 'npm run build' first");
  const modules = reachableModules();
  const root = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as RootManifest;
  rmSync(directory, { recursive: true, force: true });
  const files: string[] = [];
  const copy = (from: string, to: string): void => {
    mkdirSync(dirname(join(directory, to)), { recursive: true });
    copyFileSync(from, join(directory, to));
    files.push(to);
  };
  for (const file of modules.files) copy(file, relative(ROOT, file));
  // The Python example and clients in other languages need these.
  for (const file of protoFiles()) copy(join(ROOT, 'proto', file), join('proto', file));
  for (const [from, to] of Object.entries(DOCUMENTS)) {
    copy(join(ROOT, from), to);
    if (to.endsWith('.md'))
      writeFileSync(join(directory, to), withPackedLinks(readFileSync(join(ROOT, from), 'utf8'), from, to));
  }
  copy(join(ROOT, 'LICENSE'), 'LICENSE');
  const { version, license, engines, type } = root;
  const manifest = {
    name: NAME,
    version,
    description:
      'Client of Sexton, the service that keeps the lifecycle of log streams and purges deleted ones.',
    license,
    type,
    engines,
    exports: {
      '.': { types: './dist/client/index.d.ts', default: './dist/client/index.js' },
      './package.json': './package.json',
    },
    files: ['dist', 'example', 'proto'],
    sideEffects: false,
    dependencies: Object.fromEntries(
      [...modules.packages].sort().map((name) => [name, root.dependencies[name] ?? missing(name)]),
    ),
  };
  writeFileSync(join(directory, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  return [...files, 'package.json'];
}

function reachableModules(): { readonly files: ReadonlySet<string>; readonly packages: ReadonlySet<string> } {
  const files = new Set<string>();
  const packages = new Set<string>();
  const queue = [ENTRY, ENTRY.replace(/\.js$/, '.d.ts')];
  for (let file = queue.pop(); file !== undefined; file = queue.pop()) {
    if (files.has(file) || !existsSync(file)) continue;
    files.add(file);
    const text = withoutComments(readFileSync(file, 'utf8'));
    const isTypes = file.endsWith('.d.ts');
    for (const [, path = ''] of text.matchAll(IMPORT)) {
      const target = join(dirname(file), path);
      queue.push(target.replace(/\.js$/, '.d.ts'));
      if (!isTypes) queue.push(target);
    }
    for (const [, name = ''] of text.matchAll(PACKAGE_IMPORT))
      if (!name.startsWith('node:')) packages.add(name);
  }
  return { files, packages };
}

/** Examples in comments import the package itself. */
function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, '');
}

function protoFiles(): string[] {
  const names = readdirSync(join(ROOT, 'proto'), { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.endsWith('.proto')).sort();
}

function missing(name: string): never {
  throw new Error(`the client imports ${name}, which is not a dependency in package.json`);
}

if (argv[1] === fileURLToPath(import.meta.url)) {
  const directory = argv[2] ?? join(DIST, 'client-package');
  console.log(`${buildClientPackage(directory).length} files in ${directory}`);
}
