/** What a purge waits for. Only the leader works that out, and only its lists and its status have the answer. */
import type { PurgeWait, Stream } from '../../client/index.js';
import { hasPurge } from './named-purges.js';

const NOT_TOLD: PurgeWait = {
  kind: 'UNKNOWN',
  message: 'the leader does not say what the purge waits for; upgrade the members',
  endTimeMs: undefined,
  needsDecision: false,
  command: '',
};

/** Empty only for a stream without an unfinished purge. */
export function waitsOf(stream: Stream): readonly PurgeWait[] {
  const waits = stream.purge?.waitsFor ?? [];
  return waits.length === 0 && hasPurge(stream) ? [NOT_TOLD] : waits;
}

/** The wait for the end of the grace period, if that is still running. */
export function graceWaitOf(stream: Stream): PurgeWait | undefined {
  return waitsOf(stream).find(({ kind }) => kind === 'GRACE_PERIOD' || kind === 'EXTENSION');
}

export function waitText({ message, command }: PurgeWait): string {
  return command === '' ? message : `${message}; to end that: '${command}'`;
}
