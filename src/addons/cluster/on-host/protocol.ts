/**
 * What the operator's program asks of the program on a host, and what that answers. Both are JSON, on stdin and stdout. The two
 * programs may be of different releases, so fields are only ever added.
 */
import type { Variables } from '../member-env.js';

export interface Requests {
  /** Tests the store and the names of `peers` with these settings, as the service's user. */
  readonly check: { readonly env: Variables; readonly peers: readonly string[] };
  /** The second half of `check`, in a process that has the settings. */
  readonly checkHere: { readonly peers: readonly string[] };
  /** Runs a command of the program with these settings, as the service's user. */
  readonly command: { readonly env: Variables; readonly args: readonly string[] };
  /** Writes the settings, and restarts nothing. */
  readonly write: { readonly env: Variables };
  /** Switches to these settings and to this program, and restarts the member. */
  readonly start: { readonly env: Variables };
  /** The same, but it waits for the member, and puts the old state back if the member does not become ready. */
  readonly restart: { readonly env: Variables };
  /** Waits for the member after `start`. */
  readonly awaitReady: { readonly env: Variables };
}

export interface Answers {
  readonly check: CheckResult;
  readonly checkHere: CheckResult;
  readonly command: CommandResult;
  readonly write: object;
  readonly start: object;
  readonly restart: { readonly failure?: StartFailure; readonly wayBackFailure?: StartFailure };
  readonly awaitReady: { readonly failure?: StartFailure };
}

export type Request = { [Kind in keyof Requests]: Requests[Kind] & { readonly kind: Kind } }[keyof Requests];

export interface CheckResult {
  readonly unknownPeers: readonly string[];
  readonly storeProblem?: string;
  /** The cluster in the bucket's marker. Absent: there is no marker, or it could not be read. */
  readonly owner?: string;
}

export interface CommandResult {
  /** Null: a signal has ended it. */
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface StartFailure {
  readonly cause: string;
  /** Absent: the member still runs. */
  readonly exitStatus?: number;
}
