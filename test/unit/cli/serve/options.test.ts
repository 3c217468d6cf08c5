import { readFileSync } from 'node:fs';
import { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { optionOf } from '../../../../src/cli/flags/flag.js';
import { AGREEMENT, flagOf } from '../../../../src/cli/serve/agreement.js';
import { SERVE_FLAGS } from '../../../../src/cli/serve/flags.js';
import { serveFlags, serveSettings } from '../../../../src/cli/serve/options.js';
import type { ServeSettings } from '../../../../src/service/server/serve.js';
import { run } from '../run.js';

const MEMBERS = '1=a:7401,2=b:7401,3=c:7401';
const REQUIRED = ['--cluster-id=logs', '--member-id=2', '--data-dir=/data', `--members=${MEMBERS}`];

function settings(...args: string[]): ServeSettings {
  let parsed: ServeSettings | undefined;
  const program = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  for (const row of SERVE_FLAGS) program.addOption(optionOf(row));
  program.action(() => {
    parsed = serveSettings(serveFlags(program));
  });
  program.parse(args, { from: 'user' });
  if (parsed === undefined) throw new Error('not parsed');
  return parsed;
}

it('refuses a peer port that is the address of another member, or the HTTP port', () => {
  const onOneHost = [...REQUIRED, '--members=1=a:7401,2=a:7402'];
  expect(() => settings(...onOneHost, '--peer-port-offset=1')).toThrow('leads from a:7401 to a:7402');
  expect(() => settings(...onOneHost, '--peer-port-offset=10')).toThrow('--http-listen, 7411');
  expect(settings(...onOneHost, '--peer-port-offset=20').peerPortOffset).toBe(20);
});

describe('settings on which members must agree', () => {
  const node = (...args: string[]) => settings(...REQUIRED, ...args).node;

  it('do not depend on spelling or endpoints, and contain no secret', () => {
    const one = node(
      '--scan-every=1d',
      '--access-log=/a',
      '--backup-to=s3://b/p?proxy=http://u:hunter2@proxy',
    );
    const two = node('--log-level=debug', '--access-log=-', '--backup-to=/srv/b');
    expect(one.sharedSettings).toEqual(two.sharedSettings);
    expect(JSON.stringify(one)).not.toContain('hunter2');
    expect(one.joinArguments).toContain('s3://b/p/?PARAMETERS');
  });

  it('are the same on a member that is started with the printed arguments', () => {
    const first = node(
      '--backup-to=local:/b/',
      '--backup-every=90m',
      '--sweep-after=off',
      '--scan-every=off',
      '--election-ticks=6',
    );
    expect(first.sharedSettings).not.toEqual(node().sharedSettings);
    expect(node(...(first.joinArguments ?? [])).sharedSettings).toEqual(first.sharedSettings);
    expect(node().joinArguments).toEqual([]);
  });

  it('distinguish default backups from none and from a location', () => {
    const nodes = [node(), node('--backup-to=off'), node('--backup-to=/b')];
    const kinds = nodes.map(
      ({ sharedSettings }) => sharedSettings?.find(({ name }) => name === 'backups')?.value,
    );
    expect(new Set(kinds).size).toBe(3);
    expect(nodes[1]!.joinArguments).toEqual(['--backup-to', 'off']);
    expect(settings(...REQUIRED).backups).toMatchObject({ location: undefined });
    expect(settings(...REQUIRED, '--backup-to=off').backups).toBeUndefined();
  });

  it('are those that the manual lists', () => {
    const page = readFileSync(new URL('../../../../docs/operating/members.md', import.meta.url), 'utf8');
    const listed = page
      .match(/^\| `--[^|]*/gm)
      ?.join('')
      .match(/--[a-z-]+/g);
    const agreed = Object.entries(AGREEMENT).flatMap(([name, row]) =>
      row.agree === false ? [] : flagOf(name),
    );
    expect(listed?.toSorted()).toEqual(agreed.toSorted());
  });
});

describe('serve settings', () => {
  it('come from flags, with defaults for the rest', () => {
    expect(settings(...REQUIRED)).toMatchObject({
      node: {
        clusterId: 'logs',
        memberId: 2,
        address: 'b:7401',
        initialMembers: [{ id: 1, address: 'a:7401' }, { id: 2 }, { id: 3 }],
        join: false,
        tickMs: 50,
      },
      dataDirectory: '/data',
      listen: '0.0.0.0:7401',
      httpListen: '0.0.0.0:7411',
      objectStore: undefined,
      defaultGracePeriodMs: 86_400_000,
      sweepAfterMs: [3_600_000, 86_400_000],
      takeOverBucketFrom: undefined,
      bucketReplaces: undefined,
      logFormat: 'auto',
    });
  });

  it.each([
    [2, 1],
    [6, 2],
    [20, 4],
    [100, 4],
  ])('with %i election ticks have a heartbeat every %i', (ticks, heartbeatTicks) => {
    expect(settings(...REQUIRED, `--election-ticks=${ticks}`).node).toMatchObject({ heartbeatTicks });
  });

  it('keep a heartbeat that a flag sets, or refuse it', () => {
    expect(settings(...REQUIRED, '--election-ticks=8', '--heartbeat-ticks=4').node.heartbeatTicks).toBe(4);
    expect(() => settings(...REQUIRED, '--election-ticks=6', '--heartbeat-ticks=4')).toThrow(/at most half/);
  });

  it('say which listeners no flag has set', () => {
    expect(settings(...REQUIRED, '--listen=0.0.0.0:7401').defaultListeners).toEqual(['httpListen']);
  });

  it('take the default `off` as a value, and not as the name of a file', () => {
    const off = ['access-log', 'tls-cert-file', 'tls-peer-names', 'take-over-bucket-from', 'bucket-replaces'];
    expect(settings(...REQUIRED, ...off.map((name) => `--${name}=off`))).toEqual(settings(...REQUIRED));
  });

  it('for sweeps are a list of times, or off', () => {
    expect(settings(...REQUIRED, '--sweep-after=10m, 2h').sweepAfterMs).toEqual([600_000, 7_200_000]);
    expect(settings(...REQUIRED, '--sweep-after=off').sweepAfterMs).toEqual([]);
    expect(settings(...REQUIRED).recreatedPolicy).toBe('adopt');
    expect(settings(...REQUIRED, '--reborn-streams=alarm').recreatedPolicy).toBe('alarm');
  });

  it.each([
    [['--member-id=4'], /--members.*must include this node, member 4/],
    [['--advertise=z:7401'], /--advertise.*is z:7401, but/],
    [['--heartbeat-ticks=11'], /--heartbeat-ticks.*at most half/],
    [['--members=1=a:1,1=b:1,2=c:1'], /same member id twice/],
    [['--members=1=a:1,2=a:1'], /same address twice/],
    [['--members=1=a'], /is not ID=host:port/],
    [['--listen=a:70000'], /host:port/],
    [['--purge-stream-concurrency=0'], /whole number from 1 to 64/],
    [['--default-grace-period=3651d'], /between 0ms and 3650d/],
    [['--cluster-id=a b'], /letters, digits/],
    [['--log-level=loud'], /one of debug/],
    [['--sweep-after=1h,ten'], /--sweep-after/],
    [['--reborn-streams=delete'], /--reborn-streams.*adopt.*alarm/],
    [['--sweep-after=0s'], /between 1s and 365d/],
    [['--take-over-bucket-from=a b'], /letters, digits/],
    [['--bucket-replaces=a b'], /without spaces/],
  ])('refuse %j', (args, message) => {
    expect(() => settings(...REQUIRED, ...args)).toThrow(message);
  });

  it('of a joining node need a running member and its own address', () => {
    const joining = ['--cluster-id=logs', '--member-id=4', '--data-dir=/data', '--join'];
    expect(settings(...joining, `--members=${MEMBERS}`, '--advertise=d:7401').node).toMatchObject({
      memberId: 4,
      address: 'd:7401',
      join: true,
      initialMembers: [{ id: 1 }, { id: 2 }, { id: 3 }],
    });
    expect(settings(...joining, `--members=${MEMBERS},4=d:7401`).node.address).toBe('d:7401');
    expect(() => settings(...joining, '--advertise=d:7401')).toThrow(
      '--members (or SEXTON_MEMBERS) is required',
    );
    expect(() => settings(...joining, `--members=${MEMBERS}`)).toThrow(/--advertise.*is required/);
    expect(() => settings(...joining, '--members=4=d:7401')).toThrow(/--members.*other than this node/);
  });

  it('have an error for each missing value that names the flag and the variable', () => {
    expect(() => settings('--cluster-id=logs')).toThrow('--member-id (or SEXTON_MEMBER_ID) is required');
  });

  it('have an error that names the variable, if the value came from the environment', async () => {
    const { status, stderr } = await run(['serve', ...REQUIRED], { env: { SEXTON_TICK_INTERVAL: 'fast' } });
    expect(status).toBe(3);
    expect(stderr).toMatch(/--tick-interval.*'fast'.*SEXTON_TICK_INTERVAL/);
  });
});
