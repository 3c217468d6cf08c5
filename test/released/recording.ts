/** The files in `recordings/` that have what each release stored. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Stream } from '../../src/client/index.js';
import type { MemberProcess } from '../../src/addons/demo/local-cluster.js';
import { command } from './program.js';
import type { Release } from './releases.js';
import { documentsIn } from './surface.js';

export interface Stored {
  /**
   * Path to gzipped content in base64: `data/` as a killed member left it, `bucket/`, and `backup` if the release could write one.
   * The recording of a cluster has `node-1/` to `node-3/` instead of `data/`, and no backup. That of incidents has only `data/`.
   * That of witnesses also has `backups/`, and an earlier `copy/` of the data directory.
   */
  readonly files: Readonly<Record<string, string>>;
  /** What the release listed of it. */
  readonly streams: readonly Stream[];
  /** What the release showed of its policy, receipts and scan. Absent if it had none of them. */
  readonly shown?: Shown;
}

export interface Shown {
  readonly policy: unknown;
  readonly receipts: unknown;
  readonly scan: unknown;
}

type StoredKind = 'stored.json' | 'cluster.json' | 'incidents.json' | 'recovery.json' | 'witnesses.json';

export function recordingOf({ name }: Release, kind: StoredKind): string {
  return fileURLToPath(new URL(`recordings/${name}-${kind}`, import.meta.url));
}

export async function listStreams(checkout: string, { endpoint }: MemberProcess): Promise<Stream[]> {
  const args = [
    'stream',
    'list',
    '--state=ACTIVE,DELETED,PURGING,PURGED',
    `--endpoints=${endpoint}`,
    '--output=json',
  ];
  return documentsIn(await command(checkout, args)).flat() as Stream[];
}

interface Usage {
  readonly scans: { readonly last?: unknown };
  readonly totals?: unknown;
  readonly streams: unknown;
}

async function documents(checkout: string, { endpoint }: MemberProcess, line: string): Promise<unknown[]> {
  // `usage` ends with 1 until the leader has read the scan.
  const args = [...line.split(' '), `--endpoints=${endpoint}`, '--output=json'];
  return documentsIn(await command(checkout, args, [0, 1]));
}

/** The part of {@link Shown} that a backup has. The scan is in the bucket. */
export async function showGuards(checkout: string, member: MemberProcess): Promise<Omit<Shown, 'scan'>> {
  return {
    policy: await documents(checkout, member, 'policy get'),
    receipts: await documents(checkout, member, 'purge history'),
  };
}

export async function show(checkout: string, member: MemberProcess): Promise<Shown> {
  const [{ scans, totals, streams }] = (await documents(checkout, member, 'usage')) as [Usage];
  // The time of the next scan depends on when the member started.
  return { ...(await showGuards(checkout, member)), scan: { last: scans.last, totals, streams } };
}

export async function pack(directory: string): Promise<Stored['files']> {
  const files: Record<string, string> = {};
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true })) {
    // The logs of the member and of LevelDB, and the note on the backups, have paths of the machine.
    if (!entry.isFile() || /^(log|LOG.*|node-\d\.log|backups-seen)$/.test(entry.name)) continue;
    const path = join(entry.parentPath, entry.name);
    files[relative(directory, path)] = gzipSync(await readFile(path), { level: 9 }).toString('base64');
  }
  return files;
}

export async function unpack(
  release: Release,
  directory: string,
  kind: StoredKind = 'stored.json',
): Promise<Stored> {
  const stored = JSON.parse(await readFile(recordingOf(release, kind), 'utf8')) as Stored;
  for (const [name, packed] of Object.entries(stored.files)) {
    await mkdir(dirname(join(directory, name)), { recursive: true });
    await writeFile(join(directory, name), gunzipSync(Buffer.from(packed, 'base64')));
  }
  return { ...stored, streams: stored.streams.map(corrected) };
}

/** The first release did not count the attempt with which a purge succeeded. */
function corrected(stream: Stream): Stream {
  const { purge } = stream;
  return purge?.phase === 'DONE' && purge.attempts === 0
    ? { ...stream, purge: { ...purge, attempts: 1 } }
    : stream;
}
