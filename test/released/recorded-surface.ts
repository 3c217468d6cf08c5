/** The surfaces of all releases in one file. A surface only grows, so each line stands once, after the name of its first release. */
import { appendFileSync, readFileSync } from 'node:fs';
import { type Release, RELEASES } from './releases.js';

const FILE = new URL('recordings/surface.txt', import.meta.url);

function positionOf(name: string): number {
  const position = RELEASES.findIndex((release) => release.name === name);
  if (position === -1) throw new Error(`the recorded surface names "${name}", which is no release`);
  return position;
}

/** The lines of this release and of all earlier ones. */
export function surfaceOf({ name }: Release): string[] {
  const rows = readFileSync(FILE, 'utf8').trimEnd().split('\n');
  return rows.flatMap((row) => {
    const [first = '', ...words] = row.split(' ');
    return positionOf(first) <= positionOf(name) ? words.join(' ') : [];
  });
}

/** Appends the lines that are new in this release. */
export function recordSurface(release: Release, lines: readonly string[]): void {
  const known = new Set(surfaceOf(release));
  const added = [...new Set(lines)].filter((line) => !known.has(line)).sort();
  appendFileSync(FILE, added.map((line) => `${release.name} ${line}\n`).join(''));
}
