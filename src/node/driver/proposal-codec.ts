/** What a forwarded proposal carries: the caller's request id and its encoded command. */
import { unlessEmpty } from '../../shared/absent.js';
import { BinaryReader, BinaryWriter } from '../../shared/binary.js';

export interface ProposedCommand {
  /** Undefined: none. */
  readonly requestId: string | undefined;
  /** `encodeCommand` of the catalog. */
  readonly commandBytes: Uint8Array;
}

export function encodeProposal(proposed: ProposedCommand): Uint8Array {
  return new BinaryWriter(proposed.commandBytes.length + 64)
    .string(proposed.requestId ?? '')
    .raw(proposed.commandBytes)
    .finish();
}

/** Throws DecodeError. */
export function decodeProposal(bytes: Uint8Array): ProposedCommand {
  const reader = new BinaryReader(bytes);
  const requestId = unlessEmpty(reader.string());
  return { requestId, commandBytes: reader.rest() };
}
