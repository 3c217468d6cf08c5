/** This file imports nothing, so that the plain types of the API need no types of Node. The status page uses them in a browser. */

/** The offset of a clock. The error of the measurement is at most `errorMs`. */
export interface ClockMeasurement {
  readonly offsetMs: number;
  readonly errorMs: number;
}
