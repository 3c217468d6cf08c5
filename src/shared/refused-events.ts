/** What a gateway reports about events for deleted streams, for the alarm EVENTS_REFUSED. */
import { MINUTE_MS } from './time-units.js';

/** In one report. */
export const REFUSED_STREAMS_MAX = 100;
/** The alarm outlasts the last event by this time, so that it stays between two batches of a shipper. */
export const REFUSAL_SHOWN_MS = 5 * MINUTE_MS;

/** A deleted stream for which events were refused. */
export interface RefusedEvents {
  readonly incarnation: number;
  /** The time since the last one, in whole milliseconds. */
  readonly agoMs: number;
}
