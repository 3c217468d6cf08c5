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

it.each([
  ['secret ', /^P_PASSWORD .* ends in a space/],
  ['secret # since May', /^P_PASSWORD .* ends in a comment/],
  ['"secret" # since May', /^none$/],
  ['sec#ret', /^none$/],
])('has a doubt about the password %j that matches %s', (value, doubt) => {
  const path = join(directory, 'doubt.env');
  writeFileSync(path, `P_USERNAME=admin\nP_PASSWORD=${value}\n`);
  const credentials = new ParseableCredentials(path, {}, silentLogger);
  credentials.close();
  expect(credentials.doubt ?? 'none').toMatch(doubt);
});
