/** The inputs and answers of the calls on the cluster that are not the plain form of a message. */

/** The member to add. */
export interface AddMemberInput {
  /** `host:port` at which clients and members reach the new member. */
  readonly address: string;
  /** Default: the next id that was never used. */
  readonly memberId?: number;
  /** Accept only this data directory as the member. Default: the first one that answers at the address with this id. */
  readonly directoryId?: string;
}

/** The result of a linearizable read through one endpoint. */
export type HealthAnswer =
  | { readonly endpoint: string; readonly healthy: true; readonly tookMs: number }
  | {
      readonly endpoint: string;
      readonly healthy: false;
      readonly tookMs: number;
      /** The error of the read: UNREACHABLE, NO_LEADER, … */
      readonly error: Error;
    };
