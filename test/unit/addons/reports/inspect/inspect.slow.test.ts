/** `sexton inspect` on a directory, on S3 and on Azure: what it calls residue, and that it writes nothing. */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { IN_PROCESS_PARSER } from '../../../../../src/addons/reports/check/parse-file.js';
import { inspect } from '../../../../../src/addons/reports/inspect/inspect.js';
import type { Inspection } from '../../../../../src/addons/reports/inspect/inspection.js';
import {
  parseObjectStoreUrl,
  resolveObjectStoreConfig,
} from '../../../../../src/service/objectstore/object-store-url.js';
import { openReadOnlyStore } from '../../../../../src/service/objectstore/open-object-store.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { systemRandom } from '../../../../../src/shared/random.js';
import { DAY_MS } from '../../../../../src/shared/time-units.js';
import { AzureEndpoint } from '../../../../support/azure-endpoint.js';
import { S3Endpoint } from '../../../../support/s3-endpoint/endpoint.js';
import { run } from '../../../cli/run.js';

type Objects = Readonly<Record<string, string>>;

const OLD_MS = Date.now() - 3 * DAY_MS;
const DEPLOYMENT = { '.parseable/.parseable.json': '{"deployment_id":"01ABC","server_mode":"All"}' };
const FILE = 'date=2025-01-01/hour=00/minute=00/a.data.parquet';

/** A sound stream with one file of four bytes on each day. */
function stream(prefix: string, days = 1): Objects {
  const objects: Record<string, string> = {};
  const entries = Array.from({ length: days }, (_, nth) => {
    const folder = `${prefix}date=2025-01-${String(nth + 1).padStart(2, '0')}/`;
    const key = `${folder}hour=00/minute=00/a.data.parquet`;
    objects[key] = 'PAR1';
    objects[`${folder}manifest.json`] = JSON.stringify({
      files: [{ file_path: key, num_rows: 1, file_size: 4 }],
    });
    return { manifest_path: `${folder}manifest.json` };
  });
  return {
    ...objects,
    [`${prefix}.stream/.stream.json`]: JSON.stringify({ snapshot: { manifest_list: entries } }),
  };
}

function directoryWith(old: Objects, young: Objects = {}): string {
  const root = mkdtempSync(join(tmpdir(), 'sexton-inspect-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [key, body] of Object.entries({ ...old, ...young })) {
    mkdirSync(dirname(join(root, key)), { recursive: true });
    writeFileSync(join(root, key), body);
    if (key in old) utimesSync(join(root, key), OLD_MS / 1_000, OLD_MS / 1_000);
  }
  return root;
}

async function s3With(objects: Objects, versioning: '' | 'Enabled' = '') {
  let nowMs: number | undefined = OLD_MS;
  const endpoint = await S3Endpoint.start({ now: () => nowMs ?? Date.now() });
  onTestFinished(() => endpoint.stop());
  const bucket = endpoint.createBucket('logs', versioning);
  for (const [key, body] of Object.entries(objects)) bucket.put(key, Buffer.from(body));
  nowMs = undefined;
  const url = `${endpoint.storeUrl('logs')}&region=us-east-1`;
  return { endpoint, bucket, url, inspect: () => inspectAt(url, endpoint.environment) };
}

async function inspectAt(url: string, env = {}): Promise<Inspection> {
  const config = resolveObjectStoreConfig(parseObjectStoreUrl(url), env);
  const store = await openReadOnlyStore(config, { clock: systemClock, logger: silentLogger });
  onTestFinished(() => store.close());
  const directory = config.kind === 'local' ? config.directory : undefined;
  return inspect(
    { store, directory, parser: IN_PROCESS_PARSER, clock: systemClock, random: systemRandom },
    { minimumAgeMs: DAY_MS, settleMs: 0, onProgress: () => undefined, signal: new AbortController().signal },
  );
}

function kindsOf({ prefixes }: Inspection): Record<string, string> {
  return Object.fromEntries(prefixes.map(({ prefix, kind }) => [prefix, kind]));
}

describe('a directory', () => {
  const objects = {
    ...DEPLOYMENT,
    ...stream('web/'),
    ...stream('pmeta/'),
    'acme/.parseable.json': '{}',
    ...stream('acme/api/'),
    [`acme/old/${FILE}`]: 'PAR1',
    [`gone/${FILE}`]: 'PAR1',
    [`mixed/${FILE}`]: 'PAR1',
    'mixed/notes.txt': 'mine',
    [`assigned/12/${FILE}`]: 'PAR1',
    'photos/cat.jpg': 'cat',
  };

  it('calls only old log data without metadata residue, and changes nothing', async () => {
    const root = directoryWith(objects, { [`young/${FILE}`]: 'PAR1' });
    // A full store removes such a folder when it lists it.
    mkdirSync(join(root, 'empty/date=2025-01-01'), { recursive: true });
    const state = () =>
      ['', ...readdirSync(root, { recursive: true, encoding: 'utf8' })].map((path) => [
        path,
        statSync(join(root, path)).ctimeMs,
      ]);
    const before = state();
    const inspection = await inspectAt(root);
    expect(kindsOf(inspection)).toEqual({
      'web/': 'LIVE',
      'acme/api/': 'LIVE',
      'pmeta/': 'INTERNAL',
      'gone/': 'RESIDUE',
      'acme/old/': 'RESIDUE',
      'young/': 'UNCLEAR',
      'mixed/': 'UNCLEAR',
      'assigned/12/': 'UNCLEAR',
      'photos/': 'FOREIGN',
    });
    expect(inspection).toMatchObject({
      verdict: 'RESIDUE',
      totals: { residue: { objectCount: 2, byteCount: 8 } },
    });
    expect(state()).toEqual(before);
  });

  it('counts old data as residue beside recent data, unless something else is unclear', async () => {
    const recent = FILE.replace('minute=00', 'minute=01');
    const root = directoryWith(
      { ...DEPLOYMENT, [`gone/${FILE}`]: 'PAR1', [`mixed/${FILE}`]: 'PAR1', 'mixed/notes.txt': '' },
      { [`gone/${recent}`]: 'PAR1', [`mixed/${recent}`]: 'PAR1' },
    );
    expect(await inspectAt(root)).toMatchObject({
      verdict: 'RESIDUE',
      prefixes: [
        { prefix: 'gone/', kind: 'RESIDUE', objectCount: 1 },
        { prefix: 'mixed/', kind: 'UNCLEAR', objectCount: 2 },
        { prefix: 'gone/', kind: 'UNCLEAR', objectCount: 1 },
      ],
    });
  });

  it("calls a folder residue only when Parseable's own delete is overdue", async () => {
    const root = directoryWith(
      {
        ...DEPLOYMENT,
        [`going/${FILE}`]: 'PAR1',
        [`stuck/${FILE}`]: 'PAR1',
        '.tombstones/stuck/.tombstone': '',
      },
      { '.tombstones/going/.tombstone': '' },
    );
    expect(kindsOf(await inspectAt(root))).toEqual({ 'going/': 'UNCLEAR', 'stuck/': 'RESIDUE' });
  });

  it('calls a stream with the marker of a delete damaged, and not one with only its empty folder', async () => {
    const root = directoryWith({
      ...DEPLOYMENT,
      ...stream('web/'),
      ...stream('api/'),
      '.tombstones/web/.tombstone': '',
    });
    mkdirSync(join(root, '.tombstones/api'));
    expect(await inspectAt(root)).toMatchObject({
      verdict: 'DAMAGE',
      prefixes: [
        { prefix: 'web/', damaged: true, findings: [{ kind: 'DELETE_PENDING' }] },
        { prefix: 'api/', damaged: false, findings: [] },
      ],
    });
  });

  it('says which folders keep Parseable from starting on a local disk', async () => {
    const root = directoryWith({
      '.parseable/.parseable.json': '{"deployment_id":"01ABC","server_mode":"All","mode":"drive"}',
      '.targets/a.json': '{}',
      '.keystone/a.json': '{}',
      [`gone/${FILE}`]: 'PAR1',
      [`going/${FILE}`]: 'PAR1',
      '.tombstones/going/.tombstone': '',
    });
    const { prefixes } = await inspectAt(root);
    expect(prefixes.filter(({ note }) => note.includes('cannot start'))).toMatchObject([{ prefix: 'gone/' }]);
  });

  it('knows the files of events that are dated after the year 9999', async () => {
    const text = JSON.stringify({ ...DEPLOYMENT, ...stream('web/', 2), [`gone/${FILE}`]: 'PAR1' });
    const inspection = await inspectAt(
      directoryWith(JSON.parse(text.replaceAll('2025-01-01', '+57000-01-01')) as Objects),
    );
    expect(kindsOf(inspection)).toEqual({ 'web/': 'LIVE', 'gone/': 'RESIDUE' });
    expect(inspection.incompleteReasons).toEqual([]);
  });

  it('is incomplete if a symbolic link stands in the place of a stream', async () => {
    const root = directoryWith(DEPLOYMENT);
    symlinkSync(join(directoryWith(stream('web/')), 'web'), join(root, 'web'));
    expect(await inspectAt(root)).toMatchObject({
      verdict: 'INCOMPLETE',
      incompleteReasons: [expect.stringContaining('web is a symbolic link')],
    });
  });

  it.each(['', '.parseable/'])('calls nothing residue if a cluster has its marker in %j', async (home) => {
    const inspection = await inspectAt(
      directoryWith({ ...objects, [`${home}.sexton/owner.json`]: '{"cluster_id":"prod"}' }),
    );
    expect(inspection).toMatchObject({
      verdict: 'UNCLEAR',
      clusterId: 'prod',
      totals: { residue: { objectCount: 0 } },
    });
    expect(kindsOf(inspection)).toMatchObject({ 'web/': 'LIVE', 'gone/': 'UNCLEAR' });
  });
});

describe('S3', () => {
  it('counts old versions and the uploads of this bucket, with GET requests only', async () => {
    const { endpoint, bucket, inspect } = await s3With(
      { ...DEPLOYMENT, ...stream('web/'), ...stream('api/') },
      'Enabled',
    );
    bucket.put(`web/${FILE}`, Buffer.from('PAR2'));
    bucket.uploads.set('1', { uploadId: '1', key: `web/${FILE}`, initiatedMs: OLD_MS, parts: new Map() });
    endpoint.quirks = { uploadsByKeyOnly: true, foreignUploads: [`api/${FILE}`], denyGetVersioning: true };
    const methods = new Set<string>();
    endpoint.onRequest = ({ method }) => void methods.add(method);
    expect(await inspect()).toMatchObject({
      verdict: 'OK',
      totals: { oldVersions: { objectCount: 1, byteCount: 4 }, unfinishedUploads: 1 },
    });
    expect([...methods]).toEqual(['GET']);
    endpoint.quirks = { denyListVersions: true };
    const { unknowns, totals, prefixes, verdict } = await inspect();
    expect(verdict).toBe('PARTIAL');
    expect(unknowns).toContainEqual(expect.stringContaining('old versions are not counted'));
    expect([totals.oldVersions, prefixes[0]?.oldVersions]).toEqual([undefined, undefined]);
  });

  it('says what its totals of old versions and uploads leave out', async () => {
    const { bucket, inspect } = await s3With(
      { ...DEPLOYMENT, ...stream('web/'), [`gone/${FILE}`]: 'PAR1' },
      'Enabled',
    );
    bucket.uploads.set('1', { uploadId: '1', key: `web/${FILE}`, initiatedMs: Date.now(), parts: new Map() });
    expect((await inspect()).unknowns.join()).toMatch(
      /include their old versions.*younger than the minimum age/,
    );
  });

  it('lists the days of one stream in parallel, reads each manifest once, and finds damage', async () => {
    const { endpoint, bucket, inspect } = await s3With({ ...DEPLOYMENT, ...stream('web/', 30) });
    const reads: string[] = [];
    let daysAsked = 0;
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => (release = resolve));
    endpoint.onRequest = async ({ key, query }) => {
      if (key.endsWith('manifest.json')) reads.push(key);
      if (query.get('prefix')?.startsWith('web/date=') !== true) return undefined;
      // No day is answered before four were asked for.
      if (++daysAsked === 4) release();
      await released;
      return undefined;
    };
    expect(await inspect()).toMatchObject({ verdict: 'OK', totals: { live: { objectCount: 61 } } });
    expect(reads).toHaveLength(30);
    bucket.remove('web/date=2025-01-20/hour=00/minute=00/a.data.parquet', undefined);
    expect(await inspect()).toMatchObject({
      verdict: 'DAMAGE',
      prefixes: [{ findings: [{ kind: 'MISSING_FILE', days: ['2025-01-20'] }] }],
    });
  });

  it.each(['web/.stream', 'web/date=2025-01-02'])(
    'is incomplete, and finds no residue, if %s cannot be listed',
    async (prefix) => {
      const { endpoint, inspect } = await s3With({ ...DEPLOYMENT, ...stream('web/', 3) });
      endpoint.onRequest = ({ query }) =>
        query.get('prefix')?.startsWith(prefix) === true
          ? { kind: 'error', status: 403, code: 'AccessDenied' }
          : undefined;
      expect(await inspect()).toMatchObject({
        verdict: 'INCOMPLETE',
        prefixes: [{ prefix: 'web/', verdict: 'INCOMPLETE', measured: false }],
      });
    },
  );

  it('is incomplete if only the search for streams has failed', async () => {
    const { endpoint, inspect } = await s3With({ ...DEPLOYMENT, ...stream('web/') });
    let failuresLeft = 1;
    endpoint.onRequest = ({ query }) =>
      query.get('prefix')?.startsWith('web/') === true && failuresLeft-- > 0
        ? { kind: 'error', status: 403, code: 'AccessDenied' }
        : undefined;
    expect(await inspect()).toMatchObject({ verdict: 'INCOMPLETE', prefixes: [{ verdict: 'INCOMPLETE' }] });
  });

  it('does not call a stream damaged that is deleted meanwhile', async () => {
    const { endpoint, bucket, inspect } = await s3With({ ...DEPLOYMENT, ...stream('web/') });
    endpoint.onRequest = ({ query }) => {
      if (query.get('prefix') === 'web/') bucket.remove('web/.stream/.stream.json', undefined);
      return undefined;
    };
    expect(await inspect()).toMatchObject({
      verdict: 'INCOMPLETE',
      incompleteReasons: ['web/ was deleted during the inspection'],
    });
  });
});

it('inspects a container of Azure with requests that only read', async () => {
  const endpoint = new AzureEndpoint();
  const env = await endpoint.start();
  onTestFinished(() => endpoint.close());
  for (const [key, body] of Object.entries({ ...DEPLOYMENT, ...stream('web/'), [`gone/${FILE}`]: 'PAR1' }))
    endpoint.put(key, body, OLD_MS);
  const methods = new Set<string>();
  endpoint.intercept = (method) => void methods.add(method);
  const inspection = await inspectAt('azure://logs', env);
  expect(kindsOf(inspection)).toEqual({ 'web/': 'LIVE', 'gone/': 'RESIDUE' });
  expect(inspection.totals.unfinishedUploads).toBeUndefined();
  expect([...methods]).toEqual(['GET']);
});

describe('the command', () => {
  it('prints CSV and JSON, and residue gives the status 0', async () => {
    const root = directoryWith({ ...DEPLOYMENT, [`gone/${FILE}`]: 'PAR1' });
    let csv = '';
    const stdoutBytes = (bytes: Uint8Array) => Promise.resolve(void (csv += Buffer.from(bytes).toString()));
    expect((await run(['inspect', root, '-o', 'csv'], { stdoutBytes })).status).toBe(0);
    expect(csv).toMatch(/^\ufefftenant,.*\r\n,gone,gone\/,RESIDUE,1,4,,,0,,,,,\r\n$/);
    const { stdout } = await run(['inspect', '-o', 'json', '--minimum-age', '90m'], {
      env: { P_FS_DIR: root },
    });
    expect(JSON.parse(stdout)).toMatchObject({
      nextSteps: [
        { command: 'sexton parseable run --help' },
        {
          command: 'sexton adopt --all --as deleted --minimum-age 1h30m',
          purpose: expect.stringContaining('needs a running Sexton') as string,
        },
      ],
    });
  });

  it("starts Sexton only on the store that a standalone Parseable's own settings name", async () => {
    const root = directoryWith(DEPLOYMENT);
    const file = join(directoryWith({ env: `P_FS_DIR=${root}` }), 'env');
    const next = async (...args: string[]) =>
      /^Next:\n +(.*)/m.exec((await run(['inspect', ...args])).stdout)?.[1];
    expect(await next('--parseable-env', file)).toBe(
      `sexton parseable run --parseable-env '${file}' --data-dir /var/lib/sexton-parseable`,
    );
    expect(await next(directoryWith(DEPLOYMENT), '--parseable-env', file)).toBe(
      'sexton parseable run --help',
    );
    writeFileSync(join(root, '.parseable/ingestor.0a1b2c3d4e5f6a7.json'), '{}');
    expect(await next('--parseable-env', file)).toBe('sexton parseable run --help');
  });

  it.each([
    ['drive', 'UNCLEAR: Parseable cannot start until you move out 2 folders without metadata;'],
    ['s3', 'OK: no damage found'],
  ])('judges folders without metadata in a deployment with the mode %s', async (mode, verdict) => {
    const root = directoryWith({
      '.parseable/.parseable.json': JSON.stringify({ deployment_id: '01ABC', server_mode: 'All', mode }),
      ...stream('web/'),
      '.users/a.json': '{}',
      'photos/cat.jpg': 'cat',
    });
    mkdirSync(join(root, 'empty'));
    expect((await run(['inspect', root])).stdout).toContain(verdict);
  });

  it('gives a notice if the paths name another directory, even if a link leads from there', async () => {
    const root = directoryWith({ ...DEPLOYMENT, ...stream('web/') });
    const old = join(directoryWith({}), 'früher');
    symlinkSync(root, old);
    for (const [key, body] of Object.entries(stream('web/')))
      writeFileSync(join(root, key), body.replaceAll('"web/', `"${old.slice(1)}/web/`));
    const { status, stdout } = await run(['inspect', root]);
    expect(status).toBe(0);
    expect(stdout).toContain('NOTICE in web: PATH_OUTSIDE_STREAM');
    expect(stdout).toContain(`Sexton reads ${root},`);
    expect(stdout).toContain(`(names ${old})`);
    expect((await inspectAt(old)).prefixes).toMatchObject([{ name: 'web', verdict: 'OK' }]);
  });

  it('names what it has not checked', async () => {
    const { stdout } = await run([
      'inspect',
      directoryWith({
        ...DEPLOYMENT,
        ...stream('own/7/'),
      }),
    ]);
    expect(stdout).toContain('PARTIAL: no damage found; 1 live stream not checked;');
  });

  it('has the status 6 for damage', async () => {
    const { status, stdout } = await run([
      'inspect',
      directoryWith({ ...DEPLOYMENT, ...stream('web/'), [`web/${FILE}`]: 'cut' }),
    ]);
    expect([status, stdout]).toEqual([6, expect.stringContaining('DAMAGE in web: WRONG_SIZE')]);
  });

  it("refuses a directory that is not Parseable's, and does not create a missing one", async () => {
    const root = directoryWith({ 'photos/cat.jpg': 'cat' });
    expect(await run(['inspect', root])).toMatchObject({
      status: 4,
      stderr: expect.stringContaining('no Parseable deployment uses this bucket') as string,
    });
    expect(await run(['inspect', join(root, 'typo')])).toMatchObject({
      status: 4,
      stderr: expect.stringContaining('does not exist') as string,
    });
    expect(readdirSync(root)).toEqual(['photos']);
  });

  it('needs a policy that only lists and reads metadata', async () => {
    const { stdout } = await run(['permissions', '--object-store', 's3://logs', '--read-only']);
    const { Statement } = JSON.parse(stdout) as { Statement: { Action: string[]; Resource: string[] }[] };
    expect(
      Statement.flatMap(({ Action }) => Action).filter((action) => !/^s3:(List|Get)/.test(action)),
    ).toEqual([]);
    expect(Statement.flatMap(({ Resource }) => Resource)).not.toContain('arn:aws:s3:::logs/*');
  });
});
