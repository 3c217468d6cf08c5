/**
 * Judges the leader's contact with a member. On a thin link, heartbeats wait behind large messages, so a member that catches up does
 * not answer for a while. Its own reports still arrive. So do those of a member behind a one-way link, but that one makes no progress.
 */
import type { LinkView, PeerView } from '../api/cluster-api.js';

/** A frame of 2 MiB needs this long at about 0.5 Mbit/s. */
const STANDSTILL_MS_MAX = 30_000;

/** `stuck`: it runs, but neither answers nor advances. Only a member that `answers` counts for the fault tolerance. */
export type Contact = 'answers' | 'catchingUp' | 'stuck' | 'silent';

export interface ContactFacts {
  readonly peer: Pick<PeerView, 'reachable' | 'lastContactMs' | 'trailingEntries' | 'snapshot'>;
  /** What the leader receives from the member, including its reports. */
  readonly link: Pick<LinkView, 'state' | 'lastHeardMs'> | undefined;
  readonly standstillMs: number | undefined;
  readonly electionTimeoutMs: number;
}

export function contactOf({ peer, link, standstillMs = Infinity, electionTimeoutMs }: ContactFacts): Contact {
  const { reachable, lastContactMs = Infinity } = peer;
  // Two election timeouts: a single one passes quickly on a busy machine.
  if (reachable || lastContactMs < 2 * electionTimeoutMs) return 'answers';
  // A member that has died still counts as heard for a moment, but has sent nothing since its last answer.
  const heardAfterMs = lastContactMs - (link?.lastHeardMs ?? Infinity);
  if (link?.state !== 'heard' || heardAfterMs < electionTimeoutMs / 2) return 'silent';
  // A member applies nothing while it receives a snapshot.
  const mayAdvance = standstillMs < STANDSTILL_MS_MAX || peer.snapshot !== undefined;
  return peer.trailingEntries > 0 && mayAdvance ? 'catchingUp' : 'stuck';
}
