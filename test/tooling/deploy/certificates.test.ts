/** The script must not depend on the defaults of the installed openssl. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { packagePath } from '../../../src/shared/package-path.js';

it('names the digest of every signature', () => {
  const signing = readFileSync(packagePath('deploy/certificates.sh'), 'utf8').match(/openssl (req|x509) .*/g);
  expect(signing?.map((line) => line.includes(' -sha256 '))).toEqual([true, true, true]);
});
