import { describe, expect, it } from 'vitest';
import {
  added,
  Layout,
  object,
  since,
  textOrNone,
  varint,
  varintOrNone,
} from '../../../../src/service/catalog/layout.js';
import { NewerVersionError } from '../../../../src/shared/binary.js';

interface Before {
  readonly id: number;
  readonly count: number;
}
interface After extends Before {
  readonly note?: string | undefined;
  readonly limit?: number | undefined;
}

const FIELDS = { id: varint, count: since(2, varint, 9) };
const BEFORE = new Layout<Before>('sample', 2, FIELDS);
const AFTER = new Layout<After>('sample', 2, {
  ...FIELDS,
  note: added(3, textOrNone),
  limit: added(4, varintOrNone),
});

describe('a layout that has gained fields', () => {
  it.each<[After, number[]]>([
    [{ id: 7, count: 1 }, [2, 7, 1]],
    [{ id: 7, count: 1, note: 'a' }, [3, 7, 1, 1, 0x61]],
    [{ id: 7, count: 1, limit: 5 }, [4, 7, 1, 0, 5]],
  ])('writes %j with the lowest version that holds it', (value, bytes) => {
    expect([...AFTER.encode(value)]).toEqual(bytes);
    expect(AFTER.decode(Uint8Array.from(bytes))).toStrictEqual(value);
  });

  it('reads a version that is no longer written', () => {
    expect(AFTER.decode(Uint8Array.of(1, 7))).toStrictEqual({ id: 7, count: 9 });
  });

  it('can be read by an older program until a new field is used', () => {
    expect(BEFORE.decode(AFTER.encode({ id: 7, count: 1, note: undefined }))).toStrictEqual({
      id: 7,
      count: 1,
    });
    expect(() => BEFORE.decode(AFTER.encode({ id: 7, count: 1, limit: 5 }))).toThrow(NewerVersionError);
  });

  it('refuses an added field in an inner object, which has no version', () => {
    expect(() => object<{ note?: string }>({ note: added(2, textOrNone) })).toThrow('outermost table');
  });
});
