// Original file: proto/sexton/v1/check.proto

import type { RepairStep as _sexton_v1_RepairStep, RepairStep__Output as _sexton_v1_RepairStep__Output } from '../../sexton/v1/RepairStep.js';

/**
 * See RepairStream.
 */
export interface RepairStreamResponse {
  /**
   * Empty: the stream has no dangling entry.
   */
  'steps'?: (_sexton_v1_RepairStep)[];
  /**
   * For people: what completes the repair, in one or more lines. Empty: nothing will.
   */
  'nextStep'?: (string);
}

/**
 * See RepairStream.
 */
export interface RepairStreamResponse__Output {
  /**
   * Empty: the stream has no dangling entry.
   */
  'steps': (_sexton_v1_RepairStep__Output)[];
  /**
   * For people: what completes the repair, in one or more lines. Empty: nothing will.
   */
  'nextStep': (string);
}
