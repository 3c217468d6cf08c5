/** Why a command of `sexton cluster` has stopped. */

/** The message names the host and the cause, and may have several lines. */
export class ClusterFailure extends Error {
  override readonly name = 'ClusterFailure';
  /** The command to run once the cause is corrected. Undefined: the command that has failed. */
  readonly next: string | undefined;
  /** The command has refused before its first change. */
  readonly isRefusal: boolean;

  constructor(message: string, details: { readonly next?: string; readonly isRefusal?: boolean } = {}) {
    super(message);
    this.next = details.next;
    this.isRefusal = details.isRefusal ?? false;
  }
}

export function refusal(message: string, next?: string): ClusterFailure {
  return new ClusterFailure(message, { isRefusal: true, ...(next !== undefined && { next }) });
}
