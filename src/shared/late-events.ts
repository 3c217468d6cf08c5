/**
 * What a gateway reports about events for deleted streams, for the last look (P14). The field of the report is `refused_events`,
 * because earlier gateways refused such events.
 */

/** In one report. */
export const LATE_STREAMS_MAX = 100;

/** The latest event that a client has sent to a DELETED stream. */
export interface LateEvent {
  readonly incarnation: number;
  /** In whole milliseconds. */
  readonly agoMs: number;
}
