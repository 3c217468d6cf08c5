import { expect, it } from 'vitest';
import { Cleanup } from './cleanup.js';

it('runs every step once, the last one first, even if one fails', async () => {
  const ended: string[] = [];
  const cleanup = new Cleanup();
  cleanup.add(() => ended.push('directory'));
  cleanup.add(() => {
    throw new Error('the node does not end');
  });
  cleanup.add(() => Promise.resolve(ended.push('client')));
  await expect(cleanup.run()).rejects.toThrow('the node does not end');
  await cleanup.run();
  expect(ended).toEqual(['client', 'directory']);
});

it('a second run waits for the step that the first has begun', async () => {
  const cleanup = new Cleanup();
  let hasEnded = false;
  cleanup.add(async () => {
    await new Promise((resolve) => setImmediate(resolve));
    hasEnded = true;
  });
  await Promise.race([cleanup.run(), cleanup.run()]);
  expect(hasEnded).toBe(true);
});
