/** What happens to one stream before an incident. A restore of an early backup loses a part of `kept` too. */
import type { Owners, OwnedStream } from './owners.js';

export interface Fate {
  readonly name: string;
  /** Happens to the new stream before the moment to which the catalog goes back. */
  readonly kept?: (owners: Owners, stream: OwnedStream) => Promise<unknown>;
  /** Happens after that moment. */
  readonly lost?: (owners: Owners, stream: OwnedStream) => Promise<unknown>;
}

type Step = NonNullable<Fate['kept']>;

const remove: Step = (owners, stream) => owners.delete(stream);
const hold: Step = (owners, stream) => owners.hold(stream);
const beginPurge: Step = (owners, stream) => owners.beginPurge(stream);
const beginDrain: Step = (owners, stream) => owners.beginDrain(stream);

/** The bucket shows neither this undelete nor the hold. */
const UNDELETED: Fate = {
  name: 'undeleted',
  kept: remove,
  lost: (owners, stream) => owners.undelete(stream),
};
const HELD: Fate = { name: 'held', kept: remove, lost: hold };
const DELETED: Fate = { name: 'deleted', kept: remove };

export const FATES: readonly Fate[] = [
  UNDELETED,
  HELD,
  DELETED,
  {
    name: 'undeleted-and-used',
    kept: remove,
    lost: (owners, stream) => owners.undelete(stream).then(() => owners.write(stream.name)),
  },
  { name: 'purging', kept: beginPurge },
  { name: 'held-while-purging', kept: beginPurge, lost: hold },
  {
    name: 'discarding',
    kept: (owners, stream) => owners.beginPurge(stream).then(() => owners.discardNewWrites(stream)),
  },
  {
    name: 'to-be-swept',
    kept: (owners, stream) => owners.purge(stream).then(() => owners.addObject(stream)),
  },
  { name: 'deleted-later', lost: remove },
  {
    name: 'created-again',
    lost: (owners, stream) => owners.delete(stream).then(() => owners.create(stream.name)),
  },
];

export const PARSEABLE_FATES: readonly Fate[] = [
  UNDELETED,
  HELD,
  DELETED,
  { name: 'draining', kept: beginDrain },
  { name: 'held-while-draining', kept: beginDrain, lost: hold },
];
