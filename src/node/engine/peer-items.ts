/** Passes each item from a peer to the part that handles it. */
import type { MemberId } from '../../raft/types.js';
import { DecodeError } from '../../shared/binary.js';
import { PeerRefusals } from '../../transport/peer-refusals.js';
import type { PeerItem } from '../../transport/transport.js';
import type { Ticker } from '../driver/ticker.js';
import type { EngineDeps } from './deps.js';
import type { EngineParts } from './parts.js';

export function peerItemHandler(
  { logger, metrics }: Pick<EngineDeps, 'logger' | 'metrics'>,
  parts: EngineParts,
  ticker: Ticker,
): (from: MemberId, item: PeerItem) => void {
  const { membership, reports, driver, proposals, digests } = parts;
  const refusals = new PeerRefusals({
    logger,
    isMember: (id) => membership.addressOf(id) !== undefined,
    count: (peer, cause) => {
      metrics.peerRefused(peer, cause);
    },
  });
  return (from, item) => {
    membership.heardFrom(from);
    reports.heardFrom(from);
    switch (item.kind) {
      case 'message':
        if (item.message.kind === 'heartbeatRequest') ticker.beforeHeartbeat();
        membership.acknowledgements.heard(from, item.message);
        driver.feed({ kind: 'message', message: item.message });
        return;
      case 'proposal':
        try {
          proposals.receive(from, item.proposal, driver.leadership);
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error;
          refusals.refused(from, 'bad_proposal', error.message);
        }
        return;
      case 'refusal':
        proposals.refused(item.refusal);
        return;
      case 'digest':
        digests.receive(from, item.digest);
        return;
      case 'digestNotice':
        digests.receiveNotice(from, item.notice);
        return;
      case 'report':
        reports.receive(from, item.report);
        return;
      case 'trace':
        parts.traces?.remember(item.trace);
        return;
    }
  };
}
