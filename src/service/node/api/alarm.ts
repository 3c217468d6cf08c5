/** Conditions that need an operator, as status shows them. */
import type { MemberId } from '../../raft/types.js';
import { ALARMS } from '../../../shared/vocabulary/alarm-table.js';

export type AlarmKind = keyof typeof ALARMS;

export const ALARM_KINDS = Object.keys(ALARMS) as readonly AlarmKind[];

/** An alarm that the process around a node has found: about its disk, its certificate, its files or its listeners. */
export interface ProcessAlarm {
  readonly kind: AlarmKind;
  readonly message: string;
}

/** It differs from the other subjects of its kind of alarm, and has no other meaning. */
export type AlarmSubject = number | string;

export interface AlarmView {
  /** UNSPECIFIED: a member with a newer version has reported a kind that this one does not know. */
  readonly kind: AlarmKind | 'UNSPECIFIED';
  /** Undefined: the whole cluster. */
  readonly memberId: MemberId | undefined;
  /** The problem and what to do, in English. */
  readonly message: string;
  /** Wall clock. Undefined: the condition is checked again for each status request. */
  readonly raisedMs: number | undefined;
  /** The streams or deletes that it is about, so that the webhook can post a further one. */
  readonly subjects?: readonly AlarmSubject[];
  /** The catalog shows that the condition is older than the wait of its kind. */
  readonly hasLasted?: true;
}
