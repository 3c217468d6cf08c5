/**
 * Damages a simulated disk, mostly by one flipped bit. Each place has another check that must find the damage:
 *
 *   entry     in the value of a log entry: the chain of checksums must find it (S1)
 *   database  anywhere else in the database: LevelDB's files are verified before they are opened (S3)
 *   tail      in the last record of LevelDB's log: it looks torn and is cut off; the journal must replace it (S2)
 *   log       LevelDB's whole log is removed: the journal must replace it, or the node must refuse to start (S2)
 *   journal   in one copy of a record: the other copy is used (S2)
 *   zeros     a run of zeros over the last record in one file of a mirrored journal: the other file is used
 *   cut       both files of the journal are cut to the same length: their length is known
 *   identity  in the identity file: its own checksum must find it
 */
import { IDENTITY_FILE } from '../../src/service/storage/files/identity-file.js';
import { logRange } from '../../src/service/storage/keys.js';
import { BLOCK_BYTES, JOURNAL_FILES, LAYOUT } from '../../src/service/storage/journal/layout.js';
import { decodeHeader } from '../../src/service/storage/journal/record-copies.js';
import type { DiskDatabase } from './disk-database.js';
import type { DiskFiles } from './disk-files.js';
import { toKey } from '../support/ordered-map.js';
import type { Prng } from './prng.js';

export interface DiskDamage {
  readonly place: 'entry' | 'database' | 'tail' | 'log' | 'journal' | 'zeros' | 'cut' | 'identity';
  /** Position of the byte in the file, or index of the entry. For the trace. */
  readonly position: number;
}

/** `entry` is listed twice, because its check is the only one that is not simulated. */
export const DAMAGE_PLACES: readonly DiskDamage['place'][] = [
  'entry',
  'entry',
  'database',
  'tail',
  'log',
  'journal',
  'zeros',
  'cut',
  'identity',
];
/** The number of last entries that a restart is likely to read again. */
const LAST_ENTRIES = 3;

/** Damages the first of `places`, in random order, that exists. */
export function damageOf(
  files: DiskFiles,
  database: DiskDatabase | undefined,
  random: Prng,
  places: readonly DiskDamage['place'][],
): DiskDamage | undefined {
  for (const place of random.shuffle(places)) {
    const position = damageAt(place, files, database, random);
    if (position !== undefined) return { place, position };
  }
  return undefined;
}

function damageAt(
  place: DiskDamage['place'],
  files: DiskFiles,
  database: DiskDatabase | undefined,
  random: Prng,
): number | undefined {
  switch (place) {
    case 'identity':
      return flipFile(files, IDENTITY_FILE, random);
    case 'journal':
      return flipFile(files, random.pick([...JOURNAL_FILES]), random);
    case 'zeros':
      return zeroLastRecord(files, random);
    case 'cut':
      return cutJournal(files, random);
    case 'log':
      return database === undefined ? undefined : removeLog(database, random);
    case 'entry':
    case 'database':
    case 'tail':
      return database === undefined ? undefined : flipDatabase(database, place, random);
  }
}

function removeLog(database: DiskDatabase, random: Prng): number {
  database.loseLog(random);
  database.tear = { file: 'db/000007.log', offset: 0, what: 'the write-ahead log is missing' };
  return 0;
}

/** Spares a journal with adjacent copies, which is known not to survive this. */
function zeroLastRecord(files: DiskFiles, random: Prng): number | undefined {
  let last: { readonly sequence: number; readonly name: string; readonly at: number } | undefined;
  for (const name of random.shuffle([...JOURNAL_FILES])) {
    const bytes = files.visible(name) ?? new Uint8Array(0);
    for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
      const header = decodeHeader(bytes.subarray(at));
      if (header?.version === LAYOUT.mirrored && header.sequence > (last?.sequence ?? 0))
        last = { sequence: header.sequence, name, at };
    }
  }
  if (last === undefined) return undefined;
  const from = Math.max(0, last.at - random.between(0, 4) * BLOCK_BYTES);
  files.zero(last.name, from, last.at + random.between(2, 8) * BLOCK_BYTES);
  return from;
}

function cutJournal(files: DiskFiles, random: Prng): number | undefined {
  const fileBytes = files.visible(JOURNAL_FILES[1])?.length ?? 0;
  if (fileBytes === 0) return undefined;
  const length = random.between(0, fileBytes / BLOCK_BYTES - 1) * BLOCK_BYTES;
  for (const name of JOURNAL_FILES) files.cut(name, length);
  return length;
}

function flipFile(files: DiskFiles, name: string, random: Prng): number | undefined {
  const bytes = files.visible(name);
  if (bytes === undefined) return undefined;
  // Damage in the unused end of a block has no effect. Therefore only bytes that are not zero are chosen.
  const used = [...bytes.keys()].filter((at) => bytes[at] !== 0);
  if (used.length === 0) return undefined;
  const at = random.pick(used);
  files.corrupt(name, at, random.between(0, 7));
  return at;
}

function flipDatabase(
  database: DiskDatabase,
  place: 'entry' | 'database' | 'tail',
  random: Prng,
): number | undefined {
  if (place === 'tail') {
    if (!database.cutTail()) return undefined;
    const offset = random.between(0, 32_000);
    database.tear = { file: 'db/000007.log', offset, what: 'a record whose checksum does not match' };
    return offset;
  }
  if (place === 'database') {
    if (database.visible.size === 0) return undefined;
    const offset = random.between(0, 2 ** 20);
    database.damage = { file: 'db/000005.ldb', offset, what: 'a block whose checksum does not match' };
    return offset;
  }
  const { gte, lt } = logRange(0);
  const entries = [...database.visible.scan(toKey(gte), toKey(lt))];
  if (entries.length === 0) return undefined;
  const [key, value] = random.pick(random.chance(0.5) ? entries.slice(-LAST_ENTRIES) : entries);
  const damaged = value.slice();
  const at = random.between(0, damaged.length - 1);
  damaged[at] = (damaged[at] ?? 0) ^ (1 << random.between(0, 7));
  database.corrupt(key, damaged);
  return Number.parseInt(Buffer.from(key, 'latin1').toString('hex', 1), 16);
}
