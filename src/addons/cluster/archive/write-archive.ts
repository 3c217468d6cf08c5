/** Writes the archive of a program, unless the directory already has it. */
import { randomUUID } from 'node:crypto';
import { createWriteStream, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { mkdir, mkdtempDisposable, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { NEWEST_LEVEL } from '../../../service/catalog/features.js';
import { packageVersion } from '../../../shared/package-path.js';
import { archiveContents } from './contents.js';
import { contentId, fingerprint, type LoadedFiles, loadFiles } from './files.js';
import { PROGRAM_FILE, type ProgramArchive, TOP_FOLDER } from './program.js';
import type { Runtime } from './runtime.js';
import { runTar } from './tar.js';

const EXECUTABLE = /^(bin\/.*|lib\/node|deploy\/.*\.sh)$/;
/** The default level takes twice as long, and saves 6%. */
const GZIP_LEVEL = 3;
/** Nothing depends on who makes the archive, on that user's umask, or on the time. */
const TAR_FLAGS = [
  '--sort=name',
  '--owner=0',
  '--group=0',
  '--numeric-owner',
  '--mode=u=rwX,go=rX',
  '--mtime=2000-01-01Z',
];

/** `root` is the folder of the running program. */
export async function writeArchive(
  root: string,
  runtime: Runtime,
  directory: string,
): Promise<ProgramArchive> {
  const archiveWith = (id: string): ProgramArchive => {
    const version = packageVersion();
    const path = resolve(directory, `sexton-${version}-linux-${runtime.arch}-${id}.tar.gz`);
    return { id, version, featureLevel: NEWEST_LEVEL, arch: runtime.arch, path };
  };
  const files = archiveContents(root, runtime);

  // Hashing 200 MB takes longer than all the rest, so a note remembers the id of files that nobody has touched since.
  const note = join(directory, `.last-${runtime.arch}`);
  const stamp = fingerprint(files);
  const [notedStamp, notedId] = existsSync(note) ? readFileSync(note, 'utf8').split(' ') : [];
  if (notedStamp === stamp && notedId !== undefined && existsSync(archiveWith(notedId).path))
    return archiveWith(notedId);

  // The same bytes are hashed and packed, so a build that runs meanwhile cannot falsify the id.
  const loaded = loadFiles(files);
  const { path, ...program } = archiveWith(contentId(loaded));
  const programFile = Buffer.from(`${JSON.stringify(program, null, 2)}\n`);
  if (!existsSync(path)) await pack(new Map([...loaded, [PROGRAM_FILE, programFile]]), path);
  writeFileSync(note, `${stamp} ${program.id}`);
  return { ...program, path };
}

async function pack(files: LoadedFiles, path: string): Promise<void> {
  await using stage = await mkdtempDisposable(join(tmpdir(), 'sexton-archive-'));
  for (const [name, content] of files) {
    const staged = join(stage.path, TOP_FOLDER, name);
    mkdirSync(dirname(staged), { recursive: true });
    writeFileSync(staged, content, { mode: EXECUTABLE.test(name) ? 0o700 : 0o600 });
  }

  await mkdir(dirname(path), { recursive: true });
  const partial = `${path}.${randomUUID()}.partial`;
  try {
    await runTar(['-cf', '-', ...TAR_FLAGS, '-C', stage.path, TOP_FOLDER], 'ignore', (output) =>
      pipeline(output, createGzip({ level: GZIP_LEVEL }), createWriteStream(partial, { flush: true })),
    );
    await rename(partial, path);
  } finally {
    await rm(partial, { force: true });
  }
}
