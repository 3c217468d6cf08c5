/** The layouts of fields that several commands and records share. */
import { NODE_KINDS } from '../../shared/vocabulary/enum-names.js';
import { unlessZero } from '../../shared/absent.js';
import { DecodeError } from '../../shared/binary.js';
import {
  added,
  choice,
  type Field,
  type Fields,
  list,
  object,
  omitted,
  optional,
  text,
  textOrNone,
  varint,
} from './layout.js';
import type { StreamScope } from './sessions/scope.js';
import {
  type Absences,
  type Amendment,
  BLOCKED_REASONS,
  type Policy,
  REMAINDERS,
  type Signature,
  type StreamRecord,
  type StreamSweep,
} from './types.js';

export const LABELS: Field<StreamRecord['labels']> = {
  write: (writer, labels) => {
    writer.varint(labels.length);
    for (const [key, value] of labels) writer.string(key).string(value);
  },
  read: (reader) => {
    const count = reader.varint();
    // Each label needs at least two bytes: a damaged count is rejected before anything is allocated for it.
    if (count * 2 > reader.remaining) throw new DecodeError(`${count} labels in ${reader.remaining} bytes`);
    const labels: (readonly [string, string])[] = [];
    for (let at = 0; at < count; at++) labels.push([reader.string(), reader.string()]);
    return labels;
  },
};

/** The name of a principal. `version` is written only for a value that has one; in later versions '' stands for none. */
export function principal(version: number): Field<string | undefined> {
  return added(version, {
    write: textOrNone.write,
    read: (reader, stored) => (stored === version ? text : textOrNone).read(reader),
  });
}

export const BLOCKED_REASON = choice(BLOCKED_REASONS, 'blocked reason');
export const MAY_REMAIN = list(choice(REMAINDERS, 'remainder'));

export const SCOPE = object<StreamScope>({
  tenants: optional(list(text)),
  namePrefixes: optional(list(text)),
});

/** By hand, like the rest of a stream's record. */
export const SWEEP: Field<StreamSweep> = {
  write: (writer, sweep) =>
    writer
      .varint(sweep.done)
      .varint(sweep.nextTimeMs ?? 0)
      .varint(sweep.objectsFound)
      .varint(sweep.bytesFound)
      .varint(sweep.newestWriteMs ?? 0),
  read: (reader) => ({
    done: reader.varint(),
    nextTimeMs: unlessZero(reader.varint()),
    objectsFound: reader.varint(),
    bytesFound: reader.varint(),
    newestWriteMs: unlessZero(reader.varint()),
  }),
};

export const SIGNATURE_FIELDS: Fields<Signature> = { by: omitted(textOrNone), timeMs: varint };

export const POLICY_FIELDS: Fields<Policy> = {
  defaultGracePeriodMs: optional(varint),
  minGracePeriodMs: varint,
  purgesPerHourMax: optional(varint),
  receiptRetentionMs: varint,
};

/** A part of the policy. It stands beside {@link POLICY_FIELDS}, because an inner object cannot get a new field. */
export function throwawayPrefixes(version: number): Field<readonly string[] | undefined> {
  return added(version, optional(list(text)));
}

export const AMENDMENT_FIELDS: Fields<Amendment> = {
  deletedByNode: optional(object({ objects: varint, bytes: varint })),
  mayRemain: MAY_REMAIN,
};

export const NODE_KIND = optional(choice(NODE_KINDS, 'node kind'));

export const ABSENCES_FIELDS: Fields<Absences> = {
  gateway: choice(['NONE', 'PRESENT', 'GONE'], 'state of the gateway'),
  silent: list(varint),
  troubled: list(varint),
  withoutHotTier: added(2, optional(list(text))),
};
