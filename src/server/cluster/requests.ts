/** Checks requests that change the membership, and converts them to the node's types. */
import type { AddMemberRequest__Output } from '../../generated/sexton/v1/AddMemberRequest.js';
import type { NewMember } from '../../node/api/cluster-api.js';
import type { MemberId } from '../../raft/types.js';
import { unlessEmpty, unlessZero } from '../../shared/absent.js';
import { isHostPort } from '../../shared/host-port.js';
import { Checks } from '../convert/violations.js';

const DIRECTORY_ID = /^[0-9a-f]{32}$/;
/** Enough for a DNS name and a port. */
const ADDRESS_LENGTH_MAX = 260;

export function fromAddMember(request: AddMemberRequest__Output): NewMember {
  const { memberId, address, httpAddress, directoryId } = request;
  const checks = new Checks();
  if (!isHostPort(address) || address.length > ADDRESS_LENGTH_MAX) {
    checks.add('address', 'must be host:port, where clients and members reach the new node');
  }
  if (httpAddress !== '') checks.add('http_address', 'is not supported yet and must be empty');
  if (directoryId !== '' && !DIRECTORY_ID.test(directoryId)) {
    checks.add('directory_id', 'must be empty or 32 lower-case hexadecimal digits');
  }
  checks.throwIfAny();
  return { id: unlessZero(memberId), address, directoryId: unlessEmpty(directoryId) };
}

/** PromoteMember and RemoveMember. */
export function fromMemberId(request: { readonly memberId: MemberId }): MemberId {
  const checks = new Checks();
  if (request.memberId === 0) checks.add('member_id', 'is required');
  checks.throwIfAny();
  return request.memberId;
}
