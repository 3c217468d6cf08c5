/** Reads snapshots, manifests and schemas within the budget. A file that cannot be used makes the check incomplete. */
import { ListingFailed, type Listed, type Lister } from '../../../service/audit/lister.js';
import type { KeyOwner } from '../../../service/bucket-layout/bucket-layout.js';
import { UnreadableFile, type LiveFormat } from '../../../service/bucket-layout/live-format.js';
import { stoppingNodes } from './findings.js';
import type { Share } from './budget.js';
import type { CheckLimits } from './options.js';
import { joinParts, type ParseAnswer, type ParsedFiles } from './parse-file.js';
import type { ReadAhead } from './read-ahead.js';
import type { Report } from './report.js';

/** What the parts of the check of one stream share. */
export interface CheckContext {
  readonly lister: Lister;
  readonly readAhead?: ReadAhead | undefined;
  readonly format: LiveFormat;
  readonly prefix: string;
  readonly owner: KeyOwner;
  readonly share: Share;
  readonly limits: CheckLimits;
  readonly report: Report;
  readonly releasedNodeUrls?: (() => readonly string[]) | undefined;
  readonly storeNowMs: () => number;
  /** The upload of an object that is older than this was completely recorded before the check began. */
  readonly settledMs: number;
  /** Throws the reason of the signal. */
  readonly takeTurn: () => Promise<void>;
}

/** `unusable`: the report has the reason. */
export type Read<T> = T | 'absent' | 'unusable';

const TRIES_MAX = 2;
/** A file may grow between its listing and its download. */
const GROWTH_BYTES = 2 ** 20;

/** For a file that cannot be parsed, and is too young to count as damage. */
export function unsettledReason(reason: string, kind: keyof ParsedFiles): string {
  const effect = kind === 'manifest' ? '' : ' If it stays as it is, it can keep Parseable from starting.';
  return `${reason}. The file may still be changing.${effect} To judge it now, add --settle-time 0s to the check`;
}

export async function readMetadata<Kind extends keyof ParsedFiles>(
  context: CheckContext,
  listed: Listed,
  kind: Kind,
): Promise<Read<ParsedFiles[Kind]>> {
  const { report } = context;
  const { key, sizeBytes } = listed;
  try {
    for (let tries = 1; ; tries++) {
      const read = await readOnce(context, listed, kind);
      if (!(read instanceof UnreadableFile)) return read;
      // On a local disk a reader can see a file that is half written.
      const isFinal = read.fault === 'oversized' || (await writtenMs(context, key)) < context.settledMs;
      if (!isFinal && tries < TRIES_MAX) continue;
      const reason = `${JSON.stringify(key)} ${read.message}`;
      if (isFinal) {
        const finding = read.fault === 'corrupt' ? 'CORRUPT_METADATA' : 'OVERSIZED_METADATA';
        const stopsNodes = read.fault === 'corrupt' && kind !== 'manifest';
        const file = { key, sizeBytes, note: read.message };
        report.add({
          kind: finding,
          file: stopsNodes ? stoppingNodes(file) : file,
          circumstance: kind === 'schema' ? kind : undefined,
        });
        report.incomplete.addLasting(reason);
      } else report.incomplete.add(unsettledReason(reason, kind));
      return 'unusable';
    }
  } catch (error) {
    if (!(error instanceof ListingFailed)) throw error;
    report.incomplete.add(`reading ${JSON.stringify(key)}: ${error.error?.message ?? error.message}`);
    return 'unusable';
  }
}

/** Lists the object as of now. Throws ListingFailed. */
export async function currentObject(lister: Lister, key: string): Promise<Listed | undefined> {
  return (await lister.peek(key, 1)).find((object) => object.key === key && object.current);
}

/** When the object was last written, as of now. Infinity: it does not exist. Throws ListingFailed. */
export async function writtenMs({ lister }: CheckContext, key: string): Promise<number> {
  return (await currentObject(lister, key))?.lastModifiedMs ?? Infinity;
}

async function readOnce<Kind extends keyof ParsedFiles>(
  context: CheckContext,
  { key, sizeBytes }: Listed,
  kind: Kind,
): Promise<ParsedFiles[Kind] | 'absent' | UnreadableFile> {
  const { share, limits, takeTurn } = context;
  const tooLarge = (): UnreadableFile =>
    new UnreadableFile('oversized', `has more than ${limits.storedBytesMax} bytes`);
  if (sizeBytes > limits.storedBytesMax) return tooLarge();
  let reservedBytes = Math.min(sizeBytes + GROWTH_BYTES, limits.storedBytesMax);
  for (;;) {
    const wasLarge = share.isLarge;
    const answer = await downloadAndParse(context, key, kind, reservedBytes);
    if (answer === 'absent') return answer;
    if (answer === 'grown') {
      if (reservedBytes === limits.storedBytesMax) return tooLarge();
      reservedBytes = limits.storedBytesMax;
    } else if (answer.kind === 'noRoom') {
      if (wasLarge)
        return new UnreadableFile(
          'oversized',
          'names too many files, together with the others in its folder',
        );
      await share.enlarge();
    } else if (answer.kind === 'unreadable') return new UnreadableFile(answer.fault, answer.message);
    else {
      share.holdResult(
        key,
        answer.parts.reduce((sum, { length }) => sum + length, 0),
      );
      return joinParts<Kind>(answer.parts, takeTurn);
    }
  }
}

/** `grown`: the file has more than `reservedBytes`. */
function downloadAndParse(
  { lister, readAhead, owner, share, limits }: CheckContext,
  key: string,
  kind: keyof ParsedFiles,
  reservedBytes: number,
): Promise<ParseAnswer | 'absent' | 'grown'> {
  const { budget, signal } = share;
  return budget.storedBytes.run(reservedBytes, signal, async () => {
    let bytes: Uint8Array | undefined;
    try {
      bytes = (await readAhead?.take(key)) ?? (await lister.get(key, reservedBytes));
    } catch (error) {
      if (error instanceof ListingFailed && error.isTooLarge) return 'grown';
      throw error;
    }
    if (bytes === undefined) return 'absent';
    const { decodedBytesMax } = limits;
    return budget.parser.parse(
      { kind, stream: owner, decodedBytesMax, resultBytesMax: share.roomFor(key) },
      bytes,
      signal,
    );
  });
}
