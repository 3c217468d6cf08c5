/** A signature with SHA-1 is named wherever TLS checks it. */
import { X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { chainOf, problemsOf } from '../../../src/rpc/certificate-checks.js';
import { issue, type Issued } from '../../support/tls/issue.js';

const parsed = ({ cert }: Issued) => new X509Certificate(cert);

it.each([
  ['own', ['the certificate is signed with SHA-1']],
  ['middle', ["the certificate authority 'CN=middle' is signed with SHA-1"]],
  ['root', []],
])('judges SHA-1 in the %s certificate', (weak, expected) => {
  const digestOf = (name: string) => (name === weak ? 'sha1' : 'sha256');
  const root = issue('root', { digest: digestOf('root') });
  const middle = issue('middle', { by: root, digest: digestOf('middle') });
  const own = issue('own', { by: middle, hosts: ['one.example'], digest: digestOf('own') });
  const problems = problemsOf(chainOf(parsed(own), [parsed(middle)], [parsed(root)]), {}, 1_000);
  expect(problems.map(({ text }) => text.split(',')[0])).toEqual(expected);
});
