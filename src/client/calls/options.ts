/** What can be set for a single call. */
import type { CallOptions } from './call-runner.js';
import type { Consistency } from '../types.js';

/** The options of a call that changes something. */
export interface WriteOptions extends CallOptions {
  /**
   * A UUID that makes it safe to repeat the call. The cluster executes the same id with the same content only once, on
   * whichever node. It remembers an id for an hour or for 200,000 requests, whichever ends first.
   * Default: a new id for each call, used for all its tries. Set your own to be
   * able to repeat the call after OUTCOME_UNKNOWN or after a crash.
   */
  readonly requestId?: string;
}

/** The options of a write that can also be tried without effect. */
export interface ValidatedWriteOptions extends WriteOptions {
  /** Check the request, but change nothing. */
  readonly validateOnly?: boolean;
}

/** The options of a create. */
export interface CreateOptions extends ValidatedWriteOptions {
  /**
   * Called with a text for people if the cluster chose an unusual prefix, if the chosen prefix may be wrong, or if
   * objects already exist below the prefix. For the last check the node lists the prefix first, which takes at most 2
   * s.
   */
  readonly onNote?: (note: string) => void;
}

/** The options of a hold, a pause, their ends, an undelete or a change of the policy. */
export interface ProtectOptions extends WriteOptions {
  /**
   * Called with a text for people if the change is not recorded in the backup location yet. It is in force all the same, but a
   * rollback of all disks could lose it unnoticed.
   */
  readonly onNote?: (note: string) => void;
}

/** The options of a read. */
export interface ReadOptions extends CallOptions {
  /** Default 'linearizable'. */
  readonly consistency?: Consistency;
}
