/**
 * The limits of the gRPC and HTTP servers. `request-sizes.ts` has the size of each method's request. A request above a limit is
 * refused with an error that names it.
 */
export interface ServerLimits {
  /** The size to which a compressed message may expand. Default 4 MiB: the largest request of a client. */
  readonly expandedBytesMax: number;
  /** Mutations in one frame of MutateStreams. Default 1,000, as its proto says. */
  readonly mutationsPerFrameMax: number;
  /**
   * The maximum message size of gRPC itself, which also applies to frames from peers. Above it gRPC answers
   * RESOURCE_EXHAUSTED without details. Default 8 MiB: twice the largest frame between members.
   */
  readonly transportBytesMax: number;
  /**
   * The metadata and the requests of all open calls of clients. Above it, the connection with the most is closed. Default 80 MiB, or
   * 40,000 ordinary calls: four for each possible ingest session.
   */
  readonly openCallBytesMax: number;
  /** Unanswered mutations of one call. At this number, no more frames are read. Default 4,096. */
  readonly mutationsInFlightMax: number;
  /** Calls in one message of MultiplexCalls. Default 1,000, as its proto says. */
  readonly multiplexedPerMessageMax: number;
  /** Unanswered calls of one MultiplexCalls stream. At this number, no more messages are read. Default 4,096. */
  readonly multiplexedInFlightMax: number;
  /** The same for the size of their requests. Default 8 MiB. */
  readonly multiplexedInFlightBytesMax: number;
  /** The approximate maximum size of a message with answers or watch events. Default 256 KiB. */
  readonly responseBytesTarget: number;
  /**
   * The maximum size of a page of streams, so that clients with gRPC's default limit of 4 MiB can read it.
   * Default 3 MiB.
   */
  readonly pageBytesMax: number;
  /**
   * The watches that the principals of a node share: see `streams/watch-quota.ts`. Default 24,000, so that one principal can have a
   * watch for each of the 10,000 possible sessions.
   */
  readonly watchesMax: number;
  /** Events in one watch message. Default 500. */
  readonly watchEventsPerMessageMax: number;
  /** A watch or pipeline ends when its receiver reads nothing for this long. Default 60 s. */
  readonly stalledReceiverMs: number;
  /** The timeout of a health probe's linearizable read. Default 2 s. */
  readonly readProbeTimeoutMs: number;
  /** The interval between health checks. Default 2 s. */
  readonly healthIntervalMs: number;
}

/** All headers of one call or HTTP request, as large JWTs need. Each header of a call counts 32 bytes more, and a call above the limit loses its connection. */
export const METADATA_BYTES_MAX = 64 * 1024;

/** HTTP/2 announces it, and clients hold further calls back. A connection's calls all end in one turn when it breaks. */
export const OPEN_CALLS_PER_CONNECTION_MAX = 4_096;

export const SERVER_LIMITS: ServerLimits = {
  expandedBytesMax: 4 * 1024 * 1024,
  mutationsPerFrameMax: 1000,
  transportBytesMax: 8 * 1024 * 1024,
  openCallBytesMax: 80 * 1024 * 1024,
  mutationsInFlightMax: 4096,
  multiplexedPerMessageMax: 1000,
  multiplexedInFlightMax: 4096,
  multiplexedInFlightBytesMax: 8 * 1024 * 1024,
  responseBytesTarget: 256 * 1024,
  pageBytesMax: 3 * 1024 * 1024,
  watchesMax: 24_000,
  watchEventsPerMessageMax: 500,
  stalledReceiverMs: 60_000,
  readProbeTimeoutMs: 2000,
  healthIntervalMs: 2000,
};
