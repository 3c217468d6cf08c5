/**
 * Collects the notices while this member leads. It stores nothing: a new leader reads the last hour of the catalog again, apart from
 * what it has read itself. What a member has collected, it also posts after it has lost the lead.
 */
import type { RecentChanges } from '../../service/node/calls/recent-changes.js';
import type { SextonNode } from '../../service/node/node.js';
import type { Clock } from '../../shared/clock.js';
import type { Revision } from '../../shared/ids.js';
import { HOUR_MS, MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';
import { type Digest, NOTICE_KINDS, withNotice } from './digest.js';
import type { Sender } from './message.js';
import { noticeMessage, type Present } from './notice-message.js';
import type { News } from './webhook.js';

const REREAD_MS = HOUR_MS;
/** A notice waits this long for the other deletes of the same command. */
const GATHER_MS = 15 * SECOND_MS;
/** The search reads half a day of the purge queue. */
const REMINDERS_EVERY_MS = 10 * MINUTE_MS;

export interface NoticeNewsDeps {
  readonly sender: Sender;
  readonly node: Pick<SextonNode, 'leadingTerm' | 'recentChanges'>;
  /** The cluster's. */
  readonly clock: Clock;
  readonly willFree: Present['willFree'];
}

export class NoticeNews {
  readonly #deps: NoticeNewsDeps;
  /** How far the catalog is read, and in which term. */
  #read: { readonly term?: number; readonly revision: Revision; readonly remindedMs: number } = {
    revision: 0,
    remindedMs: 0,
  };
  #digest: Digest = new Map();
  #mayRepeat = false;
  #newsSinceMs: number | undefined;

  constructor(deps: NoticeNewsDeps) {
    this.#deps = deps;
  }

  /** Undefined: no message is due. */
  async look(): Promise<News | undefined> {
    const { node, sender, clock, willFree } = this.#deps;
    const term = node.leadingTerm;
    if (term === undefined && this.#digest.size === 0) return undefined;
    return node.recentChanges(async (changes) => {
      if (term !== undefined) await this.#collect(changes, term);
      if (this.#digest.size === 0) return undefined;
      this.#newsSinceMs ??= clock.monotonicMs();
      if (clock.monotonicMs() - this.#newsSinceMs < GATHER_MS) return undefined;
      const present = { ...changes, willFree, mayRepeat: this.#mayRepeat };
      return {
        message: noticeMessage(sender, this.#digest, present, clock.wallMs()),
        posted: () => {
          this.#digest = new Map();
          this.#mayRepeat = false;
          this.#newsSinceMs = undefined;
        },
      };
    });
  }

  /** Changes nothing if a read fails. */
  async #collect(changes: RecentChanges, term: number): Promise<void> {
    const nowMs = Math.floor(this.#deps.clock.wallMs());
    const sinceMs = term === this.#read.term ? 0 : nowMs - REREAD_MS;
    let digest = this.#digest;
    if (changes.revision > this.#read.revision)
      for await (const change of changes.after(this.#read.revision, sinceMs)) {
        const kind = NOTICE_KINDS.find((each) => each === change.kind);
        if (kind !== undefined) digest = withNotice(digest, kind, change);
      }
    // The previous leader may have searched for reminders that much earlier.
    let remindedMs = Math.max(this.#read.remindedMs, sinceMs - REMINDERS_EVERY_MS);
    if (nowMs - remindedMs >= REMINDERS_EVERY_MS) {
      for await (const change of changes.reminders(remindedMs, nowMs))
        digest = withNotice(digest, 'REMINDER', change);
      remindedMs = nowMs;
    }
    if (term !== this.#read.term && digest !== this.#digest) this.#mayRepeat = true;
    this.#digest = digest;
    this.#read = { term, revision: changes.revision, remindedMs };
  }
}
