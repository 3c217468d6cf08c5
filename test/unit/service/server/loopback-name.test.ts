/** The warning about a listener whose name means a loopback address. */
import { expect, it } from 'vitest';
import { warnIfNameIsLoopback } from '../../../../src/service/server/process/loopback-name.js';
import { silentLogger } from '../../../../src/shared/logger.js';

it.each([
  [
    'sexton-1:7401',
    ['127.0.1.1'],
    [expect.stringMatching(/127\.0\.1\.1 here\. Use --listen 0\.0\.0\.0:7401/)],
  ],
  ['sexton-1:7401', ['127.0.1.1', '10.0.0.1'], []],
  ['localhost:7401', ['127.0.0.1'], []],
  ['127.0.0.1:7401', ['127.0.0.1'], []],
])('--listen %s at %j', async (listen, addresses, expected) => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_fields: object, message: string) => warnings.push(message) };
  const addressesOf = () => Promise.resolve(addresses.map((address) => ({ address, family: 4 })));
  await warnIfNameIsLoopback('--listen', listen, logger, { addressesOf });
  expect(warnings).toEqual(expected);
});
