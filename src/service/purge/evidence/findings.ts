/**
 * Collects the evidence of `rules.ts` from listings, chooses what to report, and words it. Pure.
 *
 *   Occupants       every listing before a delete, in all phases     data of others, and a lost successor
 *   SignsOfUse      the listing of the last look                     a stream in use, and older or stray objects
 *   SignsOfReturn   one more listing after the prefix was empty      a stream that was put back, or is in use again
 */
import { dotSegmentViolations } from '../../catalog/names.js';
import { compareKeys, sortByKey } from '../../objectstore/key-order.js';
import { retryCommand, shownKey, undeleteCommand } from '../command-text.js';
import { PossibleSuccessor, PurgeFailure } from '../failure.js';
import { counts, isFolderMarker, type Rules } from './rules.js';

/** Follows each sign of use that rests on a time which a node has put into a key or into metadata. */
export const OR_CLOCK = "(or a node's clock was ahead)";
const STRAY_EXAMPLES_MAX = 3;
/** A successor may end the purge, and an operator may discard a doubt. Neither may hide a graver finding. */
const GRAVITY = { nothing: 0, successor: 1, doubt: 2, foreign: 3 };

/**
 * The gate refuses every further request once this class has found something (P13). Each listed key is checked before any key of its
 * page is deleted. In key order, the marker of a tenant and the metadata of a stream come before their data. Of several findings the
 * gravest counts, in whichever order the keys arrive.
 */
export class Occupants {
  readonly #rules: Rules;
  readonly #storeOffsetMs: number;
  readonly #sawOwnMetadata: () => boolean;
  readonly #olderKeys: { dot?: string; numbered?: string } = {};
  #found: PurgeFailure | PossibleSuccessor | undefined;
  #gravest = { gravity: GRAVITY.nothing, key: '' };
  /** Describes {@link found} if an operator may discard it. */
  doubt: string | undefined;

  /** `storeOffsetMs`: the store's clock minus real time. */
  constructor(rules: Rules, storeOffsetMs: number, sawOwnMetadata: () => boolean) {
    this.#rules = rules;
    this.#storeOffsetMs = storeOffsetMs;
    this.#sawOwnMetadata = sawOwnMetadata;
    // Catalogs of earlier versions accepted such a prefix.
    if (dotSegmentViolations(rules.stream.prefix).length > 0 && counts('prefixInsideOthers', rules.stream)) {
      this.#gravest = { gravity: GRAVITY.foreign, key: '' };
      this.#found = this.#refusal(
        'the prefix is a dot folder or lies in one, and Sexton never deletes there',
      );
    }
  }

  /** What ends the attempt. Undefined: nothing was found so far. */
  get found(): PurgeFailure | PossibleSuccessor | undefined {
    return this.#found;
  }

  /** Metadata of the deleted incarnation proves that the old cluster never finished the purge, because it is deleted last (P7). */
  get mayHaveSuccessor(): boolean {
    return this.#rules.mayHaveLostSuccessor && !this.#sawOwnMetadata();
  }

  /** For each listed object, version and upload. `isCurrent`: false for an older version and an upload. */
  saw(key: string, storeTimeMs: number, isCurrent: boolean): void {
    const rules = this.#rules;
    const writtenMs = storeTimeMs - this.#storeOffsetMs;
    const relative = key.slice(rules.stream.prefix.length);
    // The time 0 stands for one that the store does not know.
    if (storeTimeMs > 0 && rules.isInOlderNumberedFolder(relative, writtenMs, isCurrent))
      this.#sawOlder('numbered', key);
    if (isCurrent && rules.isInOlderDotFolder(relative, writtenMs)) this.#sawOlder('dot', key);
    const sign = rules.foreignNameOf(relative);
    if (isCurrent && sign !== undefined) this.#sawForeign(key, sign);
    else if (
      this.mayHaveSuccessor &&
      rules.showsLostSuccessor(writtenMs) &&
      this.#takesLead(GRAVITY.successor, key)
    )
      this.#found = new PossibleSuccessor(rules.successorCreatedMs + this.#storeOffsetMs, key);
  }

  sawLink(key: string): void {
    if (counts('symbolicLink', this.#rules.stream))
      this.#sawForeign(
        key,
        'a symbolic link, whose target Sexton never deletes',
        'Remove the target if it belongs to the stream, remove the link',
      );
  }

  sawStreamAbove(key: string): void {
    if (counts('prefixInsideOthers', this.#rules.stream))
      this.#sawForeign(key, 'the metadata of a complete stream that contains this prefix');
  }

  #sawForeign(key: string, sign: string, remedy?: string): void {
    if (this.#takesLead(GRAVITY.foreign, key))
      this.#found = this.#refusal(`${shownKey(key)} is ${sign}`, false, remedy);
  }

  /** One answer discards both kinds of folder, so the text names the first key of each. */
  #sawOlder(kind: 'dot' | 'numbered', key: string): void {
    const known = this.#olderKeys[kind];
    if (this.#gravest.gravity > GRAVITY.doubt || (known !== undefined && compareKeys(known, key) <= 0))
      return;
    this.#gravest = { gravity: GRAVITY.doubt, key };
    this.#olderKeys[kind] = key;
    const keys = [...new Set(Object.values(this.#olderKeys))].sort(compareKeys).map(shownKey);
    this.#found = this.#refusal(
      `${keys.join(' and ')} ${keys.length === 1 ? 'is' : 'are'} older than the stream, so another program may have used this folder before`,
      true,
    );
  }

  /** Records the finding if it is the gravest so far. Among equals the first key wins, so that each look names the same one. */
  #takesLead(gravity: number, key: string): boolean {
    const lead = gravity - this.#gravest.gravity || compareKeys(this.#gravest.key, key);
    if (lead > 0) this.#gravest = { gravity, key };
    return lead > 0;
  }

  #refusal(seen: string, mayDiscard = false, remedy = 'Move that data away'): PurgeFailure {
    const { stream } = this.#rules;
    this.doubt = mayDiscard ? seen : undefined;
    if (stream.state === 'PURGED') return new PurgeFailure('METADATA_UNCLEAR', seen);
    const advice = [
      `nothing ${stream.state === 'DELETED' ? '' : 'more '}is deleted below ${JSON.stringify(stream.prefix)}: ${seen}`,
      `${remedy}, and run \`${retryCommand(stream)}\``,
      ...(mayDiscard ? ['To purge that data too, add --discard-new-writes'] : []),
      ...(stream.state === 'DELETED' ? [`To keep the stream, run \`${undeleteCommand(stream)}\``] : []),
    ];
    return new PurgeFailure('METADATA_UNCLEAR', advice.join('. '));
  }
}

/** Must see each object once. The examples are the first in key order, in whichever order the pages arrive. */
export class SignsOfUse {
  /** Whether the metadata must be read, to find out which incarnation it belongs to. */
  hasNewMetadata = false;
  readonly #rules: Rules;
  readonly #keepsVersions: boolean;
  readonly #first: Partial<
    Record<'restored' | 'newEvents' | 'late' | 'upload' | 'older' | 'olderVersion' | 'strayVersion', string>
  > = {};
  #olderObjects = 0;
  #hasMetadata = false;
  /** A writer's own delete leaves only old versions of its metadata. */
  #hadMetadata = false;
  #strayCount = 0;
  /** An example from each of the first folders that have stray objects. */
  #strayKeys: readonly string[] = [];

  /** `keepsVersions`: an object that is moved away leaves an old version. */
  constructor(rules: Rules, keepsVersions: boolean) {
    this.#rules = rules;
    this.#keepsVersions = keepsVersions;
  }

  /** For a current object. */
  saw(key: string, writtenMs: number, storeTimeMs: number): void {
    const rules = this.#rules;
    const first = this.#first;
    const relative = key.slice(rules.stream.prefix.length);
    if (rules.layout.keys.makesStream(relative)) {
      this.#hasMetadata = true;
      // The writer's clock may agree with ours or with the store's.
      this.hasNewMetadata ||= rules.mayBeNewMetadata(Math.max(writtenMs, storeTimeMs));
    }
    if (rules.isOlderObject(relative, writtenMs, storeTimeMs, true)) {
      this.#olderObjects++;
      first.older = firstOf(first.older, key);
    }
    if (rules.isStray(relative)) {
      this.#strayCount++;
      this.#strayKeys = withStray(this.#strayKeys, key, rules.stream.prefix);
    }
    if (rules.showsLostUndelete(writtenMs)) first.restored = firstOf(first.restored, key);
    if (rules.hasNewEvents(relative, writtenMs)) first.newEvents = firstOf(first.newEvents, key);
    if (rules.isLateObject(relative, writtenMs)) first.late = firstOf(first.late, key);
  }

  /** Its owner can still restore it. */
  sawOldVersion(key: string, writtenMs: number, storeTimeMs: number): void {
    const rules = this.#rules;
    const relative = key.slice(rules.stream.prefix.length);
    this.#hadMetadata ||= rules.layout.keys.makesStream(relative);
    if (rules.isOlderObject(relative, writtenMs, storeTimeMs, false))
      this.#first.olderVersion = firstOf(this.#first.olderVersion, key);
    if (writtenMs < rules.stream.createTimeMs && rules.isStray(relative))
      this.#first.strayVersion = firstOf(this.#first.strayVersion, key);
  }

  sawUpload(key: string, initiatedMs: number): void {
    if (this.#rules.showsLostUndelete(initiatedMs)) this.#first.upload ??= key;
  }

  /** What shows that the stream is in use. */
  get use(): string | undefined {
    const { restored, newEvents, late, upload } = this.#first;
    if (restored !== undefined) return lostUndeleteText(restored);
    if (newEvents !== undefined) return newEventsText(newEvents);
    if (late !== undefined) return `${shownKey(late)} was written over an hour after the delete`;
    return upload === undefined ? undefined : lostUndeleteText(upload);
  }

  /** What shows that the folder was in use before the stream was created. */
  get older(): string | undefined {
    const { older } = this.#first;
    // Beside the writer's metadata, the objects of others are strays.
    if (this.#hasMetadata && this.#rules.ownsWritersObjects) return undefined;
    if (older === undefined) return this.#olderVersions;
    const seen =
      this.#olderObjects === 1
        ? `${shownKey(older)} is`
        : `${this.#olderObjects} objects, such as ${shownKey(older)}, are`;
    const then = this.#keepsVersions ? 'the old versions that it needs' : 'the purge begins by itself';
    return `${seen} older than the stream, so ${this.#unlessAdopted}another program may use this folder. If so, move all its files away, and ${then}`;
  }

  get #olderVersions(): string | undefined {
    const { olderVersion } = this.#first;
    if (olderVersion === undefined || (this.#hadMetadata && this.#rules.ownsWritersObjects)) return undefined;
    return `${shownKey(olderVersion)} has a restorable version that is older than the stream, so ${this.#unlessAdopted}another program may have used this folder. Copy the versions that it needs to another folder`;
  }

  get #unlessAdopted(): string {
    return this.#rules.stream.origin === undefined ? 'unless the stream was adopted, ' : '';
  }

  /** What shows that another program uses the writer's folder. */
  get strays(): string | undefined {
    if (!this.#hasMetadata) return undefined;
    const { writer } = this.#rules.layout;
    const { strayVersion } = this.#first;
    if (this.#strayCount === 0)
      return (
        strayVersion &&
        `${shownKey(strayVersion)} was not written by ${writer}, and has a restorable version from before Sexton knew the stream, so copy that to another folder if another program needs it`
      );
    const keys = this.#strayKeys.map(shownKey).join(', ');
    return this.#strayCount === 1
      ? `${keys} was not written by ${writer}, so move it away if another program needs it`
      : `${this.#strayCount} objects, such as ${keys}, were not written by ${writer}, so move them away if another program needs them`;
  }
}

/** Must see each object once. The first doubt is enough, so the listing can end there. */
export class SignsOfReturn {
  readonly #rules: Rules;
  #metadataKey: string | undefined;
  #unexplainedKey: string | undefined;
  #hasData = false;
  #count = 0;

  constructor(rules: Rules) {
    this.#rules = rules;
  }

  /** Returns what shows that the objects so far may not be late uploads. */
  saw(key: string, writtenMs: number): string | undefined {
    const rules = this.#rules;
    const relative = key.slice(rules.stream.prefix.length);
    if (isFolderMarker(relative)) return undefined;
    if (rules.isMetadataOfCopy(relative)) this.#metadataKey ??= key;
    if (!rules.isFromLateNode(relative)) this.#unexplainedKey ??= key;
    this.#hasData ||= rules.isData(relative);
    this.#count++;
    if (rules.wasWrittenBeforeDelete(relative, writtenMs))
      return `${shownKey(key)} was written before the delete`;
    if (rules.hasNewEvents(relative, writtenMs)) return newEventsText(key);
    if (this.#metadataKey !== undefined && this.#hasData)
      return `there is data beside ${shownKey(this.#metadataKey)}`;
    if (this.#unexplainedKey !== undefined && rules.areManyObjects(this.#count))
      return `there are at least ${this.#count} objects, including ${shownKey(this.#unexplainedKey)}`;
    return undefined;
  }
}

function newEventsText(key: string): string {
  return `${shownKey(key)} has events from after the delete ${OR_CLOCK}`;
}

function lostUndeleteText(key: string): string {
  return `${shownKey(key)} was written after the delete, and the catalog may have lost an undelete`;
}

function firstOf(known: string | undefined, key: string): string {
  return known !== undefined && compareKeys(known, key) <= 0 ? known : key;
}

function withStray(examples: readonly string[], key: string, prefix: string): readonly string[] {
  const folderOf = (each: string): string => each.slice(0, each.indexOf('/', prefix.length) + 1);
  const rival = examples.find((each) => folderOf(each) === folderOf(key)) ?? examples[STRAY_EXAMPLES_MAX - 1];
  if (firstOf(rival, key) === rival) return examples;
  return sortByKey([...examples.filter((each) => each !== rival), key], (each) => each);
}
