/**
 * Reads LevelDB's info log (`LOG`), which LevelDB starts again at every open. If LevelDB drops data, it only writes a line
 * there, and `open()` still succeeds. After our own checks there must be no such line. If there is one, LevelDB has
 * interpreted the files differently, and the node must not start (S4).
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreMissing } from '../../../shared/volume.js';

const SUSPICIOUS = /dropping \d+ bytes|ignoring error|corrupt/i;

/** Returns the first line that reports a loss. Undefined if there is no such line or no info log. */
export async function suspiciousLine(database: string): Promise<string | undefined> {
  // LevelDB works without an info log if it cannot write one.
  const text = await readFile(join(database, 'LOG'), 'latin1').catch(ignoreMissing);
  return text?.split('\n').find((line) => SUSPICIOUS.test(line));
}
