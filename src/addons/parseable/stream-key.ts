/** A stream as Parseable identifies it: by tenant and name, without an incarnation. */
import { prefixOfParseableStream } from '../../service/bucket-layout/parseable/prefix.js';

export interface StreamKey {
  /** '' = no tenant. */
  readonly tenant: string;
  readonly name: string;
}

/** For maps. */
export function keyOf({ tenant, name }: StreamKey): string {
  return `${tenant}/${name}`;
}

/** For people, and as the commands accept it. */
export function nameOf({ tenant, name }: StreamKey): string {
  return tenant === '' ? name : `${tenant}/${name}`;
}

/** The prefix where Parseable stores every incarnation of the stream. */
export function prefixOf({ tenant, name }: StreamKey): string {
  return prefixOfParseableStream(tenant, name);
}
