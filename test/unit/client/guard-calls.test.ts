/** Tests holds, the policy, approvals and receipts through gRPC: what is sent, and what the caller gets. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { SextonClient } from '../../../src/client/index.js';
import { Remainder } from '../../../src/generated/sexton/v1/Remainder.js';
import { refuse, ScriptedNode, wireStream } from '../../support/scripted-node.js';

let node: ScriptedNode;
let client: SextonClient;

beforeEach(async () => {
  node = await ScriptedNode.start();
  client = new SextonClient({ endpoints: node.address });
});

afterEach(() => {
  client.close();
  node.stop();
});

const at = (seconds: number) => ({ seconds, nanos: 0 });

it('repeats a hold under one request id, and returns the hold', async () => {
  const hold = { reason: 'audit', heldBy: 'ann', holdTime: at(5) };
  node.on('HoldStream', () =>
    node.requests('HoldStream').length === 1 ? refuse('OUTCOME_UNKNOWN') : { stream: wireStream({ hold }) },
  );
  const stream = await client.guards.hold({ name: 'web', incarnation: 7, reason: 'audit' });
  expect(stream.hold).toEqual({ reason: 'audit', heldBy: 'ann', holdTimeMs: 5_000 });
  const [first, second] = node.requests('HoldStream');
  expect(first).toMatchObject({ incarnation: 7, reason: 'audit', requestId: expect.stringMatching(/./) });
  expect(second).toEqual(first);
});

it('distinguishes a budget of 0 from no budget, in both directions', async () => {
  node.on('SetPolicy', ({ policy }) => ({ policy }));
  const rules = { minGracePeriodMs: 1_500, purgesPerHourMax: 0 };
  expect(await client.guards.setPolicy(rules)).toMatchObject({ ...rules, defaultGracePeriodMs: undefined });
  expect(await client.guards.setPolicy({})).toMatchObject({ purgesPerHourMax: undefined });
});

it.each([-1, 1.5, 2 ** 32, NaN])(
  'refuses a budget of %d, which protobuf would change',
  async (purgesPerHourMax) => {
    await expect(client.guards.setPolicy({ purgesPerHourMax })).rejects.toMatchObject({
      violations: [{ field: 'purges_per_hour_max' }],
    });
  },
);

it('lists receipts across an empty page, and knows every remainder of the API', async () => {
  const mayRemain = Object.values(Remainder).slice(1);
  node.on('ListReceipts', ({ pageToken }) =>
    pageToken === ''
      ? { nextPageToken: 'more' }
      : { receipts: [{ name: 'web', purgeTime: at(9), mayRemain }] },
  );
  const receipts = [];
  for await (const receipt of client.guards.listReceipts({ sinceMs: 2_000 })) receipts.push(receipt);
  const names = mayRemain.map((each) => each.replace('REMAINDER_', ''));
  expect(receipts).toMatchObject([{ name: 'web', purgeTimeMs: 9_000, mayRemain: names }]);
  expect(node.requests('ListReceipts')[1]).toMatchObject({ allTenants: true, since: at(2), until: null });
});

it('asks for deleted streams if a filter names who deleted them', async () => {
  node.on('ListStreams', () => ({ streams: [] }));
  await client.listStreamsPage({ deletedBy: 'bob', deletedSinceMs: 5_000 });
  expect(node.requests('ListStreams')).toMatchObject([{ deletedBy: 'bob', showDeleted: true }]);
});
