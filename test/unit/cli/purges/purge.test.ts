/** Runs `sexton purge` against fake nodes, and checks its requests, its output and its exit status. */
import { afterEach, describe, expect, it } from 'vitest';
import { purgeSummaryText } from '../../../../src/cli/purges/render.js';
import type { PurgeSummary__Output } from '../../../../src/generated/sexton/v1/PurgeSummary.js';
import { toPurgeSummary } from '../../../../src/generated/to-plain.js';
import { orEmpty } from '../../../../src/rpc/plain-values.js';
import { ScriptedNode, refuse, wireStream } from '../../../support/scripted-node.js';
import { ask, cluster, seconds, stopNodes, T0 } from '../scripted-cluster.js';

afterEach(stopNodes);

const NO_PURGES = toPurgeSummary(orEmpty<PurgeSummary__Output>(undefined));

const wait = (kind: string, more: object = {}): object => ({ kind: `PURGE_WAIT_KIND_${kind}`, ...more });

describe('purge', () => {
  const purging = (objectsDeleted: number): object => ({
    purges: [
      {
        stream: wireStream({
          name: 'web',
          state: 'STREAM_STATE_PURGING',
          purge: {
            phase: 'PURGE_PHASE_BLOCKED',
            objectsDeleted,
            bytesDeleted: 2_048,
            attempts: 3,
            blockedReason: 'BLOCKED_REASON_ACCESS_DENIED',
            waitsFor: [wait('BLOCK', { message: 'ACCESS_DENIED: AccessDenied' })],
          },
        }),
        objectsPerSecond: 12.4,
      },
    ],
    summary: { running: 1, blocked: 1 },
    storeLoad: {
      requestsInFlight: 5,
      concurrencyLimit: 8,
      concurrencyMax: 16,
      requestsPerSecond: 12.5,
    },
  });

  it("finish-recovery gives the leader's answer for each delete that it releases", async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const waits: Record<string, object[]> = {
      due: [],
      // The caller's clock is far beyond this time.
      later: [wait('GRACE_PERIOD', { endTime: seconds(1) })],
      paused: [wait('CLUSTER_PAUSE', { message: 'all purges are paused', needsDecision: true })],
    };
    const deleted = (name: string, purge: object = {}) =>
      wireStream({ name, state: 'STREAM_STATE_DELETED', purge });
    node.on('GetLeaderStatus', () => ({}));
    node.on('FinishRecovery', () => ({
      outdated: true,
      inherited: Object.keys(waits).map((name) => deleted(name)),
      inheritedCount: 3,
    }));
    node.on('ListPurges', ({ name }: { name: string }) => ({
      purges: [
        { stream: deleted(name, { waitsFor: [wait('RECOVERY', { needsDecision: true }), ...waits[name]!] }) },
      ],
    }));
    expect((await ask([node], ['purge', 'finish-recovery'])).stdout).toMatch(
      /^due .*: DUE AT ONCE\nlater .*: due at .*\npaused .*: kept until a person decides; all purges are paused$/m,
    );
  });

  it('list shows the progress of each purge and what delays it', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('ListPurges', () => purging(1_000));
    const { stdout } = await ask([node], ['purge', 'list', '--phase=blocked']);
    expect(node.requests('ListPurges')[0]).toMatchObject({
      allTenants: true,
      phases: ['PURGE_PHASE_BLOCKED'],
    });
    expect(`\n${stdout}`).toMatchInlineSnapshot(`
      "
      STREAM  INCARNATION  PHASE    OBJECTS    BYTES  RATE  LEFT  TRIES  NEXT TRY  REASON
      web               7  BLOCKED    1,000  2.0 KiB  12/s     -      3  -         ACCESS_DENIED: AccessDenied
      "
    `);
  });

  it('list --watch prints a document only after a change, and redraws the table on a terminal', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    for (const isTerminal of [false, true]) {
      const interrupt = new AbortController();
      let polls = 0;
      node.on('ListPurges', () => {
        polls += 1;
        if (polls === 5) setImmediate(() => interrupt.abort());
        return purging(polls < 3 ? 1_000 : 2_000);
      });
      const { status, stdout } = await ask([node], ['purge', 'list', '--watch', '--interval=100ms'], {
        isTerminal,
        env: { NO_COLOR: '1' },
        interrupt: interrupt.signal,
      });
      expect(status).toBe(5);
      if (isTerminal) {
        expect(stdout.split('\u001b[H').length).toBeGreaterThan(4);
        expect(stdout).toContain('purges: 1 running, 0 waiting, 0 retrying, 1 blocked');
        expect(stdout).toContain('store requests: 5 in flight (current limit 8, maximum 16), 12.5/s');
      } else {
        const lines = stdout.trimEnd().split('\n');
        expect(lines.map((line) => JSON.parse(line) as unknown)).toMatchObject([
          { stream: { name: 'web', purge: { objectsDeleted: 1_000, blockedReason: 'ACCESS_DENIED' } } },
          { stream: { name: 'web', purge: { objectsDeleted: 2_000 } } },
        ]);
      }
    }
  });

  it('list shows how many objects are left, and how exact the number is', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const active = (name: string, estimate: object | undefined): object => ({
      stream: wireStream({
        name,
        state: 'STREAM_STATE_PURGING',
        purge: {
          phase: estimate === undefined ? 'PURGE_PHASE_HELD' : 'PURGE_PHASE_RUNNING',
          waitsFor: [wait('REMOVAL')],
        },
      }),
      objectsPerSecond: 100,
      ...(estimate === undefined ? {} : { estimate }),
    });
    const timeLeft = { seconds: 65, nanos: 200_000_000 };
    node.on('ListPurges', () => ({
      purges: [
        active('a', { basis: 'ESTIMATE_BASIS_AT_LEAST', objectsLeft: 1_500, timeLeft }),
        active('b', { basis: 'ESTIMATE_BASIS_FOLDERS', objectsLeft: 6_520, timeLeft }),
        active('c', { basis: 'ESTIMATE_BASIS_LISTED', objectsLeft: 0 }),
        active('d', undefined),
      ],
    }));
    const { stdout } = await ask([node], ['purge', 'list']);
    expect(`\n${stdout}`).toMatchInlineSnapshot(`
      "
      STREAM  INCARNATION  PHASE    OBJECTS  BYTES   RATE             LEFT  TRIES  NEXT TRY  REASON
      a                 7  RUNNING        -      -  100/s           >1,500      0  -
      b                 7  RUNNING        -      -  100/s  ~6,520 in 1m 6s      0  -
      c                 7  RUNNING        -      -  100/s                0      0  -
      d                 7  STOPPED        -      -  100/s                -      0  -
      "
    `);
  });

  it('pause and resume apply to one stream, or to the cluster with --all', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node
      .on('PausePurges', () => ({ summary: { clusterPaused: true, pauseReason: 'PAUSE_REASON_OPERATOR' } }))
      .on('ListStreams', () => ({ streams: [] }))
      .on('ResumePurges', () => ({ stream: wireStream(), summary: {} }));
    const all = await ask([node], ['purge', 'pause', '--all']);
    expect(all.stdout).toBe(
      "all purges of the cluster are paused; 'sexton purge resume --all' resumes them\n",
    );
    expect(node.requests('PausePurges')[0]).toMatchObject({ target: null });
    await ask([node], ['purge', 'resume', 'acme/web', '--incarnation=7']);
    expect(node.requests('ResumePurges')[0]).toMatchObject({
      target: { tenant: 'acme', name: 'web', incarnation: 7 },
    });
    expect((await ask([node], ['purge', 'pause', 'web', '--all'])).status).toBe(3);
  });

  it.each([
    ['no', [], () => Promise.resolve(''), 5, 0],
    ['yes', [], () => Promise.resolve('y'), 0, 1],
    ['--yes', ['--yes'], () => Promise.resolve(''), 0, 1],
    ['no terminal', [], undefined, 0, 1],
  ])('resume --all shows what is due at once, and obeys %s', async (_, flags, answer, status, resumes) => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const decision = { needsDecision: true };
    // By this computer's clock, every deadline has passed.
    const deleted = (name: string, more: object): object => ({
      stream: wireStream({
        name,
        state: 'STREAM_STATE_DELETED',
        purgeAfter: { seconds: 1 },
        purge: { phase: 'PURGE_PHASE_PAUSED', waitsFor: [wait('CLUSTER_PAUSE', decision), more] },
      } as object),
    });
    const purges = [
      deleted('due', wait('BLOCK')),
      deleted('guarded', wait('HOLD', decision)),
      deleted('later', wait('GRACE_PERIOD')),
    ];
    node
      .on('ListPurges', () => ({
        purges,
        summary: { clusterPaused: true, pauseReason: 'PAUSE_REASON_OPERATOR' },
      }))
      .on('ResumePurges', () => ({ summary: {} }));
    const ended = await ask([node], ['purge', 'resume', '--all', ...flags], { ask: answer });
    expect(ended.stderr).toMatch(/^1 purge is due at once.*\nSTREAM .*\ndue .*\n(?!guarded|later)/);
    expect([ended.status, node.requests('ResumePurges').length]).toEqual([status, resumes]);
  });

  it('takes no purge for harmless if the leader does not say what it waits for', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const stream = wireStream({ state: 'STREAM_STATE_DELETED', purge: { phase: 'PURGE_PHASE_PAUSED' } });
    const summary = { clusterPaused: true, pauseReason: 'PAUSE_REASON_OPERATOR' };
    node.on('ListPurges', () => ({ purges: [{ stream }], summary }));
    expect((await ask([node], ['purge', 'list'])).stdout).toContain('the leader does not say');
    const { stderr } = await ask([node], ['purge', 'resume', '--all'], { ask: () => Promise.resolve('') });
    expect(stderr).toMatch(/^1 purge may be due at once[^]*purges stay paused/);
  });

  it('retry sends the request for one stream', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('RetryPurge', () => ({ stream: wireStream() }));
    expect((await ask([node], ['purge', 'retry', 'web'])).status).toBe(0);
    expect(node.requests('RetryPurge')[0]).toMatchObject({
      tenant: '',
      name: 'web',
      discardNewWrites: false,
    });
  });

  it('retry --discard-new-writes sends the flag, shows that it applies, and prints a refusal', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const purge = {
      phase: 'PURGE_PHASE_DRAINING',
      drainTime: seconds(T0),
      drainWait: 'DRAIN_WAIT_SESSIONS',
      discardNewWrites: true,
    };
    node.on('RetryPurge', () => ({ stream: wireStream({ state: 'STREAM_STATE_PURGING', purge } as object) }));
    const args = ['purge', 'retry', 'acme/web', '--discard-new-writes'];
    const { status, stdout } = await ask([node], args);
    expect(status).toBe(0);
    expect(node.requests('RetryPurge')[0]).toMatchObject({ name: 'web', discardNewWrites: true });
    expect(stdout).toMatch(/^drain started +2026-01-01T00:00:00Z$/m);
    expect(stdout).toMatch(/^waits for +nodes that still hold the stream; see 'sexton purge list'$/m);
    expect(stdout).toMatch(/^new writes +are also removed$/m);
    node.on('RetryPurge', () => refuse('PURGE_PENDING'));
    const refused = await ask([node], args);
    expect(refused.status).toBe(4);
    expect(refused.stderr).toContain('[PURGE_PENDING]');
  });

  it('the summary counts draining purges, those that wait for clients, and streams that were created again', async () => {
    expect(
      purgeSummaryText({ ...NO_PURGES, draining: 1_200, clientsStillSending: 3, rebornStreams: 2 }),
    ).toBe(
      '0 running, 0 waiting, 0 retrying, 0 blocked, 1,200 waiting past the point of no return (3 waiting for clients to stop sending), 2 purged streams with new objects',
    );
    expect(purgeSummaryText(NO_PURGES)).toBe('0 running, 0 waiting, 0 retrying, 0 blocked');
  });

  it('the summary calls it no pause while the leader checks its catalog', () => {
    const checking = { ...NO_PURGES, clusterPaused: true, stopMessage: 'still comparing' };
    expect(purgeSummaryText(checking)).toMatch(/; NOTHING IS PURGED: still comparing$/);
    expect(purgeSummaryText({ ...checking, pauseReason: 'OPERATOR', stopReason: 'LEADER_STARTING' })).toMatch(
      /; ALL PAUSED; NOTHING IS PURGED: still comparing$/,
    );
  });

  it('the summary after a restore also names a pause that the backup contained', () => {
    const restored = { ...NO_PURGES, clusterPaused: true, pauseReason: 'RESTORED' } as const;
    const clusterPause = { reason: 'case-9', pausedBy: 'bob', pauseTimeMs: 0 };
    expect(purgeSummaryText(restored)).toMatch(/ALL PAUSED because the catalog is outdated$/);
    expect(purgeSummaryText({ ...restored, clusterPause })).toMatch(
      /is outdated, and also since 1970-01-01T00:00:00Z by bob: case-9$/,
    );
  });
});
