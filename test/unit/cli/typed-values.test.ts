/** What a command prints as a value is accepted when a person types it back. */
import { expect, it } from 'vitest';
import { wholeNumber } from '../../../src/cli/flags/parsers.js';
import { count } from '../../../src/cli/terminal/format.js';
import { fromPrintable, printable, printableJson } from '../../../src/shared/text.js';

it.each(['case\u200b7', 'soft\u00adhyphen', '\u202e\u2028', 'tag\u{e0041}'])(
  'the invisible characters of %j',
  (value) => {
    expect(printable(value)).not.toBe(value);
    expect(fromPrintable(printable(value))).toBe(value);
    expect(fromPrintable(printableJson(value))).toBe(value);
  },
);

it.each([String.raw`C:\x86\xadmin\users`, String.raw`\u0041\u000a\u200d\ud83d\ude00`])(
  '%s stays as it is',
  (text) => {
    expect(fromPrintable(text)).toBe(text);
  },
);

it('a number with separators, but no list and no decimal comma', () => {
  const parse = wholeNumber(0, 1e9);
  expect(parse(count(1_234_567))).toBe(1_234_567);
  for (const text of ['1,2', '0,500', '1,0000', ',100']) expect(() => parse(text)).toThrow('whole number');
});
