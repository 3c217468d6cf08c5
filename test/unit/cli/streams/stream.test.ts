/** Runs `sexton stream` against fake nodes, and checks its requests, its output and its exit status. */
import { afterEach, describe, expect, it } from 'vitest';
import { ScriptedNode, never, refuse, wireStream } from '../../../support/scripted-node.js';
import { ask, cluster, seconds, stopNodes, T0 } from '../scripted-cluster.js';

afterEach(stopNodes);

describe('stream', () => {
  const deleted = wireStream({
    tenant: 'acme',
    name: 'web',
    state: 'STREAM_STATE_DELETED',
    createTime: seconds(T0),
    deleteTime: seconds(T0 + 60),
    tombstoneRevision: 9,
    purgeAfter: seconds(T0 + 86_460),
    purge: { phase: 'PURGE_PHASE_WAITING' },
  });

  it('create sends its flags and prints the stream', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('CreateStream', () => ({ stream: wireStream({ createTime: seconds(T0) }) }));
    const args = ['stream', 'create', 'acme/web', '--prefix=acme/web/', '--label=a=1', '--label', 'b=x=y'];
    const { status, stdout } = await ask([node], args);
    expect(status).toBe(0);
    expect(node.requests('CreateStream')[0]).toMatchObject({
      tenant: 'acme',
      name: 'web',
      prefix: 'acme/web/',
      labels: { a: '1', b: 'x=y' },
    });
    expect(`\n${stdout}`).toMatchInlineSnapshot(`
      "
      stream       app
      incarnation  7
      state        ACTIVE
      prefix       app/7/
      revision     7
      created      2026-01-01T00:00:00Z
      label team   core
      "
    `);
  });

  it('create waits for the prefix of an earlier incarnation, with a new request id for each try', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    let tries = 0;
    node.on('CreateStream', () => {
      if (++tries > 2) return { stream: wireStream({ createTime: seconds(T0) }) };
      return refuse('PURGE_PENDING', { metadata: { reusable_after_ms: String(Date.now()) } });
    });
    const { status, stderr } = await ask([node], ['stream', 'create', 'web', '--prefix=web/', '--wait']);
    expect([status, tries]).toEqual([0, 3]);
    expect(stderr).toContain('waiting until ');
    expect(new Set(node.requests('CreateStream').map((request) => request['requestId'])).size).toBe(3);
  });

  it.each([
    [
      ['web', '--wait=1m', '--request-id=8a6c1f0e-5d0b-4c9e-9c57-2f1f2f0d3b11'],
      '--request-id cannot be used with --wait',
    ],
    [['--wait', 'web'], 'write --wait=5m'],
    [['web', '--wait=25h'], 'It must be between 1s and 1d'],
  ])('create refuses %j', async (args, text) => {
    const { status, stderr } = await ask(await cluster(1), ['stream', 'create', ...args]);
    expect([status, stderr]).toEqual([3, expect.stringContaining(text)]);
  });

  it('delete takes the grace period from flag or variable', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('GetStream', () => ({ stream: { ...deleted, state: 'STREAM_STATE_ACTIVE', etag: 'earlier' } }));
    node.on('DeleteStream', () => ({ stream: deleted }));
    const { stdout } = await ask(
      [node],
      ['stream', 'delete', 'acme/web', '--grace-period=7d', '--incarnation=7', '--yes'],
    );
    await ask([node], ['stream', 'delete', 'acme/web', '--yes'], { env: { SEXTON_GRACE_PERIOD: '5m' } });
    await ask([node], ['stream', 'delete', 'acme/web', '--yes']);
    const [flag, variable, neither] = node.requests('DeleteStream');
    expect(flag).toMatchObject({ gracePeriod: { seconds: 604_800 }, incarnation: 7 });
    expect(variable).toMatchObject({ gracePeriod: { seconds: 300 }, incarnation: 0 });
    expect(neither).toMatchObject({ gracePeriod: null });
    expect(`\n${stdout.replace(node.address, 'NODE')}`).toMatchInlineSnapshot(`
      "
      stream       acme/web
      incarnation  7
      state        DELETED
      prefix       app/7/
      revision     7
      created      2026-01-01T00:00:00Z
      label team   core
      deleted      2026-01-01T00:01:00Z
      to undelete  sexton stream undelete acme/web --incarnation 7 --endpoints NODE
      purge after  2026-01-02T00:01:00Z
      purge        WAITING, no object deleted yet
      "
    `);
  });

  it('delete --allow-missing succeeds and reports that the stream does not exist', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('DeleteStream', () => ({}));
    const { status, stdout } = await ask([node], ['stream', 'delete', 'x', '--yes', '--allow-missing']);
    expect([status, stdout]).toEqual([0, "there is no stream 'x'\n"]);
    expect(
      (await ask([node], ['stream', 'delete', 'x', '--yes', '--allow-missing', '--output=json'])).stdout,
    ).toBe('null\n');
  });

  it('list prints the titles once for all pages; as JSON it prints one object on each line', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('ListStreams', ({ pageToken }: { pageToken: string }) =>
      pageToken === ''
        ? { streams: [wireStream({ createTime: seconds(T0) })], nextPageToken: 'more' }
        : { streams: [deleted] },
    );
    const { stdout } = await ask(
      [node],
      ['stream', 'list', '--all', '--state', 'active,Deleted', '--tenant='],
    );
    expect(node.requests('ListStreams')[0]).toMatchObject({
      tenant: '',
      allTenants: false,
      showDeleted: true,
      // The list does not show the last state, and asks for it only to find other incarnations with data.
      states: ['STREAM_STATE_ACTIVE', 'STREAM_STATE_DELETED', 'STREAM_STATE_PURGING'],
    });
    expect(`\n${stdout}`).toMatchInlineSnapshot(`
      "
      STREAM  INCARNATION  STATE   REVISION  CREATED               PURGE AFTER  PREFIX
      app               7  ACTIVE         7  2026-01-01T00:00:00Z  -            app/7/
      acme/web            7  DELETED         7  2026-01-01T00:00:00Z  2026-01-02T00:01:00Z  app/7/
      "
    `);
    const json = await ask([node], ['stream', 'list', '--all', '-o', 'json']);
    const lines = json.stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { name: string; tombstoneRevision?: number });
    expect(lines.map(({ name, tombstoneRevision }) => [name, tombstoneRevision])).toEqual([
      ['app', undefined],
      ['web', 9],
    ]);
  });

  it('watch prints changes until it is interrupted, and exits with 5', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('ListStreams', () => ({ streams: [wireStream()], revision: 7 }));
    node.onWatch((call) => {
      call.write({ revision: 7, header: { clusterId: 'c' } });
      const events = [{ type: 'STREAM_EVENT_TYPE_DELETED' as const, revision: 8, stream: deleted }];
      call.write({ revision: 8, events: { events } });
    });
    for (const format of ['table', 'json'] as const) {
      const interrupt = new AbortController();
      let seen = '';
      const { status, stderr } = await ask([node], ['stream', 'watch', '--from=list', '-o', format], {
        interrupt: interrupt.signal,
        stdout: (text) => {
          seen += text;
          if (/DELETED[^]*\n$/.test(seen)) interrupt.abort();
        },
      });
      expect([status, stderr]).toEqual([5, '']);
      if (format === 'table')
        expect(`\n${seen}`).toMatchInlineSnapshot(`
        "
               7  EXISTS         app  ACTIVE  app/7/
               8  DELETED        acme/web  DELETED  app/7/  purge after 2026-01-02T00:01:00Z
        "
      `);
      else expect(seen.split('\n')[0]).toMatch(/^\{"kind":"snapshot"/);
    }
    expect(node.requests('WatchStreams')[0]).toMatchObject({ startRevision: 7 });
  });

  it.each([
    ['STREAM_NOT_FOUND', 4],
    ['INTERNAL', 1],
    ['INVALID_ARGUMENT', 3],
  ] as const)(
    'after a refusal with %s, exits with %d and prints the reason on stderr',
    async (reason, expected) => {
      const [node] = (await cluster(1)) as [ScriptedNode];
      const violations = [{ field: 'name', description: 'is odd' }];
      node.on('GetStream', () => refuse(reason, reason === 'INVALID_ARGUMENT' ? { violations } : {}));
      node.on('ListStreams', () => ({}));
      const { status, stdout, stderr } = await ask([node], ['stream', 'get', 'x']);
      expect([status, stdout]).toEqual([expected, '']);
      expect(stderr).toMatch(new RegExp(`^error: \\[${reason}\\] the fake says`));
      if (reason === 'INVALID_ARGUMENT') expect(stderr).toContain('  name: is odd\n');
      const json = await ask([node], ['stream', 'get', 'x', '--output=json']);
      expect(JSON.parse(json.stderr)).toMatchObject({ error: { reason } });
    },
  );

  it('explains how to find out the outcome of a write without an answer', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('CreateStream', never);
    const { status, stderr } = await ask([node], ['stream', 'create', 'x', '--timeout=3s']);
    expect(status).toBe(2);
    const requestId = String(node.requests('CreateStream')[0]?.['requestId']);
    expect(stderr).toContain(`repeat the command with --request-id ${requestId}`);
  });

  it('when interrupted during a write, exits with 5 and reports that the write may have taken effect', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const interrupt = new AbortController();
    node.on('CreateStream', () => {
      interrupt.abort();
      return never();
    });
    const { status, stderr } = await ask([node], ['stream', 'create', 'x'], { interrupt: interrupt.signal });
    expect(status).toBe(5);
    expect(stderr).toContain('[OUTCOME_UNKNOWN]');
  });
});
