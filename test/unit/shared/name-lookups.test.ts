/** Lookups with a resolver that answers only when the test lets it. */
import type { LookupAddress } from 'node:dns';
import { expect, it, vi } from 'vitest';
import { silentLogger, type LogFields } from '../../../src/shared/logger.js';
import { NameLookups } from '../../../src/shared/name-lookups.js';
import { settle, VirtualClock } from '../../support/clocks.js';

function world() {
  const clock = new VirtualClock();
  const running: { resolve(found: LookupAddress[]): void; reject(error: Error): void }[] = [];
  const names = new NameLookups(
    () => new Promise((resolve, reject) => running.push({ resolve, reject })),
    clock,
  );
  const logged: LogFields[] = [];
  const log = (fields: LogFields): void => void logged.push(fields);
  names.logger = { ...silentLogger, warn: log, info: log };
  /** Resolves with the address, or with the code of the error. */
  const ask = () =>
    names.addressesOf('node').then(
      ([first]) => first?.address,
      (error: unknown) => (error as Error).message,
    );
  /** Ends the oldest lookup with an address, or with the code of an error. */
  const answer = (result: string) => {
    if (result.startsWith('E')) running.shift()?.reject(Object.assign(new Error(result), { code: result }));
    else running.shift()?.resolve([{ address: result, family: 4 }]);
    return settle();
  };
  const lookUp = async (result: string) => (await Promise.all([ask(), answer(result)]))[0];
  return { clock, running, names, logged, ask, answer, lookUp };
}

it('shares a slow first lookup, and blames it meanwhile', async () => {
  const { clock, running, names, ask, answer } = world();
  const first = ask();
  await clock.advance(60_000);
  const second = ask();
  expect(running).toHaveLength(1);
  expect(names.delayOf('node')).toBe('the lookup of the name node has no answer yet');
  expect(names.delayOf('other')).toBeUndefined();
  await answer('192.0.2.1');
  expect([await first, await second]).toEqual(['192.0.2.1', '192.0.2.1']);
  expect(names.delayOf('node')).toBeUndefined();
});

it('never uses an old address while the resolver is prompt', async () => {
  const { lookUp, logged, clock } = world();
  await lookUp('192.0.2.1');
  expect(await lookUp('192.0.2.2')).toBe('192.0.2.2');
  expect(logged).toEqual([]);
  expect(clock.pendingTimers).toBe(0);
});

it('uses the known address during a slow lookup, and its result during the next one', async () => {
  const { clock, running, names, logged, ask, answer, lookUp } = world();
  await lookUp('192.0.2.1');
  for (const expected of ['192.0.2.1', '192.0.2.2']) {
    const first = ask();
    await clock.advance(250);
    expect([await first, await ask()]).toEqual([expected, expected]);
    expect(running).toHaveLength(1);
    expect(names.delayOf('node')).toBeUndefined();
    await clock.advance(4_750);
    await answer('192.0.2.2');
  }
  await lookUp('192.0.2.2');
  expect(logged).toMatchObject([
    { event: 'lookup.failing', problem: 'it took 5000 ms' },
    { event: 'lookup.ready' },
  ]);
});

it('keeps an address when the resolver fails, but not when the name is gone', async () => {
  const { lookUp } = world();
  await lookUp('192.0.2.1');
  expect(await lookUp('EAI_AGAIN')).toBe('192.0.2.1');
  expect(await lookUp('ENOTFOUND')).toBe('ENOTFOUND');
  expect(await lookUp('EAI_AGAIN')).toBe('EAI_AGAIN');
});

it('keeps an address after a slow "does not exist", unless ten of them come without an address between', async () => {
  const { clock, ask, answer, lookUp } = world();
  const denySlowly = async (times: number) => {
    for (let n = 0; n < times; n++) {
      const asked = ask();
      await clock.advance(1_000);
      await Promise.all([asked, answer('ENOTFOUND')]);
    }
  };
  for (const address of ['192.0.2.1', '192.0.2.2']) {
    await lookUp(address);
    await denySlowly(9);
    expect(await lookUp('EAI_AGAIN')).toBe(address);
  }
  await denySlowly(1);
  expect(await lookUp('EAI_AGAIN')).toBe('EAI_AGAIN');
});

it('forgets the name that was unused for longest', async () => {
  const { names, running, lookUp } = world();
  await lookUp('192.0.2.1');
  for (let n = 0; n < 4_096; n++) void names.addressesOf(`node-${n}`);
  running.length = 0;
  expect(await lookUp('EAI_AGAIN')).toBe('EAI_AGAIN');
});

it.each(['192.0.2.1', 'EAI_AGAIN', undefined])('prepares until the last host gives %s', async (result) => {
  const { names, clock, answer } = world();
  const done = vi.fn<() => void>();
  void names.prepare(['a', 'b'], 1_000).then(done);
  await answer('ENOTFOUND');
  expect(done).not.toHaveBeenCalled();
  await (result === undefined ? clock.advance(1_000) : answer(result));
  expect(done).toHaveBeenCalled();
});
