/** Finds the files on which each step depends, and their fingerprint. */
import { fail } from 'node:assert';
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { buildSync, type Metafile } from 'esbuild';
import { git } from './git.js';
import { RECORDS_FILE } from './records.js';
import type { Step } from './step.js';

export interface Inputs {
  readonly files: ReadonlySet<string>;
  readonly fingerprint: string;
}

type Graph = Metafile['inputs'];

const MANIFESTS = ['package.json', 'package-lock.json'];
const BUILD = ['.nvmrc', 'tsconfig.json', 'test/tsconfig.json', 'proto/*.proto', 'proto/*.js'];
const MODULE = /(?<!\.d)\.ts$/;

/** The files in this folder load the helper and the gateway only when one of their commands runs. */
const PARSEABLE_COMMANDS = 'src/cli/parseable/';
const NAMES_PARSEABLE_COMMAND = /['"`]parseable['"` ]|\bparseable (gateway|run|sync|release|check)\b/;

const read = (file: string): string => readFileSync(file, 'utf8');

/** The checkout must be clean. The answers stay those of its present state. */
export function findInputs(steps: readonly Step[]): (step: Step) => Inputs {
  // Each line has a file's mode and hash, a tab, and its path.
  const entries = new Map(git('ls-files', '--stage').map((line) => [line.split('\t')[1], line]));
  const named = steps.map(({ files }) => git('ls-files', '--', ...files, ...MANIFESTS, ...BUILD));
  const graph = importGraph(new Set(named.flat()));
  const inputs = steps.map(({ command, maySkip, seesVersion, codeBlocks = [] }, at): Inputs => {
    const files = loadedBy(named[at] ?? [], codeBlocks, graph);
    files.delete(RECORDS_FILE);
    const contents = [...files]
      .toSorted()
      .map((file) => (MANIFESTS.includes(file) && !seesVersion ? withoutVersion(file) : entries.get(file)));
    const blocks = codeBlocks.map((page) => read(page).match(/^ *```.[^]*?^ *```$/gm));
    const fingerprint = hash('sha256', JSON.stringify([command, maySkip?.source, contents, blocks]));
    return { files: files.union(new Set(codeBlocks)), fingerprint: fingerprint.slice(0, 16) };
  });
  return (step) => inputs[steps.indexOf(step)] ?? fail(`${step.name} is not in the list`);
}

/** Imports of types do not count. */
function importGraph(files: ReadonlySet<string>): Graph {
  const imports = [...files].filter((file) => MODULE.test(file)).map((file) => `import './${file}';`);
  return buildSync({
    stdin: { contents: imports.join('\n'), resolveDir: '.' },
    bundle: true,
    packages: 'external',
    // Generated files follow from proto/, and do not exist before a build.
    external: ['./src/generated/*'],
    format: 'esm',
    platform: 'node',
    write: false,
    metafile: true,
    logLevel: 'error',
  }).metafile.inputs;
}

/** A step loads the helper and the gateway through the command line only if its own code or its pages name such a command. */
function loadedBy(named: readonly string[], pages: readonly string[], graph: Graph): Set<string> {
  const follow = (runsParseable: boolean): Set<string> => {
    const files = new Set(named);
    // The loop also visits what it adds.
    for (const file of files)
      for (const { path, kind, external } of graph[file]?.imports ?? []) {
        const isUnused = !runsParseable && kind === 'dynamic-import' && file.startsWith(PARSEABLE_COMMANDS);
        if (!external && !isUnused) files.add(path);
      }
    return files;
  };
  const files = follow(false);
  const own = [...files, ...pages].filter((file) => !/^(src|proto)\//.test(file));
  return own.some((file) => NAMES_PARSEABLE_COMMAND.test(read(file))) ? follow(true) : files;
}

function withoutVersion(manifest: string): string {
  return JSON.stringify(JSON.parse(read(manifest)), function (this: { name?: string }, key, value: unknown) {
    return key === 'version' && this.name === 'sexton' ? undefined : value;
  });
}
