/** Decides whether a leader with a stalled disk should step down: only if another voter can do better. */
import type { CoreStatus, MemberId } from '../../raft/types.js';

/** A smaller difference between two disks is not worth an election. */
const MUCH_FASTER = 4;

/**
 * `diskMs`: how long the leader's log write has taken. `logWriteMsOf`: how long those of a member take, reported since the leader's
 * write began. Undefined: not reported since. Older reports say nothing about a disk that the members share.
 */
export function hasFasterDisk(
  diskMs: number,
  { peers, configuration }: Pick<CoreStatus, 'peers' | 'configuration'>,
  logWriteMsOf: (member: MemberId) => number | 'unsupported' | undefined,
): boolean {
  return peers.some(({ id, recentlyActive }) => {
    if (!recentlyActive || !configuration.voters.some((voter) => voter.id === id)) return false;
    const theirsMs = logWriteMsOf(id);
    // An older version cannot report its disk, and that must not keep a stalled leader in place.
    if (theirsMs === 'unsupported') return true;
    return theirsMs !== undefined && MUCH_FASTER * theirsMs <= diskMs;
  });
}
