// Original file: proto/sexton/v1/check.proto


/**
 * Each incarnation of one name that still has data. Parseable's internal streams, such as `pstats`,
 * may be named too. They have the incarnation 0.
 */
export interface CheckTarget {
  'tenant'?: (string);
  /**
   * Required.
   */
  'name'?: (string);
}

/**
 * Each incarnation of one name that still has data. Parseable's internal streams, such as `pstats`,
 * may be named too. They have the incarnation 0.
 */
export interface CheckTarget__Output {
  'tenant': (string);
  /**
   * Required.
   */
  'name': (string);
}
