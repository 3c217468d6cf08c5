/**
 * The limit of one encoded request, for every method. Decoding costs up to a hundred times the size in memory, so each limit is
 * close to the largest valid request. It leaves room for a field that is a little too long, which then gets its own error.
 * The tables are total: a method of the proto files without a row does not compile.
 */
import type { Method, PeerMethod } from '../../rpc/methods.js';

const KIB = 1024;
const MIB = 1024 * KIB;

/** A member decodes no larger request before it knows the caller. It is therefore the limit of methods that need no login. */
export const ANONYMOUS_BYTES_MAX = 4 * KIB;

/** Names, labels, tokens, and at most 1,000 numbers. */
const ORDINARY = 32 * KIB;

export const REQUEST_BYTES_MAX: Readonly<Record<Method, number>> = {
  CreateStream: ORDINARY,
  GetStream: ORDINARY,
  ListStreams: ORDINARY,
  WatchStreams: ORDINARY,
  DeleteStream: ORDINARY,
  UndeleteStream: ORDINARY,
  // The proto file promises these two. Each call in MultiplexCalls also has the limit of its own method.
  MutateStreams: MIB,
  MultiplexCalls: MIB,

  OpenSession: ORDINARY,
  // 1,000 streams, each with a sentence of 3 KiB.
  KeepAlive: 4 * MIB,
  CloseSession: ORDINARY,
  ListSessions: ORDINARY,

  HoldStream: ORDINARY,
  ReleaseHold: ORDINARY,
  ApprovePurge: ORDINARY,
  EndGracePeriod: ORDINARY,
  GetPolicy: ORDINARY,
  SetPolicy: ORDINARY,
  ListReceipts: ORDINARY,
  ListHistory: ORDINARY,
  AmendReceipt: ORDINARY,
  RecordLateEvents: ORDINARY,

  ListPurges: ORDINARY,
  RetryPurge: ORDINARY,
  PausePurges: ORDINARY,
  ResumePurges: ORDINARY,
  // Any folder of the bucket can be a blocker.
  FinishRecovery: 4 * MIB,

  AuditStorage: ORDINARY,
  AdoptStream: ORDINARY,
  // 1,000 names with their tenants.
  CheckStreams: 384 * KIB,
  // 4,000 days.
  RepairStream: 64 * KIB,
  // 10,000 ids.
  AcknowledgeDamage: 384 * KIB,
  SuspendRetention: ORDINARY,
  ListRetentionWork: ORDINARY,
  ListUsage: ORDINARY,
  StartScan: ORDINARY,

  GetLeaderStatus: ORDINARY,
  GetNodeStatus: ORDINARY,
  TransferLeadership: ORDINARY,
  AddMember: ORDINARY,
  PromoteMember: ORDINARY,
  RemoveMember: ORDINARY,
  Backup: ORDINARY,
  TestWebhook: ORDINARY,
};

export const PEER_REQUEST_BYTES_MAX: Readonly<Record<PeerMethod, number>> = {
  Authenticate: ANONYMOUS_BYTES_MAX,
  // The addresses and directories of 1,000 members.
  Handshake: MIB,
  OfferSnapshot: MIB,
  // A chunk of 2 MiB.
  InstallSnapshot: 3 * MIB,
  // A batch may exceed its target by one item: 4 MiB and an entry, or 1 MiB and a frame of KeepAlive.
  Connect: 8 * MIB,
  RelayKeepAlives: 8 * MIB,
};

/**
 * The entries of all lists in a client's request. An entry may take a single byte, so a limit of some megabytes does not bound them.
 * The largest frame of KeepAlive has about 31,000.
 */
export const LIST_ENTRIES_MAX = 100_000;
