/**
 * Finds out whether somebody else's data lies below the prefix. The gate refuses every further request once this file
 * has found some (P13). Each listed key is checked before any key of its page is deleted. In key order, the marker of a tenant and
 * the metadata of a stream come before their data. Of several findings the gravest counts, in whichever order the keys arrive.
 *
 *   found                                                             belongs to
 *   a tenant's marker, a complete stream, a backup                    somebody else
 *   an object in a dot folder that is older than the stream           perhaps another program
 *   an object in a numbered folder that is older than the stream      perhaps another program, which has years or shards
 *   after a restore: an object that is newer than the grace period    perhaps an incarnation that the backup does not contain
 *
 * `incarnation-verifier.ts` finds the incarnations that Parseable begins outside Sexton.
 */
import type { KeyRules } from '../../bucket-layout/bucket-layout.js';
import { endsInIncarnation } from '../../bucket-layout/default-layout.js';
import { foreignSignOf, isInDotFolder } from '../../bucket-layout/foreign-data.js';
import { SKEW_MS } from '../../bucket-layout/incarnation-of-metadata.js';
import { UPLOAD_MARGIN_MS } from '../../bucket-layout/late-uploads.js';
import { layoutOf, WRITER_LAYOUT } from '../../bucket-layout/layouts.js';
import { mayHaveLostSuccessor } from '../../catalog/cluster/after-restore.js';
import { dotSegmentViolations } from '../../catalog/names.js';
import { firstDeadlineOf, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { StreamRecord } from '../../catalog/types.js';
import { compareKeys } from '../../objectstore/key-order.js';
import { retryCommand, shownKey, undeleteCommand } from '../command-text.js';
import { storeOffsetMs, type PurgeEnvironment } from '../environment.js';
import { PossibleSuccessor, PurgeFailure } from '../failure.js';
import type { IncarnationVerifier } from './incarnation-verifier.js';

const NUMBERED_FOLDER = /^\d+\//;

/** The last look lets a possible successor pass, and an operator may discard a doubt. Neither may hide a graver finding. */
const GRAVITY = { nothing: 0, successor: 1, doubt: 2, foreign: 3 };

export class Occupants {
  readonly #stream: StreamRecord;
  readonly #keyRules: KeyRules;
  readonly #verifier: IncarnationVerifier;
  /** The store's clock minus real time. */
  readonly #offsetMs: number;
  readonly #isDiscarded: boolean;
  readonly #isRestored: boolean;
  readonly #inheritedBeforeMs: number;
  readonly #olderBeforeMs: number;
  readonly #olderKeys: { dot?: string; numbered?: string } = {};
  #found: PurgeFailure | PossibleSuccessor | undefined;
  #gravest = { gravity: GRAVITY.nothing, key: '' };
  /** Describes {@link found} if an operator may discard it. */
  doubt: string | undefined;

  constructor(
    env: PurgeEnvironment,
    stream: StreamRecord,
    keyRules: KeyRules,
    verifier: IncarnationVerifier,
  ) {
    this.#stream = stream;
    this.#keyRules = keyRules;
    this.#verifier = verifier;
    this.#offsetMs = storeOffsetMs(env);
    const discardsDotFolders = stream.state !== 'PURGED' && stream.purge.discardsDotFolders === true;
    // Below an adopted prefix of the default layout, everything belonged to one stream.
    this.#inheritedBeforeMs =
      discardsDotFolders || endsInIncarnation(stream.prefix) ? -Infinity : stream.createTimeMs - SKEW_MS;
    this.#olderBeforeMs = stream.createTimeMs - env.committedAheadMs() - UPLOAD_MARGIN_MS;
    this.#isDiscarded = stream.state !== 'PURGED' && stream.purge.discardNewWrites;
    this.#isRestored = !this.#isDiscarded && mayHaveLostSuccessor(stream, env.cluster.lostRevisions());
    // Catalogs of earlier versions accepted such a prefix.
    if (dotSegmentViolations(stream.prefix).length > 0) {
      this.#gravest = { gravity: GRAVITY.foreign, key: '' };
      this.#found = this.#refusal(
        'the prefix is a dot folder or lies in one, and Sexton never deletes there',
      );
    }
  }

  /** What ends the attempt. Undefined: nothing was found so far. */
  get found(): PurgeFailure | PossibleSuccessor | undefined {
    return this.#found;
  }

  /** Metadata of the deleted incarnation proves that the old cluster never finished the purge, because it is deleted last (P7). */
  get mayHaveSuccessor(): boolean {
    return this.#isRestored && !this.#verifier.sawMetadata;
  }

  /** For each listed object, version and upload. `isCurrent`: false for an older version and an upload. */
  saw(key: string, writtenMs: number, isCurrent: boolean): void {
    const stream = this.#stream;
    const timeMs = writtenMs - this.#offsetMs;
    const relative = key.slice(stream.prefix.length);
    // The time 0 stands for one that the store does not know.
    const isOlder = writtenMs > 0 && timeMs < this.#olderBeforeMs;
    if (isOlder && this.#mayBeAnothers(relative)) this.#sawOlder('numbered', key);
    if (!stream.prefixReusable) return;
    if (isCurrent && timeMs < this.#inheritedBeforeMs && isInDotFolder(this.#keyRules, relative))
      this.#sawOlder('dot', key);
    const sign = foreignSignOf(this.#keyRules, relative);
    if (isCurrent && sign !== undefined) this.sawForeign(key, sign);
    // A successor begins after the fence of the prefix, which ends more than SKEW_MS after the grace period (P11).
    else if (
      this.mayHaveSuccessor &&
      timeMs > firstDeadlineOf(stream) + SKEW_MS &&
      this.#takesLead(GRAVITY.successor, key)
    )
      this.#found = new PossibleSuccessor(firstDeadlineOf(stream) + 2 * SKEW_MS + this.#offsetMs, key);
  }

  sawForeign(key: string, sign: string): void {
    if (this.#takesLead(GRAVITY.foreign, key)) this.#found = this.#refusal(`${shownKey(key)} is ${sign}`);
  }

  /** One answer discards both kinds of folder, so the text names the first key of each. */
  #sawOlder(kind: 'dot' | 'numbered', key: string): void {
    const known = this.#olderKeys[kind];
    if (this.#gravest.gravity > GRAVITY.doubt || (known !== undefined && compareKeys(known, key) <= 0))
      return;
    this.#gravest = { gravity: GRAVITY.doubt, key };
    this.#olderKeys[kind] = key;
    const keys = [...new Set(Object.values(this.#olderKeys))].sort(compareKeys).map(shownKey);
    this.#found = this.#refusal(
      `${keys.join(' and ')} ${keys.length === 1 ? 'is' : 'are'} older than the stream, so another program may have used this folder before`,
      true,
    );
  }

  /** Records the finding if it is the gravest so far. Among equals the first key wins, so that each look names the same one. */
  #takesLead(gravity: number, key: string): boolean {
    const lead = gravity - this.#gravest.gravity || compareKeys(this.#gravest.key, key);
    if (lead > 0) this.#gravest = { gravity, key };
    return lead > 0;
  }

  /** In a bucket that has `web/2025/`, the stream `web` can get the incarnation 2025. Beside Parseable it gets all of `web/`. */
  #mayBeAnothers(relative: string): boolean {
    const stream = this.#stream;
    if (this.#isDiscarded) return false;
    if (!stream.prefixReusable) return true;
    // An adoption as deleted has judged the contents.
    const wasAlive = tombstoneOf(stream).deleteTimeMs > stream.createTimeMs;
    return wasAlive && layoutOf(stream) === WRITER_LAYOUT && NUMBERED_FOLDER.test(relative);
  }

  #refusal(seen: string, mayDiscard = false): PurgeFailure {
    const stream = this.#stream;
    this.doubt = mayDiscard ? seen : undefined;
    if (stream.state === 'PURGED') return new PurgeFailure('METADATA_UNCLEAR', seen);
    const advice = [
      `nothing ${stream.state === 'DELETED' ? '' : 'more '}is deleted below ${JSON.stringify(stream.prefix)}: ${seen}`,
      `Move that data away, and run \`${retryCommand(stream)}\``,
      ...(mayDiscard ? ['To purge that data too, add --discard-new-writes'] : []),
      ...(stream.state === 'DELETED' ? [`To keep the stream, run \`${undeleteCommand(stream)}\``] : []),
    ];
    return new PurgeFailure('METADATA_UNCLEAR', advice.join('. '));
  }
}
