/**
 * The events that invariants can observe. The world calls these functions while it runs. Each invariant implements the ones
 * that it needs, and reports a violation through `fail`. Nothing here changes the system.
 */
import type {
  Command,
  Incarnation,
  Revision,
  SessionId,
  StreamRecord,
} from '../../src/service/catalog/types.js';
import type { PeerItem } from '../../src/service/transport/transport.js';
import type { DeleteOutcome, DeleteTarget } from '../../src/service/objectstore/object-store.js';
import type { Configuration, LogIndex, MemberId, Role, Term } from '../../src/service/raft/types.js';
import type { LogBatch } from '../../src/service/storage/node-storage.js';
import type { Committed, CommittedLog } from './committed-log.js';
import type { LogMirror } from './log-mirror.js';
import type { SimulatedBucket } from './object-store.js';

/** A data directory, and the process that runs on it, if there is one. */
export interface ObservedMachine {
  readonly member: MemberId;
  readonly host: string;
  /** Everything that was given to the disk. */
  readonly written: LogMirror;
  /** Everything that the disk has confirmed. */
  readonly durable: LogMirror;
  /** Everything that a replaced disk had confirmed. Acknowledgements of it may still be on the way. */
  readonly durableBeforeWipe: LogMirror | undefined;
  readonly isUp: boolean;
  /** An incarnation in the state that this node has applied now. */
  appliedStream(incarnation: number): StreamRecord | undefined;
  /** Undefined while the node is down or starting. */
  readonly status:
    | {
        readonly role: Role;
        readonly term: Term;
        readonly leader: MemberId | undefined;
        readonly commitIndex: LogIndex;
        readonly appliedIndex: LogIndex;
        readonly lastIndex: LogIndex;
        readonly configuration: Configuration;
      }
    | undefined;
}

export interface ObservedWorld {
  readonly machines: readonly ObservedMachine[];
  readonly committed: CommittedLog;
  readonly bucket: SimulatedBucket;
  /** True if there are nodes that know nothing about tombstones and may upload at any time. */
  readonly hasParseable: boolean;
}

/** A delete request when it leaves a purger. */
export interface SentDelete {
  readonly machine: ObservedMachine;
  /** The term of the leadership under which the purger works. */
  readonly term: Term;
  readonly targets: readonly DeleteTarget[];
  /** A quorum round trip began after the request was prepared, and ended before the request was sent. */
  readonly confirmedSincePrepared: boolean;
  /** P12: the metadata below a stream's prefix was completely listed after that round trip. */
  readonly lookedSinceConfirmed: (prefix: string) => boolean;
  /** The true time at which the last complete listing of the metadata began. Undefined: there was none. */
  readonly lookedMs: (prefix: string) => number | undefined;
  /** The time after which the store refuses the request, by the sender's calculation. */
  readonly expiresAtMs: number;
}

export interface ProposedByPurger {
  readonly machine: ObservedMachine;
  readonly term: Term;
  readonly command: Command;
  /** For `markPurged`: which complete listings of the prefix were empty, and began after the last delete had ended. */
  readonly provenEmpty: {
    readonly objects: boolean;
    readonly versions: boolean;
    readonly uploads: boolean;
    /** P12: the prefix is not empty, but the metadata belongs to a new incarnation, and a complete listing showed no older object. */
    readonly butNewIncarnation: boolean;
  };
}

export interface AdmittedUpload {
  readonly key: string;
  readonly sessionId: SessionId;
  readonly incarnation: Incarnation;
  /** The node had seen all changes up to this revision. */
  readonly viewRevision: Revision;
}

/** A file that a writer no longer keeps. */
export interface DoneFile {
  readonly streamName: string;
  /** What was committed when the writer got the file. */
  readonly arrivalRevision: Revision;
  /** Undefined: the writer has discarded the file. */
  readonly storedIn: Incarnation | undefined;
}

/** A permanent refusal. The holder of the session must not ask again. */
export interface RefusedSession {
  readonly sessionId: SessionId;
  readonly refusal: string;
}

export interface Checks {
  /** Called after recovery, before the node takes part. `applied` and `digest` are the recovered values. */
  opened?(
    machine: ObservedMachine,
    found: {
      readonly appliedIndex: LogIndex;
      readonly digest: string;
      readonly hardState: LogMirror['hardState'];
      readonly lastIndex: LogIndex;
      readonly termAt: (index: LogIndex) => Term | undefined;
      readonly start: LogIndex;
    },
  ): void;
  /** Called when a batch is given to the disk. */
  written?(machine: ObservedMachine, batch: LogBatch): void;
  /** Called when the disk reports that a batch is durable. */
  persisted?(machine: ObservedMachine, batch: LogBatch): void;
  applied?(machine: ObservedMachine, index: LogIndex, digest: string): void;
  /** Called when role or term have changed. */
  role?(machine: ObservedMachine, role: Role, term: Term): void;
  commitMoved?(machine: ObservedMachine, from: LogIndex, to: LogIndex): void;
  /** Called once for each index, in order, when the first leader commits it. */
  committed?(machine: ObservedMachine, committed: Committed): void;
  sent?(machine: ObservedMachine, to: MemberId, item: PeerItem): void;
  deleteSent?(request: SentDelete): void;
  /** The store's outcome for each key, as the purger got it. */
  deleteAnswered?(targets: readonly DeleteTarget[], outcomes: readonly DeleteOutcome[]): void;
  uploadAborted?(key: string): void;
  /** Called when the bucket executes the delete. */
  deleteApplied?(keys: readonly string[]): void;
  proposedByPurger?(proposal: ProposedByPurger): void;
  /** Called when the session of an ingest node allows an upload to begin. */
  guardAdmits?(upload: AdmittedUpload): void;
  /** Called when a writer that follows the manual has stored or discarded a file. */
  fileDone?(file: DoneFile): void;
  /** Called for a refusal while the holder's lease was valid. */
  sessionRefused?(refused: RefusedSession): void;
  /** Called when an object appears in the bucket. */
  uploadApplied?(key: string): void;
  /** Called when all faults have ended and no more requests will follow. */
  end?(): void;
}

export interface Invariant {
  /** The usual name in the literature, or a description. */
  readonly name: string;
  /** The place in which the invariant is defined. */
  readonly source: string;
  readonly watch: (world: ObservedWorld, fail: (facts: string) => never) => Checks;
}
