/** Users' text stays text in the log of the process. */
import { expect, it } from 'vitest';
import {
  createProcessLogger,
  type LogFormat,
} from '../../../../src/service/server/process/process-logger.js';

const TEXT = 'ü\u202e\u009b\u001b[2J\r\nforged \\n';

function logged(format: LogFormat): string {
  let output = '';
  const write = (text: string): void => void (output += text);
  createProcessLogger({ level: 'info', format, fields: {}, write }).info({ stream: TEXT, [TEXT]: 1 }, TEXT);
  return output;
}

it.each(['json', 'pretty'] as const)('has no character that acts on a terminal, as %s', (format) => {
  expect(logged(format)).toMatch(/^[ -~ü\n]+$/);
  expect(logged(format)).toContain('ü\\u202e\\u009b\\u001b[2J\\r');
  expect(logged(format)).not.toMatch(/^forged/m);
});

it('keeps the value in JSON', () => {
  expect(JSON.parse(logged('json'))).toMatchObject({ stream: TEXT, msg: TEXT });
});
