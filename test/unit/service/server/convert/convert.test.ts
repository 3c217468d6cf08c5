/**
 * Small values on the wire: times, durations, etags, page tokens. They convert exactly in both directions, at
 * their limits.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeStreamListKey, listingKey } from '../../../../../src/service/catalog/keys.js';
import type { Duration__Output } from '../../../../../src/generated/google/protobuf/Duration.js';
import { fromEtag, toEtag } from '../../../../../src/service/server/convert/etag.js';
import { decodePageToken, encodePageToken } from '../../../../../src/service/server/convert/page-token.js';
import { durationMs, toDuration, toTimestamp } from '../../../../../src/service/server/convert/time.js';
import { Violations } from '../../../../../src/service/server/convert/violations.js';

const BOUNDS = { minMs: 0, maxMs: Number.MAX_SAFE_INTEGER, text: 'anything' };

function read(
  duration: { seconds?: unknown; nanos?: unknown },
  bounds = BOUNDS,
): number | string | undefined {
  const violations = new Violations();
  const ms = durationMs(
    { seconds: 0, nanos: 0, ...duration } as Duration__Output,
    'field',
    bounds,
    violations,
  );
  if (violations.isEmpty) return ms;
  try {
    violations.throwIfAny();
  } catch (error) {
    return (error as Error).message;
  }
  return undefined;
}

describe('durations', () => {
  it('convert back exactly, to the millisecond and at any allowed size', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 315_576_000_000_000 }), (ms) => {
        expect(read(toDuration(ms))).toBe(ms);
      }),
    );
  });

  it('keep fractions of a millisecond in responses', () => {
    expect(toDuration(0.25)).toEqual({ seconds: 0, nanos: 250_000 });
    expect(toDuration(1999.999_999)).toEqual({ seconds: 1, nanos: 999_999_999 });
    expect(toDuration(1999.999_999_9)).toEqual({ seconds: 2, nanos: 0 });
    expect(toDuration(-3)).toEqual({ seconds: 0, nanos: 0 });
  });

  it('have exact limits', () => {
    const bounds = { minMs: 100, maxMs: 1500, text: '100 ms to 1.5 s' };
    expect(read({ nanos: 100_000_000 }, bounds)).toBe(100);
    expect(read({ seconds: 1, nanos: 500_000_000 }, bounds)).toBe(1500);
    expect(read({ nanos: 99_000_000 }, bounds)).toContain('allowed: 100 ms to 1.5 s');
    expect(read({ seconds: 1, nanos: 501_000_000 }, bounds)).toContain('out of bounds');
  });

  it('that are absent stay absent', () => {
    expect(durationMs(null, 'field', BOUNDS, new Violations())).toBeUndefined();
  });

  it('never throw, whatever the numbers', async () => {
    await fc.assert(
      fc.property(fc.double(), fc.double(), (seconds, nanos) => {
        expect(() => read({ seconds, nanos })).not.toThrow();
      }),
    );
  });
});

describe('timestamps', () => {
  it('are absent for 0, and exact to the millisecond', () => {
    expect(toTimestamp(0)).toBeNull();
    expect(toTimestamp(1)).toEqual({ seconds: 0, nanos: 1_000_000 });
    expect(toTimestamp(1_700_000_000_999)).toEqual({ seconds: 1_700_000_000, nanos: 999_000_000 });
  });
});

describe('etags', () => {
  it('have one spelling per revision', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }), (revision) => {
        const violations = new Violations();
        expect(fromEtag(toEtag(revision), violations)).toBe(revision);
        expect(violations.isEmpty).toBe(true);
      }),
    );
    await fc.assert(
      fc.property(fc.string(), (text) => {
        const violations = new Violations();
        const revision = fromEtag(text, violations);
        expect(toEtag(revision ?? 0) === text).toBe(violations.isEmpty);
      }),
    );
  });
});

describe('page tokens', () => {
  const query = ['ListStreams', null, 'app', ['ACTIVE'], 'local'];
  const decode = (token: string, of: readonly unknown[] = query): { position: unknown; wrong: string } => {
    const violations = new Violations();
    const position = decodePageToken(token, of, decodeStreamListKey, violations);
    try {
      violations.throwIfAny();
      return { position, wrong: '' };
    } catch (error) {
      return { position, wrong: (error as Error).message };
    }
  };

  it('decode to what was encoded', async () => {
    await fc.assert(
      fc.property(
        fc.stringMatching(/^[\p{L}-]*$/u),
        fc.maxSafeNat(),
        fc.maxSafeNat(),
        (name, incarnation, revision) => {
          const after = listingKey('acme', name, incarnation);
          const position = { revision, stage: 0, after };
          expect(decode(encodePageToken(position, query))).toEqual({ position, wrong: '' });
        },
      ),
    );
    const start = { revision: 7, stage: 1, after: undefined };
    expect(decode(encodePageToken(start, query)).position).toEqual(start);
  });

  it('of another query, or with a key of no list, are refused', () => {
    const token = encodePageToken({ revision: 7, stage: 0, after: listingKey('', 'a', 1) }, query);
    expect(decode(token, ['ListPurges', ...query.slice(1)]).wrong).toContain('another query');
    const foreign = encodePageToken({ revision: 7, stage: 0, after: Uint8Array.of(2, 1, 1, 1) }, query);
    expect(decode(foreign).wrong).toContain('not a page token');
  });

  it('that are garbage are refused and never throw', async () => {
    await fc.assert(
      fc.property(fc.oneof(fc.string({ minLength: 1 }), fc.base64String({ minLength: 4 })), (text) => {
        expect(decode(text).wrong).toContain('page_token');
      }),
    );
  });
});
