/** Ranges of keys and their division, `service/purge/pass/key-range.ts`. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareKeys, sortByKey } from '../../../../../src/service/objectstore/key-order.js';
import { KeyRange } from '../../../../../src/service/purge/pass/key-range.js';

const whole = (folder = 'app/'): KeyRange => new KeyRange({ after: '', upTo: undefined, folder, share: 1 });
const day = (date: number): string => `app/date=${String(date).padStart(3, '0')}/`;

describe('a range of keys', () => {
  it('takes keys in order, and ends at its limit', () => {
    const range = whole();
    expect(range.take(['app/a', 'app/a', 'app/b'])).toBe(3);
    range.upTo = 'app/d';
    expect(range.take(['app/c', 'app/d', 'app/e', 'app/f'])).toBe(2);
    expect(range.after).toBe('app/d');
    expect(range.take([])).toBe(0);
  });

  it('uses the order of S3: U+FFFF comes before longer sequences', () => {
    expect(whole().take(['app/\uffff', 'app/\u{10000}'])).toBe(2);
  });

  it('refuses keys from before its beginning', () => {
    const range = new KeyRange({ after: 'app/m', upTo: undefined, folder: 'app/', share: 1 });
    expect(range.take(['app/a'])).toBeUndefined();
  });

  it('is divided evenly, into a limited number', () => {
    const range = whole();
    range.take([`${day(0)}a`]);
    const parts = range.divide(Array.from({ length: 311 }, (_, at) => day(at)));
    expect(parts).toHaveLength(31);
    expect(range.upTo).toBe(day(1));
    expect(parts.slice(0, 2).map(({ after, upTo }) => [after, upTo])).toEqual([
      [day(1), day(11)],
      [day(11), day(21)],
    ]);
    expect(parts.reduce((sum, { share }) => sum + share, range.share)).toBeCloseTo(1);
    expect(range.share).toBe(0);
  });

  it('is divided one level below if its folder cannot divide it, as long as there are levels', () => {
    const range = whole();
    range.take([`${day(1)}hour=00/a`]);
    expect(range.divide([day(1)])).toEqual([]);
    expect(range.folder).toBe(day(1));
    expect(range.divide([`${day(1)}hour=00/`, `${day(1)}hour=01/`])).toHaveLength(1);
    expect(range.upTo).toBe(`${day(1)}hour=01/`);
    expect(range.divide([])).toEqual([]);
    expect(range.folder).toBe(`${day(1)}hour=00/`);
    expect(range.divide([])).toEqual([]);
    expect(range.folder).toBeUndefined();
  });

  it('whatever divides it: each key that is left belongs to exactly one part', async () => {
    const segment = fc.stringMatching(/^[ab%~.é\uffff\u{10000}]{0,2}$/u);
    const text = fc.array(segment, { minLength: 1, maxLength: 4 }).map((parts) => `app/${parts.join('/')}`);
    const folders = fc.array(text.map((name) => `${name}/`));
    await fc.assert(
      fc.property(fc.array(text), folders, folders, fc.nat(10), (names, first, second, listed) => {
        const keys = sortByKey([...new Set(names)], (key) => key);
        const range = whole();
        range.take(keys.slice(0, listed));
        const parts = [range, ...range.divide(first)];
        for (const part of [...parts]) parts.push(...part.divide(second));
        for (const key of keys.slice(listed)) {
          const holders = parts.filter(
            ({ after, upTo }) =>
              compareKeys(key, after) > 0 && (upTo === undefined || compareKeys(key, upTo) <= 0),
          );
          expect(holders).toHaveLength(1);
        }
      }),
    );
  });
});
