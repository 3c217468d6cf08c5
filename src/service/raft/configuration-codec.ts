/**
 * Encodes a configuration, on disk and between members. Both lists are sorted by id, so that equal configurations have
 * equal bytes (C3, S7).
 *
 *   configuration  =  voters | learners | highest id varint, if it is above those of the members
 *
 * In a record on disk, a configuration is always the last part. The end of the record therefore shows whether there is
 * a highest id. Between members, a version says it:
 *
 *   message  =  version u8 | configuration
 */
import { unlessEmpty } from '../../shared/absent.js';
import type { Configuration, Member } from './types.js';
import { BinaryReader, BinaryWriter, DecodeError, readVersion } from '../../shared/binary.js';

/** The version without a highest id. The highest id is then that of the members. */
const PLAIN = 1;
const WITH_HIGHEST_ID = 2;
/** Far above any sensible cluster. Keeps a damaged count from allocating memory. */
const MEMBERS_MAX = 1000;

/** The data of a CONFIGURATION entry between members, and a part of a snapshot's header. */
export function encodeConfiguration(configuration: Configuration): Uint8Array {
  const version = configuration.highestId === undefined ? PLAIN : WITH_HIGHEST_ID;
  const writer = new BinaryWriter(256).u8(version);
  writeConfiguration(writer, configuration);
  return writer.finish();
}

/** Throws DecodeError unless the bytes are exactly one valid configuration with at least one voter. */
export function decodeConfiguration(bytes: Uint8Array): Configuration {
  const reader = new BinaryReader(bytes);
  const version = readVersion(reader, WITH_HIGHEST_ID, 'a configuration');
  const configuration = readConfiguration(reader, version === WITH_HIGHEST_ID);
  if (configuration.voters.length === 0) throw new DecodeError('the configuration has no voters');
  return configuration;
}

/** Writes the last part of a record. */
export function writeConfiguration(writer: BinaryWriter, configuration: Configuration): void {
  const { voters, learners, highestId } = configuration;
  for (const members of [voters, learners]) {
    writer.varint(members.length);
    for (const member of [...members].sort((a, b) => a.id - b.id)) {
      writer
        .varint(member.id)
        .string(member.address)
        .string(member.directoryId ?? '');
    }
  }
  if (highestId !== undefined) writer.varint(highestId);
}

/**
 * Reads the last part of a record. Throws DecodeError unless it is one configuration: sorted, no id twice, and no id
 * above the highest. It has no members before the first start of a node has ended (S6).
 */
export function readConfiguration(reader: BinaryReader, hasHighestId?: boolean): Configuration {
  const voters = readMembers(reader);
  const learners = readMembers(reader);
  const highestId = (hasHighestId ?? reader.remaining > 0) ? reader.varint() : undefined;
  reader.end();
  const ids = new Set([...voters, ...learners].map((member) => member.id));
  if (ids.size !== voters.length + learners.length) {
    throw new DecodeError('a member is both voter and learner');
  }
  if (highestId === undefined) return { voters, learners };
  if ([...ids].some((id) => id >= highestId)) {
    throw new DecodeError(`a member's id is not below the highest one that was used, ${highestId}`);
  }
  return { voters, learners, highestId };
}

function readMembers(reader: BinaryReader): Member[] {
  const count = reader.varint();
  if (count > MEMBERS_MAX)
    throw new DecodeError(`the configuration has ${count} members, at most ${MEMBERS_MAX} are possible`);
  const members: Member[] = [];
  let previousId = 0;
  for (let i = 0; i < count; i++) {
    const id = reader.varint();
    if (id <= previousId) throw new DecodeError(`member ids not ascending: ${id} after ${previousId}`);
    previousId = id;
    members.push({ id, address: reader.string(), directoryId: unlessEmpty(reader.string()) });
  }
  return members;
}
