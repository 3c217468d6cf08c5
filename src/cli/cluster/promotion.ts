/** Promotes a learner, and shows how long it still needs to catch up. */
import type { MemberProgress, SextonClient } from '../../client/index.js';
import { delay, systemClock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { CliIo } from '../io.js';
import { type Step, withStepProgress } from '../terminal/steps.js';

const ASK_EVERY_MS = 500;

export function promoteWithProgress(
  io: CliIo,
  client: SextonClient,
  id: number,
  timeoutMs: number,
): ReturnType<SextonClient['promoteMember']> {
  const endMs = performance.now() + timeoutMs;
  return withStepProgress(io, { ...catchUpStep(id, undefined), limitMs: timeoutMs }, async (report) => {
    const ended = new AbortController();
    const { signal } = ended;
    const follow = async (): Promise<void> => {
      while (io.isErrorTerminal && !signal.aborted) {
        try {
          await delay(systemClock, ASK_EVERY_MS, signal);
          const { members } = await client.leaderStatus({ signal });
          const learner = members.find(({ member }) => member.memberId === id);
          if (!signal.aborted) report({ ...catchUpStep(id, learner), limitMs: endMs - performance.now() });
        } catch (error) {
          // The promotion reports what is wrong with the cluster. The line keeps the last estimate.
          if (!signal.aborted && !(error instanceof SextonError)) throw error;
        }
      }
    };
    const [answer] = await Promise.all([client.promoteMember(id).finally(() => ended.abort()), follow()]);
    return answer;
  });
}

function catchUpStep(id: number, learner: MemberProgress | undefined): Step {
  if (learner?.state !== 'SNAPSHOT')
    return { name: `waiting for learner ${id} to catch up`, remaining: learner?.trailingEntries };
  const remaining = learner.snapshotBytesApproximate - learner.snapshotBytesSent;
  return { name: `sending a snapshot to learner ${id}`, remaining };
}
