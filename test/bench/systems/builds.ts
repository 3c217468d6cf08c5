/** The versions of Sexton that a benchmark can run. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { assertDefined } from '../../../src/shared/assert.js';
import { buildRelease, isInHistory, REPOSITORY } from '../../released/build.js';
import { RELEASES } from '../../released/releases.js';
import { Skipped } from '../suite/bench.js';

export interface Build {
  readonly name: string;
  readonly program: string;
  readonly libraryUrl: string;
}

export const THIS_BUILD = buildIn(REPOSITORY, 'Sexton');

/** Builds a commit, by default the last release. Throws {@link Skipped} if the repository does not have it. */
export async function earlierBuild(wanted?: string): Promise<Build> {
  const { name, commit } =
    wanted === undefined
      ? assertDefined(RELEASES.at(-1), 'there is a release')
      : { name: wanted.replaceAll('/', '-'), commit: wanted };
  if (!isInHistory({ commit })) throw new Skipped(`'${commit}' is not a commit of this repository`);
  return buildIn(await buildRelease({ commit }), name);
}

/** This checkout, followed by the commit of `--against` if there is one. */
export async function comparedBuilds(against: string | undefined): Promise<Build[]> {
  return against === undefined ? [THIS_BUILD] : [THIS_BUILD, await earlierBuild(against)];
}

function buildIn(checkout: string, name: string): Build {
  return {
    name,
    program: join(checkout, 'dist/cli/main.js'),
    libraryUrl: pathToFileURL(join(checkout, 'dist/client/index.js')).href,
  };
}
