/** Finds the files that are installed with the program. */
import { fileURLToPath } from 'node:url';

/** `path` is relative to `package.json`. That is two folders up from here: in `src/`, in `dist/`, and in the bundled program. */
export function packagePath(path: string): string {
  return fileURLToPath(new URL(`../../${path}`, import.meta.url));
}
