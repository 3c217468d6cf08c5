/** The archive of a small made-up program. `npm run test:hosts` runs the real one. */
import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { archiveContents } from '../../../../../src/addons/cluster/archive/contents.js';
import { parseProgram } from '../../../../../src/addons/cluster/archive/program.js';
import { readArchive } from '../../../../../src/addons/cluster/archive/read-archive.js';
import {
  ownRuntime,
  type Runtime,
  runtimeOf,
  whyNotPortable,
} from '../../../../../src/addons/cluster/archive/runtime.js';
import { writeArchive } from '../../../../../src/addons/cluster/archive/write-archive.js';

let directory: string;
let runtime: Runtime;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'sexton-archive-test-'));
  write('node', {
    'bin/node': '#!/bin/sh\necho "$LD_LIBRARY_PATH|$NODE_OPTIONS|$*"\n',
    LICENSE: 'Node.js is licensed',
    atomic: 'library',
  });
  runtime = runtimeOf({
    arch: 'x64',
    nodeVersion: 'v26.0.0',
    node: at('node/bin/node'),
    libatomic: at('node/atomic'),
  });
});
afterEach(() => rmSync(directory, { recursive: true }));

const at = (path: string): string => join(directory, path);

function write(folder: string, files: Record<string, string>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(at(folder), path)), { recursive: true });
    writeFileSync(join(at(folder), path), text);
  }
  return at(folder);
}

function npmPackage(folder: string, version: string, fields: object = {}): Record<string, string> {
  const name = folder.split('/').at(-1);
  return { [`${folder}/package.json`]: JSON.stringify({ name, version, license: 'MIT', ...fields }) };
}

/** In parts, because tidy.test.ts looks for every page that a file names. */
const LICENCE = ['LICENSE', 'md'].join('.');
const OWN = {
  'package.json': JSON.stringify({ dependencies: { a: '1', b: '1' }, devDependencies: { tool: '1' } }),
  'dist/cli/main.js': 'main',
};
const NEEDS_C = { dependencies: { c: '*' } };
const PEER = {
  ...NEEDS_C,
  peerDependencies: { tool: '*' },
  peerDependenciesMeta: { tool: { optional: true } },
  optionalDependencies: { absent: '*' },
};

/** `a` and `b` need different versions of `c`. */
function checkout(): string {
  return write('checkout', {
    ...OWN,
    ...npmPackage('node_modules/a', '1.0.0', NEEDS_C),
    ...npmPackage('node_modules/a/node_modules/c', '1.0.0'),
    ...npmPackage('node_modules/b', '1.0.0', PEER),
    ...npmPackage('node_modules/c', '2.0.0'),
    ...npmPackage('node_modules/tool', '1.0.0'),
  });
}

it('has the packages of the program with their licences, and no file of its user', () => {
  const addon = [
    LICENCE,
    'README.md',
    'index.js',
    'index.js.map',
    'prebuilds/linux-x64/a.node',
    'prebuilds/linux-arm64/a.node',
  ];
  write('checkout/node_modules/a', Object.fromEntries(addon.map((path) => [path, ''])));
  write('checkout', { 'admin.token': '', 'deploy/sexton.env': '', 'deploy/certificates/ca.key': '' });
  const names = [...archiveContents(checkout(), runtime).keys()];
  // These come from the machine.
  expect(names.filter((name) => !name.startsWith('licenses/libatomic/')).toSorted()).toEqual([
    'bin/node',
    'bin/sexton',
    'dist/cli/main.js',
    'lib/libatomic.so.1',
    'lib/node',
    'licenses/node/LICENSE',
    'licenses/packages.txt',
    'licenses/runtime.txt',
    `node_modules/a/${LICENCE}`,
    'node_modules/a/index.js',
    'node_modules/a/package.json',
    'node_modules/a/prebuilds/linux-x64/a.node',
    'node_modules/b/node_modules/c/package.json',
    'node_modules/b/package.json',
    'node_modules/c/package.json',
    'package.json',
  ]);
});

it('names a package that is missing', () => {
  expect(() => archiveContents(write('bare', OWN), runtime)).toThrow(
    'needs the package a, which is not installed',
  );
});

it.each([
  [{}, undefined],
  [{ arch: 'arm64', buildOptions: { node_shared: false, node_shared_zlib_include_dirs: [] } }, undefined],
  [{ platform: 'darwin' }, 'it is for darwin on x64, not for Linux on x64 or arm64'],
  [{ arch: 's390x' }, 'it is for linux on s390x, not for Linux on x64 or arm64'],
  [{ hasGlibc: false }, 'it does not use glibc'],
  [
    { buildOptions: { node_shared: true, node_shared_zlib: true } },
    'it needs libraries of this machine (libnode, zlib)',
  ],
])('judges a Node with %j', (facts, expected) => {
  expect(whyNotPortable({ platform: 'linux', arch: 'x64', hasGlibc: true, buildOptions: {}, ...facts })).toBe(
    expected,
  );
});

it.each([{ id: '../../etc/passwd' }, { version: '1.0.0/..' }, { featureLevel: '47' }, { arch: 'mips' }])(
  'refuses a program with %j',
  (wrong) => {
    const program = { id: '0123456789abcdef', version: '1.0.0-rc.1', featureLevel: 47, arch: 'x64' };
    expect(parseProgram(JSON.stringify(program))).toEqual(program);
    expect(parseProgram(JSON.stringify({ ...program, ...wrong }))).toBeUndefined();
  },
);

// Archives are made with GNU tar.
describe.runIf(process.platform === 'linux')('an archive', () => {
  const make = (root: string, folder = 'out') => writeArchive(root, runtime, at(folder));
  function unpack(path: string): string {
    mkdirSync(at('un packed'));
    execFileSync('tar', ['-xzf', path, '--strip-components=1', '-C', at('un packed')]);
    return at('un packed');
  }

  it('is the same from a checkout, an installed package and an unpacked archive', async () => {
    const first = await make(checkout());
    write('user', {
      ...npmPackage('node_modules/a', '1.0.0', NEEDS_C),
      ...npmPackage('node_modules/b', '1.0.0', PEER),
      ...npmPackage('node_modules/b/node_modules/c', '2.0.0'),
      ...npmPackage('node_modules/c', '1.0.0'),
    });
    const installed = await make(write('user/node_modules/sexton', OWN), 'second');
    const unpacked = unpack(first.path);
    const again = await writeArchive(unpacked, ownRuntime(unpacked), at('third'));
    expect([installed.id, again.id]).toEqual([first.id, first.id]);
    expect(readFileSync(again.path)).toEqual(readFileSync(first.path));
    expect(await readArchive(first.path)).toEqual(first);
  });

  it('is made again only if it is gone, or if a content has changed', async () => {
    const root = checkout();
    const first = await make(root);
    const { ino } = statSync(first.path);
    expect(await make(root)).toEqual(first);
    utimesSync(join(root, 'dist/cli/main.js'), 1, 1);
    expect(await make(root)).toEqual(first);
    expect(statSync(first.path).ino).toBe(ino);

    rmSync(first.path);
    expect(await readArchive((await make(root)).path)).toEqual(first);
    write('checkout', { 'dist/cli/main.js': 'mend' });
    utimesSync(join(root, 'dist/cli/main.js'), 1, 1);
    expect((await make(root)).id).not.toBe(first.id);
    expect(readdirSync(at('out')).filter((name) => name.startsWith('sexton'))).toHaveLength(2);
  });

  it('starts its own Node through a link, with the flags of the units', async () => {
    const root = unpack((await make(checkout())).path);
    symlinkSync(join(root, 'bin/sexton'), at('link'));
    const run = (...args: string[]): string =>
      execFileSync(at('link'), args, {
        encoding: 'utf8',
        env: { PATH: process.env['PATH'], NODE_OPTIONS: '--own' },
      })
        .replaceAll(root, '')
        .trim();
    expect(run('serve')).toBe(
      '/lib|--max-semi-space-size=16 --own|--no-memory-reducer /dist/cli/main.js serve',
    );
    expect(run('parseable', 'run')).toBe(
      '/lib|--max-semi-space-size=16 --own|/dist/cli/main.js parseable run',
    );
    expect(run()).toBe('/lib|--own|/dist/cli/main.js');
    expect(statSync(join(root, 'lib/libatomic.so.1')).mode & 0o777).toBe(0o644);
  });

  it('differs from other files, and from a truncated one', async () => {
    const bytes = readFileSync((await make(checkout())).path);
    writeFileSync(at('host:whole'), bytes);
    await expect(readArchive(at('host:whole'))).resolves.toMatchObject({ arch: 'x64' });
    writeFileSync(at('cut'), bytes.subarray(0, -4));
    writeFileSync(at('empty'), '');
    execFileSync('tar', ['-czf', at('other'), '-C', directory, 'node']);
    for (const name of ['cut', 'empty', 'other', 'node', 'node/LICENSE'])
      await expect(readArchive(at(name))).rejects.toThrow(
        `--program: ${at(name)} is not a complete archive of Sexton`,
      );
    await expect(readArchive(at('absent'))).rejects.toThrow(`--program: ${at('absent')} cannot be read`);
  });
});
