/** Reads which program an archive contains. `tar` reads the whole file, so this also finds a download that is cut off or damaged. */
import { open } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Readable } from 'node:stream';
import { errorText } from '../../../shared/error-text.js';
import { invalidArgument } from '../../../shared/errors.js';
import { parseProgram, PROGRAM_FILE, type ProgramArchive, TOP_FOLDER } from './program.js';
import { runTar, TarError } from './tar.js';

const PROGRAM_FILE_BYTES_MAX = 4096;

/** Throws INVALID_ARGUMENT for `--program`. */
export async function readArchive(path: string): Promise<ProgramArchive> {
  const notAnArchive = (cause: string): Error =>
    invalidArgument(
      '--program',
      `${path} is not a complete archive of Sexton (${cause}); \`npm run archive\` makes one`,
    );

  await using file = await open(path).catch((error: unknown) => {
    throw invalidArgument('--program', `${path} cannot be read: ${errorText(error)}`);
  });
  if (!(await file.stat()).isFile()) throw notAnArchive('it is not a file');
  const text = await runTar(['-xzOf', '-', `${TOP_FOLDER}/${PROGRAM_FILE}`], file.fd, readStart).catch(
    (error: unknown) => {
      throw error instanceof TarError ? notAnArchive(error.message) : error;
    },
  );
  const program = parseProgram(text);
  if (program === undefined) throw notAnArchive(`its ${PROGRAM_FILE} is not valid`);
  return { ...program, path: resolve(path) };
}

async function readStart(output: Readable): Promise<string> {
  let text = '';
  for await (const chunk of output) text = (text + String(chunk)).slice(0, PROGRAM_FILE_BYTES_MAX);
  return text;
}
