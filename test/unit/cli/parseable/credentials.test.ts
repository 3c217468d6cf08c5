import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { ParseableCredentials } from '../../../../src/cli/parseable/credentials.js';
import { silentLogger } from '../../../../src/shared/logger.js';

const directory = mkdtempSync(join(tmpdir(), 'sexton-credentials-'));
afterAll(() => rmSync(directory, { recursive: true }));

it('takes the credentials of a file that was replaced, and keeps the last valid ones', async () => {
  const path = join(directory, 'parseable.env');
  const logged: string[] = [];
  writeFileSync(path, 'P_USERNAME=admin\nP_PASSWORD=before\n');
  const credentials = new ParseableCredentials(
    path,
    {},
    {
      ...silentLogger,
      info: () => logged.push('info'),
      error: () => logged.push('error'),
    },
  );
  expect(credentials.password).toBe('before');
  writeFileSync(path, 'P_ADDR=x # unused\nP_USERNAME = admin \nP_PASSWORD="after" # since May\n');
  await credentials.refresh();
  expect(credentials.password).toBe('after');
  writeFileSync(path, 'P_USERNAME=admin\n');
  await credentials.refresh();
  await credentials.refresh();
  expect(credentials.password).toBe('after');
  expect(logged).toEqual(['info', 'error']);
  credentials.close();
});

function passwordOf(value: string): string {
  const path = join(directory, 'spelling.env');
  writeFileSync(path, `P_USERNAME=admin\nP_PASSWORD=${value}\n`);
  const credentials = new ParseableCredentials(path, {}, silentLogger);
  credentials.close();
  return credentials.password;
}

it.each([
  ['secret ', 'secret'],
  ['"secret" # since May', 'secret'],
  ['sec#ret', 'sec#ret'],
  ["'a\\b #c '", 'a\\b #c '],
])('reads the password %j as --parseable-env does', (value, password) => {
  expect(passwordOf(value)).toBe(password);
});

it('refuses a password that may end in a comment, and names the line', () => {
  expect(() => passwordOf('secret # since May')).toThrow(/line 2 \(P_PASSWORD\) that may begin a comment/);
});
