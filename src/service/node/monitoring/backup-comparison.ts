/**
 * Finds out whether this member has the leader's backup location. Paths and endpoints cannot show that, so the leader names its
 * newest backup in its reports, and the others look for it. The result is only for an alarm.
 *
 * Bounds: one listing at a time. Nothing waits for it.
 */
import type { MemberId } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';

/** A mount can vanish, and credentials can expire. */
const LOOK_AGAIN_MS = 5 * MINUTE_MS;
const RETRY_MS = 10 * SECOND_MS;
/** The leader names a backup only for this long after it has listed it. An idle leader lists once a minute. */
const NAMED_FOR_MS = 75 * SECOND_MS;
/** This is longer, so that a location which fails for everybody is no difference. NFS may also cache a listing for a minute. */
const PROBLEM_AFTER_MS = 90 * SECOND_MS;
const NO_ANSWER = 'the listing gets no answer. Check that mount or store on this member';
const NOT_LISTED =
  'either the two have separate locations, even if the paths are equal, or listings are cached. Give all members one shared volume without such a cache, or one bucket and prefix';

export interface ListedBackup {
  readonly name: string;
  /** The monotonic time at which a listing has last shown it. */
  readonly listedMs: number;
}

export interface BackupLocation {
  /** It never contains credentials. */
  readonly description: string;
  /** The newest backup that this member has saved in its present term as the leader. */
  newest(): ListedBackup | undefined;
  has(name: string): Promise<boolean>;
}

export interface NamedBackup {
  readonly leader: MemberId;
  readonly name: string;
}

export class BackupComparison {
  readonly #location: BackupLocation;
  readonly #clock: Clock;
  readonly #fatal: (error: unknown) => void;
  /** All times are monotonic. */
  #found: { readonly name: string; readonly atMs: number } | undefined;
  #unseen: { readonly leader: MemberId; readonly sinceMs: number; cause: string } | undefined;
  /** Infinity while a listing runs. */
  #lookAtMs = -Infinity;

  constructor(location: BackupLocation, clock: Clock, fatal: (error: unknown) => void) {
    this.#location = location;
    this.#clock = clock;
    this.#fatal = fatal;
  }

  /** The backup that the others should see. */
  get ownBackup(): string | undefined {
    const { name, listedMs = -Infinity } = this.#location.newest() ?? {};
    return this.#clock.monotonicMs() - listedMs < NAMED_FOR_MS ? name : undefined;
  }

  /** A clause whose subject is this member. */
  get problem(): string | undefined {
    const unseen = this.#unseen;
    if (unseen === undefined || this.#clock.monotonicMs() - unseen.sinceMs < PROBLEM_AFTER_MS)
      return undefined;
    return `does not see the newest backup of member ${unseen.leader} in its --backup-to ${this.#location.description}: ${unseen.cause}`;
  }

  tick(named: NamedBackup | undefined): void {
    const nowMs = this.#clock.monotonicMs();
    if (named?.leader !== this.#unseen?.leader) this.#unseen = undefined;
    if (named === undefined) return;
    if (named.name === this.#found?.name && nowMs - this.#found.atMs < LOOK_AGAIN_MS) return;
    this.#unseen ??= { leader: named.leader, sinceMs: nowMs, cause: NO_ANSWER };
    if (nowMs >= this.#lookAtMs) this.#look(named.name).catch(this.#fatal);
  }

  async #look(name: string): Promise<void> {
    this.#lookAtMs = Infinity;
    let cause = NOT_LISTED;
    try {
      if (await this.#location.has(name)) {
        this.#found = { name, atMs: this.#clock.monotonicMs() };
        this.#unseen = undefined;
      }
    } catch (error) {
      if (isUnrecoverable(error)) throw error;
      cause = errorText(error);
    }
    if (this.#unseen !== undefined) this.#unseen.cause = cause;
    this.#lookAtMs = this.#clock.monotonicMs() + RETRY_MS;
  }
}
