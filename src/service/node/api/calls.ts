/** Types that all calls to a node share. Refused calls reject with SextonError. */
import type { Command, SessionRecord, StreamRecord } from '../../catalog/types.js';
import type { LogIndex } from '../../../shared/ids.js';
import type { Span } from '../../../shared/tracing.js';

export interface CallContext {
  /** Fires when the caller has cancelled, its deadline has passed, or the node stops. */
  readonly signal: AbortSignal;
  /** How long the caller still waits, in milliseconds. Infinity = no deadline, but proposalTimeoutMs still applies. */
  readonly deadlineMs: number;
  /** The call's span. Undefined: tracing is off. */
  readonly span?: Span | undefined;
}

export type Consistency = 'linearizable' | 'local';

export interface ProposeOptions extends CallContext {
  /** Undefined: none. */
  readonly requestId: string | undefined;
}

/** The result of a command. Refusals by the catalog reject with SextonError instead. */
export interface ProposeResult {
  readonly stream: StreamRecord | undefined;
  /** Of session commands. */
  readonly session?: SessionRecord | undefined;
  readonly changed: boolean;
  /** Index of the entry. */
  readonly index: LogIndex;
}

/** Changes of the catalog. */
export interface CommandsApi {
  /** Proposes here or through the leader; resolves once applied on this node. */
  propose(command: Command, options: ProposeOptions): Promise<ProposeResult>;
  /** Validates against applied state without proposing (AIP-163): what `propose` would answer now. */
  validate(command: Command, context: CallContext): Promise<StreamRecord | undefined>;
}
