/** The message of MEMBER_UNREACHABLE: what the leader has observed, and what to do about it. */
import type { Member } from '../../raft/types.js';
import type { Transport } from '../../transport/transport.js';
import type { Contact } from './contact.js';

export function unreachableText(
  { id, address }: Pick<Member, 'id' | 'address'>,
  contact: Contact,
  transport: Pick<Transport, 'refusals' | 'outageOf'>,
): string {
  const refusal = transport.refusals?.get(id);
  if (refusal !== undefined) return refusal;
  const outage = transport.outageOf?.(id);
  const observed = `member ${id} at ${address} is unreachable${outage === undefined ? '' : ` (${outage.cause})`}`;
  if (contact === 'stuck')
    return `${observed}, although the leader receives its reports: check its address with 'sexton doctor', and that the link to it is not full and passes large packets (MTU)`;
  if (outage?.handshakeFailure !== undefined)
    return `${observed}, and its last handshake has failed (${outage.handshakeFailure}): read the end of its log, remove that cause, and start it`;
  return `${observed}: start it, or if it runs, check its address and the network with 'sexton doctor'`;
}
