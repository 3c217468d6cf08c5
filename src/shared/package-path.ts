/** Finds the files that are installed with the program. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** `path` is relative to `package.json`. That is two folders up from here: in `src/`, in `dist/`, and in the bundled program. */
export function packagePath(path: string): string {
  return fileURLToPath(new URL(`../../${path}`, import.meta.url));
}

/** The version of this program, from the `package.json` that is installed with it. */
export function packageVersion(): string {
  const text = readFileSync(packagePath('package.json'), 'utf8');
  const { version } = JSON.parse(text) as { readonly version: string };
  return version;
}
