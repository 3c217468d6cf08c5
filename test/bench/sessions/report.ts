/** What a process of ingest nodes prints as a line of JSON, five times a second. */
export interface Report {
  /** The nodes that have a session, and no upload that waits. */
  readonly readyNodes: number;
  /** Every node has renewed its lease and heard from its watch since this time of the wall clock. */
  readonly servedSinceMs: number;
  /** The longest wait of an upload that still waits, or has begun since the previous report. */
  readonly waitMs: number;
  /** The same for creating a stream and uploading to it. Only the library's nodes do that. */
  readonly newStreamMs?: number;
  /** How many such uploads have succeeded since the process started. */
  readonly newStreams?: number;
  /** How much later than planned this report was made. */
  readonly lateMs: number;
  /** Since the process started. */
  readonly lostSessions: number;
  /** Calls, connections and failures since the previous report. */
  readonly counts: Readonly<Record<string, number>>;
}

/** The argument of `library-nodes/main.ts`, as JSON. */
export interface LibrarySettings {
  readonly libraryUrl: string;
  readonly nodes: number;
  readonly rampMs: number;
  readonly streamName: string;
  readonly client: {
    readonly endpoints: readonly string[];
    readonly tls: { readonly caFile: string };
    readonly tokenFile: string;
  };
}
