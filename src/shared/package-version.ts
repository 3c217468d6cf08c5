/** The version of this program, from the `package.json` that is installed with it. */
import { readFileSync } from 'node:fs';
import { packagePath } from './package-path.js';

export function packageVersion(): string {
  const text = readFileSync(packagePath('package.json'), 'utf8');
  const { version } = JSON.parse(text) as { readonly version: string };
  return version;
}
