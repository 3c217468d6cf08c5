/** The body of a response, whatever length it declares. */
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { readBody } from '../../../../src/service/objectstore/read-body.js';

const chunks = (): Readable => Readable.from(['ab', 'cde', 'f'].map((text) => Buffer.from(text)));

it.each([Number.NaN, -1, 0, 3, 6, 9, 2 ** 50])(
  'is read exactly, up to its limit, if it declares %d bytes',
  async (declared) => {
    expect(String(await readBody(chunks(), 10, declared))).toBe('abcdef');
    expect(await readBody(chunks(), 5, declared)).toBeUndefined();
  },
);
