/** The Node in an archive, with libatomic, which Node needs and a minimal host lacks, and with the licences of both. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Files, existingFiles, matchingFiles } from './files.js';
import { isArch, parseProgram, type Program, PROGRAM_FILE } from './program.js';

export interface Runtime {
  readonly arch: Program['arch'];
  /** Below `lib/` and `licenses/`. */
  readonly files: Files;
}

export interface RuntimeParts {
  readonly arch: Program['arch'];
  readonly nodeVersion: string;
  /** The path of the executable. Its licence is found from there. */
  readonly node: string;
  /** The path of the library. Undefined if this Node does not need it. */
  readonly libatomic: string | undefined;
}

export const NODE_LICENCE = 'licenses/node/LICENSE';
const LIBATOMIC = 'libatomic.so.1';
/** Every build of libatomic has the same licence. Debian, Red Hat and Arch keep its texts in these places. */
const LIBATOMIC_LICENCES = [
  '/usr/share/doc/libatomic1/copyright',
  '/usr/share/common-licenses/GPL-3',
  '/usr/share/licenses/libgcc/COPYING3',
  '/usr/share/licenses/libgcc/COPYING.RUNTIME',
  '/usr/share/licenses/gcc-libs/RUNTIME.LIBRARY.EXCEPTION',
];

/** The parts of Node's diagnostic report that are read here. */
interface Report {
  readonly header: { readonly glibcVersionRuntime?: string };
  readonly sharedObjects: readonly string[];
}

export interface NodeFacts {
  readonly platform: string;
  readonly arch: string;
  readonly hasGlibc: boolean;
  /** The options with which this Node was compiled. */
  readonly buildOptions: object;
}

function report(): Report {
  // Otherwise the report asks the name server about every open socket.
  Object.assign(process.report, { excludeNetwork: true });
  return process.report.getReport() as Report;
}

export function runningNode(): NodeFacts {
  return {
    platform: process.platform,
    arch: process.arch,
    hasGlibc: report().header.glibcVersionRuntime !== undefined,
    buildOptions: process.config.variables,
  };
}

/** Why a copy of this Node would not run on a host. Undefined if it would. */
export function whyNotPortable({ platform, arch, hasGlibc, buildOptions }: NodeFacts): string | undefined {
  if (platform !== 'linux' || !isArch(arch))
    return `it is for ${platform} on ${arch}, not for Linux on x64 or arm64`;
  if (!hasGlibc) return 'it does not use glibc';
  const shared = Object.entries(buildOptions)
    .filter(([name, value]) => name.startsWith('node_shared') && value === true)
    .map(([name]) => (name === 'node_shared' ? 'libnode' : name.slice('node_shared_'.length)));
  return shared.length === 0 ? undefined : `it needs libraries of this machine (${shared.join(', ')})`;
}

/** The runtime of the program in `root`: the one that came with it in an archive, or else the Node of this process. */
export function ownRuntime(root: string): Runtime {
  const programFile = join(root, PROGRAM_FILE);
  if (existsSync(programFile)) {
    const program = parseProgram(readFileSync(programFile, 'utf8'));
    if (program === undefined) throw new Error(`${programFile} is damaged; unpack the archive again`);
    return { arch: program.arch, files: matchingFiles(root, ['lib/*', 'licenses/**']) };
  }

  const problem = whyNotPortable(runningNode());
  if (problem !== undefined)
    throw new Error(
      `the hosts cannot run a copy of ${process.execPath}, because ${problem}. ` +
        'Make an archive with `npm run archive` on Linux, and name it with --program',
    );
  return runtimeOf({
    arch: process.arch as Program['arch'],
    nodeVersion: process.version,
    node: process.execPath,
    libatomic: report().sharedObjects.find((path) => basename(path).startsWith(LIBATOMIC)),
  });
}

export function runtimeOf({ arch, nodeVersion, node, libatomic }: RuntimeParts): Runtime {
  const files = new Map<string, string | Buffer>([['lib/node', node]]);
  let notice =
    `lib/node is Node.js ${nodeVersion}, under the MIT licence. That licence and those of its parts are also at\n` +
    `https://github.com/nodejs/node/blob/${nodeVersion}/LICENSE\n`;
  const licence = findNodeLicence(node);
  if (licence !== undefined) files.set(NODE_LICENCE, licence);
  if (libatomic !== undefined) {
    files.set(`lib/${LIBATOMIC}`, libatomic);
    for (const [name, path] of existingFiles('licenses/libatomic', LIBATOMIC_LICENCES)) files.set(name, path);
    notice +=
      `\nlib/${LIBATOMIC} is an unchanged part of GCC, under GPL-3.0-or-later WITH GCC-exception-3.1. Its source is at\n` +
      'https://gcc.gnu.org/releases.html\n';
  }
  files.set('licenses/runtime.txt', Buffer.from(notice));
  return { arch, files };
}

/** Node's own download has the licence beside `bin/`, and NodeSource's packages have it below `share/`. Some installations drop it. */
function findNodeLicence(node: string): string | undefined {
  return ['../../LICENSE', '../../share/doc/nodejs/LICENSE']
    .map((path) => join(node, path))
    .find((path) => existsSync(path) && readFileSync(path).includes('Node.js'));
}
