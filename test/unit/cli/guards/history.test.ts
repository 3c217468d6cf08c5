/** `stream history` and `policy history`. */
import { afterEach, expect, it } from 'vitest';
import { ask, cluster, seconds, stopNodes, T0 } from '../scripted-cluster.js';

afterEach(stopNodes);

const decision = (kind: string, revision: number, fields: object) => ({
  kind: `DECISION_KIND_${kind}`,
  revision,
  decideTime: seconds(T0 + revision),
  ...fields,
});

async function withHistories() {
  const nodes = await cluster(1);
  const old = {
    incarnation: 4,
    beginTime: seconds(T0),
    droppedCount: 2,
    decisions: [decision('DELETE', 5, { decidedBy: 'parseable', note: 'user ann' })],
  };
  const young = {
    incarnation: 6,
    decisions: [decision('RELEASE', 7, { decidedBy: 'root', reason: '=1+1\u202e' })],
  };
  const policy = { minGracePeriod: seconds(3_600), purgesPerHourMax: 0, receiptRetention: seconds(86_400) };
  const decisions = [
    decision('SET_POLICY', 2, { policy }),
    decision('PAUSE', 3, { decidedBy: 'bob', reason: 'move' }),
  ];
  nodes[0]!.on('ListHistory', ({ target, pageToken }) => {
    if (!target) return { histories: [{ decisions }] };
    return pageToken === '' ? { histories: [old], nextPageToken: 'next' } : { histories: [young] };
  });
  return nodes;
}

it('shows all incarnations in one table, and says what is missing', async () => {
  const { status, stdout, stderr } = await ask(await withHistories(), ['stream', 'history', 'acme/web']);
  expect(status).toBe(0);
  expect(stdout.split('\n')).toEqual([
    'TIME                  INCARNATION  DECISION  BY         FOR       REASON',
    '2026-01-01T00:00:05Z            4  deleted   parseable  user ann  -',
    String.raw`2026-01-01T00:00:07Z            6  released  root       -         =1+1\u202e`,
    '',
  ]);
  expect(stderr).toMatch(
    /^note: .* 4 is complete since 2026-01-01T00:00:00Z.*\nnote: .* 4 is full.* 2 decisions.*\n$/,
  );
});

it('prints a line of JSON for each incarnation', async () => {
  const { stdout } = await ask(await withHistories(), ['stream', 'history', 'web', '-o', 'json']);
  expect(
    stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as unknown),
  ).toMatchObject([
    {
      incarnation: 4,
      droppedCount: 2,
      beginTimeMs: T0 * 1_000,
      decisions: [{ kind: 'DELETE', note: 'user ann' }],
    },
    { incarnation: 6, droppedCount: 0, decisions: [{ kind: 'RELEASE', decidedBy: 'root' }] },
  ]);
});

it('prints CSV in which a reason stays text', async () => {
  let csv = '';
  const stdoutBytes = (bytes: Uint8Array) => Promise.resolve(void (csv += Buffer.from(bytes).toString()));
  await ask(await withHistories(), ['stream', 'history', 'acme/web', '-o', 'csv'], { stdoutBytes });
  expect(csv.split('\r\n')).toEqual([
    '\ufefftenant,name,incarnation,revision,decide_time,kind,decided_by,reason,dropped_count,begin_time,note',
    'acme,web,4,5,2026-01-01T00:00:05.000Z,DELETE,parseable,,2,2026-01-01T00:00:00.000Z,user ann',
    String.raw`acme,web,6,7,2026-01-01T00:00:07.000Z,RELEASE,root,'=1+1\u202e,0,,`,
    '',
  ]);
});

it('shows the rules of each policy, and the reason of each pause', async () => {
  const { stdout } = await ask(await withHistories(), ['policy', 'history']);
  expect(stdout.split('\n').slice(1)).toEqual([
    '2026-01-01T00:00:02Z  set the policy     -    grace off, minimum 1h, budget 0, receipts 1d',
    '2026-01-01T00:00:03Z  paused all purges  bob  move',
    '',
  ]);
});
