/** The program of the version before this one, built from the history of the repository. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { LEVEL_BEFORE_AGREEMENT } from '../../../src/catalog/features.js';

/** Stands in for the version before until there is a release. */
const BEFORE_FIRST_RELEASE = '8ec99b9fb266245ea9097af33d495465ff2f3602';
/** Release candidates and other tags do not count. */
const RELEASE_TAG = /^v\d+\.\d+\.\d+$/m;

const REPOSITORY = fileURLToPath(new URL('../../..', import.meta.url));

/** A tag or a commit. */
export const VERSION_BEFORE =
  process.env['SEXTON_TEST_VERSION_BEFORE'] ?? newestRelease() ?? BEFORE_FIRST_RELEASE;

/** A tag on HEAD does not count: a release is tested against the one before it. Undefined: there is no release, or no repository. */
function newestRelease(): string | undefined {
  const { status, stdout } = spawnSync(
    'git',
    ['tag', '--list', '--no-column', '--merged=HEAD', '--no-contains=HEAD', '--sort=-version:refname'],
    { cwd: REPOSITORY, encoding: 'utf8' },
  );
  return status === 0 ? RELEASE_TAG.exec(stdout)?.[0] : undefined;
}

/** False in a source archive and in a shallow clone. */
export function hasVersionBefore(): boolean {
  const { status } = spawnSync('git', ['cat-file', '-e', `${VERSION_BEFORE}^{commit}`], {
    cwd: REPOSITORY,
    stdio: 'ignore',
  });
  if (status !== 0) {
    process.stderr.write(
      `\nNOT TESTED: upgrades. Commit ${VERSION_BEFORE} is not here: run the test in a clone with its whole history.\n\n`,
    );
  }
  return status === 0;
}

export interface BuiltVersion {
  /** The path of the program. */
  readonly program: string;
  /** The highest feature level that it knows. */
  readonly level: number;
}

/** Builds it below `directory` with the dependencies and the compiler of this version. */
export async function buildVersionBefore(directory: string): Promise<BuiltVersion> {
  const source = join(directory, 'version-before');
  const archive = join(directory, 'version-before.tar');
  await mkdir(source);
  const parts = ['src', 'proto', 'package.json', 'tsconfig.json'];
  execFileSync('git', ['archive', '--output', archive, VERSION_BEFORE, ...parts], { cwd: REPOSITORY });
  execFileSync('tar', ['-xf', archive, '-C', source]);
  await symlink(join(REPOSITORY, 'node_modules'), join(source, 'node_modules'));
  const compiler = join(REPOSITORY, 'node_modules', '.bin', 'tsc');
  execFileSync(compiler, ['-p', 'tsconfig.json'], { cwd: source, stdio: 'inherit' });
  const program = join(source, 'dist', 'cli', 'main.js');
  const features = join(source, 'dist', 'catalog', 'features.js');
  if (!existsSync(features)) return { program, level: LEVEL_BEFORE_AGREEMENT };
  const { NEWEST_LEVEL } = (await import(pathToFileURL(features).href)) as { NEWEST_LEVEL: number };
  return { program, level: NEWEST_LEVEL };
}
