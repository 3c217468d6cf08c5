/** The remembered keys of a pass: all of some thousands, an even sample of millions, and of bounded size. */
import { describe, expect, it } from 'vitest';
import { ConfirmedKeys } from '../../../../../src/service/purge/pass/confirmed-keys.js';
import { hashOf, KeySample } from '../../../../../src/service/purge/pass/key-sample.js';

function sampleOf(from: number, to: number): KeySample {
  const sample = new KeySample();
  for (let at = from; at < to; at++) sample.add(hashOf(`app/date=2026-01-01/${at}.parquet\n\n${at}`));
  return sample;
}

describe('a sample of keys', () => {
  it('detects a single different key among some thousands', () => {
    const before = sampleOf(0, 4_000);
    expect(sampleOf(0, 4_000).hasMoreThan(before)).toBe(false);
    expect(sampleOf(100, 4_000).hasMoreThan(before)).toBe(false);
    expect(sampleOf(1, 4_001).hasMoreThan(before)).toBe(true);
    expect(new KeySample().hasMoreThan(before)).toBe(false);
    expect(before.hasMoreThan(new KeySample())).toBe(true);
  });

  it('has a bounded size, and detects different keys among very many if they are not few', () => {
    const before = sampleOf(0, 200_000);
    expect(before.size).toBeLessThanOrEqual(4_096);
    expect(before.size).toBeGreaterThan(1_000);
    expect(sampleOf(0, 200_000).hasMoreThan(before)).toBe(false);
    expect(sampleOf(150_000, 200_000).hasMoreThan(before)).toBe(false);
    expect(sampleOf(0, 202_000).hasMoreThan(before)).toBe(true);
    expect(sampleOf(200_000, 202_000).hasMoreThan(before)).toBe(true);
  });

  it('never claims to contain a key that was not added', () => {
    const sample = sampleOf(0, 50_000);
    for (let at = 50_000; at < 60_000; at++)
      expect(sample.has(hashOf(`app/date=2026-01-01/${at}.parquet\n\n${at}`))).toBe(false);
  });
});

describe('the keys confirmed in the last attempts', () => {
  it('are kept for the newest 1,024 streams, if they are few', () => {
    const kept = new ConfirmedKeys();
    for (let incarnation = 1; incarnation <= 1_100; incarnation++)
      kept.keep(incarnation, new Map([['data', sampleOf(0, 2)]]));
    expect(kept.of(76).size).toBe(0);
    expect(kept.of(77).get('data')?.size).toBe(2);
    kept.keep(77, new Map([['data', sampleOf(0, 300)]]));
    expect(kept.of(77).size).toBe(0);
    kept.keep(1_100, new Map([['data', new KeySample()]]));
    expect(kept.of(1_100).size).toBe(0);
  });
});
