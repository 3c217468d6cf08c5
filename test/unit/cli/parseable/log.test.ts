import { expect, it } from 'vitest';
import type { ClientFlags } from '../../../../src/cli/client-command.js';
import type { CliIo } from '../../../../src/cli/io.js';
import { logger } from '../../../../src/cli/parseable/common.js';

it('logs the text of an error', () => {
  let line = '';
  const io = { isTerminal: false, stderr: (text: string) => void (line += text) };
  logger(io as CliIo, {} as ClientFlags)('error', { err: new RangeError('too deep') }, 'failed');
  expect(JSON.parse(line)).toMatchObject({ message: 'failed', err: 'too deep' });
});
