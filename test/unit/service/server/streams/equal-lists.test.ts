import { expect, it, onTestFinished } from 'vitest';
import { EqualLists, LISTS_PER_PLACE } from '../../../../../src/service/server/streams/equal-lists.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { startGrpc, unary } from '../../../../support/grpc-fixture.js';

it('lets a limited number of equal lists use the place of one that is in progress', async () => {
  const lists = new EqualLists();
  const placesOf = async (keys: readonly string[]) => {
    let places = keys.length;
    await Promise.all(
      keys.map((key) =>
        lists.run(
          key,
          () => places--,
          () => Promise.resolve(),
        ),
      ),
    );
    return places;
  };
  expect(await placesOf(Array.from({ length: 2 * LISTS_PER_PLACE + 1 }, () => 'a'))).toBe(3);
  expect(await placesOf(['a', 'b', 'c'])).toBe(3);
});

it('shares a read only among equal queries that arrived before it began', async () => {
  const node = new FakeNode();
  const grpc = await startGrpc(node);
  onTestFinished(() => grpc.close());
  await unary(grpc.streams, grpc.streams.CreateStream.bind(grpc.streams), { name: 'web' });
  const query = { tenant: undefined, namePrefix: '', states: [], pageSize: 10, after: undefined };
  const others = [{ scope: { namePrefixes: ['app'] } }, { scope: { tenants: [] } }, { select: () => false }];
  const [first, second, third, ...limited] = await Promise.all(
    [{}, {}, {}, ...others].map((more) => node.reads.list({ ...query, ...more })),
  );
  expect(second).not.toBe(first);
  expect(third).toBe(second);
  expect([third, ...limited].map((page) => page?.streams.length)).toEqual([1, 0, 0, 0]);
});
