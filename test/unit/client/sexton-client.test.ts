/** Tests unary calls through gRPC with nodes that lose leadership, hang, refuse, break and come back. */
import { afterEach, describe, expect, it } from 'vitest';
import { SextonClient, SextonError, type SextonClientOptions } from '../../../src/client/index.js';
import type { ClientTransport, TrySettings } from '../../../src/client/transport/transport.js';
import { ScriptedNode, never, refuse, startNodes, wireStream } from '../../support/scripted-node.js';

const nodes: ScriptedNode[] = [];
const clients: SextonClient[] = [];

async function cluster(count: number): Promise<ScriptedNode[]> {
  const started = await startNodes(count);
  nodes.push(...started);
  for (const node of started) node.on('GetNodeStatus', () => ({ leaderAddress: '' }));
  return started;
}

/** The client starts with the first endpoint, so that a test knows which node receives a call. */
function clientOf(
  endpoints: readonly { readonly address: string }[],
  options: Partial<SextonClientOptions> = {},
): SextonClient {
  const client = new SextonClient({
    endpoints: endpoints.map(({ address }) => address),
    random: { next: () => 0 },
    ...options,
  });
  clients.push(client);
  return client;
}

async function failure(promise: Promise<unknown>): Promise<SextonError> {
  const error = await promise.then(
    () => new Error('the call succeeded'),
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(SextonError);
  return error as SextonError;
}

/** A timeout for calls that must fail. It allows a second try even on a machine that hangs for a second. */
const WHILE_IT_TRIES_MS = 2_500;

const created = (): unknown => ({ stream: wireStream() });

afterEach(() => {
  for (const client of clients.splice(0)) client.close();
  for (const node of nodes.splice(0)) node.stop();
});

describe('answers', () => {
  it('converts a stream to plain values', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const purge = {
      phase: 'PURGE_PHASE_BLOCKED' as const,
      objectsDeleted: 12,
      blockedReason: 'BLOCKED_REASON_ACCESS_DENIED' as const,
      lastError: 'denied',
      nextAttemptTime: { seconds: 1_700_000_100, nanos: 0 },
    };
    node.on('GetStream', () => ({
      stream: wireStream({ state: 'STREAM_STATE_PURGING', purge }),
      revision: 42,
    }));
    const { stream, revision } = await clientOf([node]).getStream({ name: 'app' });
    expect(revision).toBe(42);
    expect(stream).toMatchObject({
      name: 'app',
      incarnation: 7,
      state: 'PURGING',
      labels: { team: 'core' },
      createTimeMs: 1_700_000_000_123,
      deleteTimeMs: undefined,
      purge: {
        phase: 'BLOCKED',
        blockedReason: 'ACCESS_DENIED',
        objectsDeleted: 12,
        nextAttemptTimeMs: 1_700_000_100_000,
        pauseTimeMs: undefined,
      },
    });
  });

  it('sends the given fields, with a request id for writes and without one for `validateOnly`', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('CreateStream', created).on('DeleteStream', () => ({ stream: null }));
    const client = clientOf([node]);
    await client.createStream({ tenant: 't', name: 'app', labels: { a: 'b' } });
    await client.createStream({ name: 'app' }, { validateOnly: true });
    const gone = await client.deleteStream({ name: 'app', gracePeriodMs: 1_500, allowMissing: true });
    expect(gone).toBeUndefined();
    const [first, trial] = node.requests('CreateStream');
    expect(first).toMatchObject({ tenant: 't', labels: { a: 'b' }, validateOnly: false });
    expect(first?.['requestId']).toMatch(/^[0-9a-f-]{36}$/);
    expect(trial).toMatchObject({ requestId: '', validateOnly: true });
    expect(node.requests('DeleteStream')[0]).toMatchObject({
      gracePeriod: { seconds: 1, nanos: 500_000_000 },
      allowMissing: true,
    });
  });

  it('returns a refusal unchanged, after a single try', async () => {
    const [node, other] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    node.on('CreateStream', () => refuse('STREAM_EXISTS', { metadata: { incarnation: '7' } }));
    const error = await failure(clientOf([node, other]).createStream({ name: 'app' }));
    expect(error.reason).toBe('STREAM_EXISTS');
    expect(error.metadata).toEqual({ incarnation: '7' });
    expect(node.requests('CreateStream')).toHaveLength(1);
    expect(other.calls).toEqual([]);
  });

  it('names the fields of an invalid argument', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const violations = [{ field: 'name', description: 'is empty' }];
    node.on('CreateStream', () => refuse('INVALID_ARGUMENT', { violations }));
    const error = await failure(clientOf([node]).createStream({ name: '' }));
    expect(error.violations).toEqual(violations);
  });

  it('follows page tokens to the end, but requests only pages that are read', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const pages = ['', 'p2', 'p3'];
    node.on('ListStreams', ({ pageToken }: { pageToken: string }) => {
      const at = pages.indexOf(pageToken);
      const streams = [wireStream({ name: `a${at}` }), wireStream({ name: `b${at}` })];
      return { streams, nextPageToken: pages[at + 1] ?? '', revision: 9 };
    });
    const client = clientOf([node]);
    const names: string[] = [];
    for await (const { name } of client.listStreams()) names.push(name);
    expect(names).toEqual(['a0', 'b0', 'a1', 'b1', 'a2', 'b2']);
    for await (const { name } of client.listStreams()) if (name === 'b0') break;
    expect(node.requests('ListStreams')).toHaveLength(4);
    expect(node.requests('ListStreams')[0]).toMatchObject({ allTenants: true, pageSize: 1_000 });
  });
});

describe('a listing of many pages', () => {
  const PAGES = 6;
  const page = (pageToken: string) => {
    const at = Number(pageToken);
    return { streams: [wireStream({ name: `s${at}` })], nextPageToken: at + 1 < PAGES ? `${at + 1}` : '' };
  };
  const answer = ({ pageToken }: { pageToken: string }) => page(pageToken);
  const ALL = Array.from({ length: PAGES }, (_, at) => `s${at}`);

  it('is one page ahead of a slow caller, and never more', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('ListStreams', answer);
    const requested = (): number => node.requests('ListStreams').length;
    const pages = clientOf([node]).listStreamPages();
    await pages.next();
    expect(requested()).toBe(1);
    await pages.next();
    await expect.poll(requested).toBe(3);
    // An answer to a later call shows that the node has received nothing else meanwhile.
    await clientOf([node]).listStreamsPage({ pageToken: '5' });
    expect(requested()).toBe(4);
    await pages.next();
    await expect.poll(requested).toBe(5);
    await pages.return();
  });

  it('continues on another node after the last page that arrived', async () => {
    const [a, b] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    a.on('ListStreams', answer);
    b.on('ListStreams', answer);
    const names: string[] = [];
    for await (const { name } of clientOf([a, b]).listStreams()) {
      names.push(name);
      if (name === 's2') a.stop();
    }
    expect(names).toEqual(ALL);
    expect(b.requests('ListStreams').length).toBeGreaterThan(0);
  });

  it('yields everything before the page that was refused', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('ListStreams', ({ pageToken }: { pageToken: string }) =>
      pageToken === '3' ? refuse('PERMISSION_DENIED') : page(pageToken),
    );
    const names: string[] = [];
    const listing = async (): Promise<void> => {
      for await (const { name } of clientOf([node]).listStreams()) names.push(name);
    };
    expect((await failure(listing())).reason).toBe('PERMISSION_DENIED');
    expect(names).toEqual(['s0', 's1', 's2']);
  });

  it('cancels the request that is ahead when the caller stops reading', async () => {
    const signals: AbortSignal[] = [];
    const transport = {
      unary: (_endpoint: string, method: string, request: { pageToken: string }, { signal }: TrySettings) => {
        if (method !== 'ListStreams') return never();
        signals.push(signal);
        const { streams, nextPageToken } = page(request.pageToken);
        return request.pageToken === '2'
          ? never()
          : Promise.resolve({ streams, nextPageToken, revision: 1, clusterTime: null });
      },
      close: () => undefined,
    } as unknown as ClientTransport;
    const client = new SextonClient({ endpoints: ['unused:1'], transport });
    clients.push(client);
    for await (const { name } of client.listStreams()) if (name === 's1') break;
    expect(signals.map(({ aborted }) => aborted)).toEqual([false, false, true]);
  });
});

describe('finding the leader', () => {
  it('follows the hint of a refusal and remembers it', async () => {
    const [a, b, c] = (await cluster(3)) as [ScriptedNode, ScriptedNode, ScriptedNode];
    a.on('CreateStream', () => refuse('NOT_LEADER', { metadata: { leader_address: c.address } }));
    c.on('CreateStream', created);
    const client = clientOf([a, b, c]);
    await client.createStream({ name: 'app' });
    await client.createStream({ name: 'app' });
    expect(a.requests('CreateStream')).toHaveLength(1);
    expect(b.requests('CreateStream')).toHaveLength(0);
    expect(c.requests('CreateStream')).toHaveLength(2);
  });

  it('finds out the leader in the background after another node forwarded a call', async () => {
    const [a, b] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    const asked = new Promise<void>((resolve) => {
      a.on('GetNodeStatus', () => {
        resolve();
        return { leaderAddress: b.address };
      });
    });
    a.on('CreateStream', created);
    b.on('CreateStream', created);
    const client = clientOf([a, b]);
    await client.createStream({ name: 'app' });
    await asked;
    await expect
      .poll(async () => {
        await client.createStream({ name: 'app' });
        return b.requests('CreateStream').length;
      })
      .toBeGreaterThan(0);
    expect(a.requests('GetNodeStatus')).toHaveLength(1);
  });

  it('calls a leader that is not configured only after it has answered in the background', async () => {
    const [balancer, leader] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    const status = { leaderAddress: leader.address };
    let answer: (() => void) | undefined;
    balancer.on('GetNodeStatus', () => status);
    leader.on('GetNodeStatus', () => new Promise((resolve) => (answer = () => resolve(status))));
    for (const node of [balancer, leader]) node.on('CreateStream', created);
    const client = clientOf([balancer], { perTryTimeoutMs: 60_000 });
    const callsOfLeader = async () => {
      await client.createStream({ name: 'app' });
      return leader.requests('CreateStream').length;
    };
    await callsOfLeader();
    await expect.poll(() => answer).toBeDefined();
    expect(await callsOfLeader()).toBe(0);
    answer?.();
    await expect.poll(callsOfLeader).toBeGreaterThan(0);
  });

  it('tries the next node without waiting when the leader is down', async () => {
    const [a, b] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    a.on('CreateStream', created);
    b.on('CreateStream', created);
    const client = clientOf([a, b], { initialBackoffMs: 60_000, maxBackoffMs: 60_000 });
    await client.createStream({ name: 'app' });
    a.stop();
    await client.createStream({ name: 'app' });
    expect(b.requests('CreateStream')).toHaveLength(1);
  });

  it('repeats a call while there is no leader, and succeeds when there is one', async () => {
    const three = (await cluster(3)) as [ScriptedNode, ScriptedNode, ScriptedNode];
    let refusals = 0;
    for (const node of three) {
      node.on('CreateStream', () => {
        refusals += 1;
        return refusals <= 7 ? refuse('NO_LEADER') : created();
      });
    }
    await clientOf(three, { initialBackoffMs: 1 }).createStream({ name: 'app' });
    expect(refusals).toBe(8);
    const ids = three.flatMap((node) => node.requests('CreateStream').map(({ requestId }) => requestId));
    expect(new Set(ids).size).toBe(1);
  });

  it('fails with NO_LEADER if no leader is elected in time', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('CreateStream', () => refuse('NO_LEADER'));
    const error = await failure(
      clientOf([node]).createStream({ name: 'app' }, { timeoutMs: WHILE_IT_TRIES_MS }),
    );
    expect(error.reason).toBe('NO_LEADER');
    expect(node.requests('CreateStream').length).toBeGreaterThan(1);
  });

  it('uses a node again after its restart', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('GetStream', () => ({ stream: wireStream(), revision: 1 }));
    const client = clientOf([node]);
    await client.getStream({ name: 'app' });
    node.stop();
    const pending = client.getStream({ name: 'app' });
    await node.listen();
    expect(await pending).toMatchObject({ revision: 1 });
  });
});

describe('the outcome of a call', () => {
  it('is UNREACHABLE, with the address, if no node listens', async () => {
    // Another test could take the port of a stopped node, but the kernel never assigns this one.
    const node = { address: '127.0.0.1:1' };
    const error = await failure(
      clientOf([node]).createStream({ name: 'app' }, { timeoutMs: WHILE_IT_TRIES_MS }),
    );
    expect(error.reason).toBe('UNREACHABLE');
    expect(error.message).toContain(node.address);
    expect(error.message).toContain('ECONNREFUSED');
  });

  it('comes from another node, with the same request id, if the first node hangs', async () => {
    const [a, b] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    a.on('CreateStream', never);
    b.on('CreateStream', created);
    const client = clientOf([a, b], { perTryTimeoutMs: 500 });
    await client.createStream({ name: 'app' });
    expect(a.requests('CreateStream')).toHaveLength(1);
    expect(b.requests('CreateStream')[0]).toEqual(a.requests('CreateStream')[0]);
  });

  it('is definite after an OUTCOME_UNKNOWN was repeated with the same request id', async () => {
    const [a, b] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    a.on('DeleteStream', () => refuse('OUTCOME_UNKNOWN'));
    b.on('DeleteStream', () => ({ stream: wireStream({ state: 'STREAM_STATE_DELETED' }) }));
    const requestId = '7c9a1c1e-3f65-4d0e-9a53-0d9f6f4be111';
    const stream = await clientOf([a, b]).deleteStream({ name: 'app' }, { requestId });
    expect(stream?.state).toBe('DELETED');
    expect(a.requests('DeleteStream')).toEqual(b.requests('DeleteStream'));
    expect(a.requests('DeleteStream')[0]).toMatchObject({ requestId });
  });

  it('is OUTCOME_UNKNOWN only at the deadline, even if the last refusal was NO_LEADER', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('CreateStream', (_request, nth) => refuse(nth === 1 ? 'OUTCOME_UNKNOWN' : 'NO_LEADER'));
    const error = await failure(
      clientOf([node]).createStream({ name: 'app' }, { timeoutMs: WHILE_IT_TRIES_MS }),
    );
    expect(error.reason).toBe('OUTCOME_UNKNOWN');
    expect(node.requests('CreateStream').length).toBeGreaterThan(1);
  });

  it('is OUTCOME_UNKNOWN for a write with a broken connection, and DEADLINE_EXCEEDED for a read', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('CreateStream', () => {
      node.stop();
      return never();
    });
    const client = clientOf([node]);
    expect(
      (await failure(client.createStream({ name: 'app' }, { timeoutMs: WHILE_IT_TRIES_MS }))).reason,
    ).toBe('OUTCOME_UNKNOWN');
    const [mute] = (await cluster(1)) as [ScriptedNode];
    mute.on('GetStream', never);
    const late = await failure(clientOf([mute]).getStream({ name: 'app' }, { timeoutMs: 100 }));
    expect(late.reason).toBe('DEADLINE_EXCEEDED');
  });

  it('arrives after the wait that a busy node asks for, but not after the deadline of the call', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('CreateStream', (_request, nth) =>
      nth === 1 ? refuse('TOO_MANY_REQUESTS', { retryAfterMs: 30 }) : created(),
    );
    await clientOf([node]).createStream({ name: 'app' });
    node.on('CreateStream', () => refuse('TOO_MANY_REQUESTS', { retryAfterMs: 60_000 }));
    const error = await failure(clientOf([node]).createStream({ name: 'app' }));
    expect(error).toMatchObject({ reason: 'TOO_MANY_REQUESTS', retryAfterMs: 60_000 });
  });

  it('is OUTCOME_UNKNOWN for a transfer without a target, which is never repeated', async () => {
    const [a, b] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    a.on('TransferLeadership', never);
    b.on('TransferLeadership', () => ({ leader: { memberId: 2, address: b.address }, term: 4 }));
    const client = clientOf([a, b], { perTryTimeoutMs: 500 });
    expect((await failure(client.transferLeadership(0, { timeoutMs: 500 }))).reason).toBe('OUTCOME_UNKNOWN');
    expect(b.requests('TransferLeadership')).toHaveLength(0);
    await expect(client.transferLeadership(2)).resolves.toMatchObject({ leader: { memberId: 2 }, term: 4 });
  });

  it('does not occur if a transfer without a target takes longer than one try', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const answer = { leader: { memberId: 2, address: node.address }, term: 4 };
    node.on('TransferLeadership', () => new Promise((resolve) => void setTimeout(resolve, 50, answer)));
    const client = clientOf([node], { perTryTimeoutMs: 1 });
    await expect(client.transferLeadership()).resolves.toMatchObject({ term: 4 });
  });

  it('is the reason of the caller’s signal after an abort', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('GetStream', never);
    const controller = new AbortController();
    const pending = clientOf([node]).getStream({ name: 'app' }, { signal: controller.signal });
    controller.abort(new Error('enough'));
    await expect(pending).rejects.toThrow('enough');
  });

  it('is CANCELLED or OUTCOME_UNKNOWN when the client is closed; later calls are refused', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('GetStream', never).on('CreateStream', never);
    const client = clientOf([node]);
    const read = failure(client.getStream({ name: 'app' }));
    const write = failure(client.createStream({ name: 'app' }));
    await expect.poll(() => node.calls.length).toBe(2);
    client.close();
    expect((await read).reason).toBe('CANCELLED');
    expect((await write).reason).toBe('OUTCOME_UNKNOWN');
    expect((await failure(client.getStream({ name: 'app' }))).reason).toBe('CANCELLED');
  });
});

describe('one node', () => {
  it('receives the calls for its own status and health', async () => {
    const [a, b] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    b.on('GetNodeStatus', () => ({
      memberId: 2,
      role: 'NODE_ROLE_LEADER',
      leaderAddress: b.address,
      term: 3,
    }));
    b.on('ListStreams', () => ({ streams: [] }));
    const client = clientOf([a, b]);
    expect(await client.nodeStatus(b.address)).toMatchObject({ memberId: 2, role: 'LEADER', term: 3 });
    expect(await client.checkHealth(b.address)).toMatchObject({ healthy: true });
    expect(b.requests('ListStreams')[0]).toMatchObject({
      consistency: 'CONSISTENCY_LINEARIZABLE',
      pageSize: 1,
    });
    a.on('ListStreams', () => refuse('NO_LEADER'));
    expect(await client.checkHealth(a.address)).toMatchObject({
      healthy: false,
      error: { reason: 'NO_LEADER' },
    });
    expect(a.requests('ListStreams')).toHaveLength(1);
  });
});
