/**
 * All that the leader's services know about the nodes behind the sessions. A plain writer only drains (P3): it never objects, confirms
 * nothing, and raises no alarm. Parseable's nodes need more, and `node/parseable/` implements that. A watch lasts for one term.
 */
import type {
  Command,
  CommandResult,
  Revision,
  SessionId,
  SessionRecord,
  StreamRecord,
} from '../../catalog/types.js';
import type { NodesVerdict } from '../../purge/purge-cluster.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { AlarmView } from '../api/alarm.js';
import type { LeaderRetentions } from '../api/retentions-api.js';
import type { NodeReleases, SessionReport } from '../api/session-api.js';
import type { SessionLeases } from './session-leases.js';

/** The events that the session service passes on. */
export interface NodeWatch extends NodeAnswers {
  readonly releases: NodeReleases;
  readonly retentions: LeaderRetentions;
  streamChanged(stream: StreamRecord): void;
  /** The applied state of a session. `record` undefined: the session is gone. */
  learn(id: SessionId, record: SessionRecord | undefined): void;
  /** Called once, when all sessions are known and before the first report. */
  loaded(): void;
  heard(record: SessionRecord, report: SessionReport): void;
  /** Closes the sessions that the reporting one replaces. The report is answered afterwards. */
  replaceOthers(record: SessionRecord, report: SessionReport): Promise<void>;
  /** Called after each check of the leases. Rejects only for bugs and fatal conditions. */
  tick(): Promise<void>;
}

/** Queries. They start no timer, and affect no purge. */
export interface NodeAnswers {
  /** P14: why a DELETED stream may not begin to drain. */
  objectionTo(stream: StreamRecord): Objection | undefined;
  /** P15: the sessions that still have to confirm an emptied stream. */
  unconfirmed(stream: StreamRecord): readonly SessionRecord[];
  verdict(stream: StreamRecord): NodesVerdict;
  conditionOf(session: SessionRecord, stream: StreamRecord): SessionCondition;
  alarms(): readonly AlarmView[];
  /** Whether one of the alarms says why purges wait. */
  explainsWaits(): boolean;
  /** See `PurgeCluster.servesParseable`. */
  servesParseable(): boolean;
}

export interface Objection {
  readonly id: SessionId;
  /** A sentence without a full stop. */
  readonly problem: string;
}

/** The condition of a session that the purge of a stream waits for. */
export interface SessionCondition {
  /** For how long it has been able to work. 0: it is stalled, or not open. */
  readonly workingMs: number;
  /** It may have worked for longer, under an earlier leader. */
  readonly isInherited?: boolean;
  /** It is open but cannot work, and an alarm says so. */
  readonly isStalled: boolean;
  /** Its holder is a gateway, and has gone without closing it. */
  readonly isAbandoned: boolean;
  /** From its last report. */
  readonly objection: string | undefined;
  /** What keeps it from confirming the stream, if that is known. */
  readonly whyUnconfirmed: string | undefined;
}

export interface NodeWatchDeps {
  readonly storage: Pick<NodeStorage, 'catalog' | 'iterateCatalog'>;
  readonly leases: SessionLeases;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly propose: (command: Command) => Promise<CommandResult>;
  /** Whether a purge waits for the drain of this session. */
  readonly isAwaited: (id: SessionId) => boolean;
  readonly onObjectionEnded: () => void;
  /** A session has newly answered for the streams that were emptied at these revisions. */
  readonly onConfirmed: (revisions: ReadonlySet<Revision>) => void;
}

export type WatchNodes = (deps: NodeWatchDeps) => NodeWatch;
