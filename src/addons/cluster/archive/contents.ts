/** Decides what an archive contains. The result is the same for a checkout, an installed package and an unpacked archive. */
import { type Files, matchingFiles } from './files.js';
import { LAUNCHERS } from './launchers.js';
import { findPackages, type Package, packageFiles } from './packages.js';
import type { Runtime } from './runtime.js';

/** Each pattern names a kind of file, because a checkout may also contain its user's keys and settings. */
const OWN_FILES = [
  'package.json',
  'LICENSE',
  '{README,CHANGELOG}.md',
  'dist/**/*.js',
  'src/addons/page/browser/*.{js,css,html,svg}',
  'proto/**/*.proto',
  'deploy/{certificates.sh,sexton.env.example}',
  'deploy/systemd/*.service',
  'docs/**/*.md',
];

export function archiveContents(root: string, runtime: Runtime): Files {
  const own = matchingFiles(root, OWN_FILES);
  if (!own.has('dist/cli/main.js')) throw new Error(`${root} is not built; run \`npm run build\` there`);
  const packages = findPackages(root);
  return new Map<string, string | Buffer>([
    ...own,
    ...LAUNCHERS,
    ...runtime.files,
    ...packageFiles(packages, runtime.arch),
    ['licenses/packages.txt', Buffer.from(packageList(packages))],
  ]);
}

function packageList(packages: readonly Package[]): string {
  const lines = packages.map(
    ({ target, manifest: { version, license } }) =>
      `${target} ${version}: ${typeof license === 'string' ? license : 'see its folder'}\n`,
  );
  return `The texts of the licences are in the folders of the packages, as far as their authors supply them.\ndist/program/ contains copies of some of these packages.\n\n${lines.toSorted().join('')}`;
}
