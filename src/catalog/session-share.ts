/**
 * The share of the cluster's sessions that one limited principal may hold. It may open another one only while it holds fewer than
 * are free, so that it cannot keep other tenants from opening theirs.
 */
import { BinaryReader, BinaryWriter, readVersion } from '../shared/binary.js';
import { sessionCountKey } from './keys.js';
import type { CatalogReader, CatalogWrite, OpenSession, SessionRecord } from './types.js';

const VERSION = 1;

/** The limited sessions of the principal that opens or opened this one. 0 for a session without limits. */
export function heldSessions(reader: CatalogReader, { by, scope }: OpenSession | SessionRecord): number {
  const bytes = by === undefined || scope === undefined ? undefined : reader.get(sessionCountKey(by));
  return bytes === undefined ? 0 : decodeSessionCount(bytes);
}

/** `more`: 1 when the session is opened, -1 when it is gone, otherwise 0. */
export function sessionCountWrites(
  reader: CatalogReader,
  session: SessionRecord,
  more: number,
): readonly CatalogWrite[] {
  if (more === 0 || session.by === undefined || session.scope === undefined) return [];
  const count = heldSessions(reader, session) + more;
  const value = count === 0 ? undefined : new BinaryWriter(4).u8(VERSION).varint(count).finish();
  return [{ key: sessionCountKey(session.by), value }];
}

/** Throws DecodeError. */
export function decodeSessionCount(bytes: Uint8Array): number {
  const reader = new BinaryReader(bytes);
  readVersion(reader, VERSION, 'session count');
  const count = reader.varint();
  reader.end();
  return count;
}
