/**
 * Explores one prefix of the bucket and the prefixes below it that may belong to other streams, and reports what no
 * stream owns.
 *
 * Every prefix is judged by a listing between two equal answers of the catalog. A stream that was created during the
 * listing is in the second answer. A stream that was purged during the listing makes the answers differ. If they
 * differ, the prefix is explored again. If they differ each time, nothing is reported about the prefix, and the audit
 * is not complete. Nothing is concluded from a failed listing.
 */
import { CAUTIOUS_KEYS, endsInIncarnation, incarnationAt } from '../bucket-layout/default-layout.js';
import { parseObject } from '../bucket-layout/json-object.js';
import { nameOfPrefix, WRITER_LAYOUT, ownerByLooks } from '../bucket-layout/layouts.js';
import { isHidden, lastSegment, isTenantName } from '../bucket-layout/segments.js';
import { forEachParallel } from '../../shared/parallel.js';
import { joinNotes } from '../../shared/text.js';
import { isUnchanged, type AuditCatalog, type PrefixView } from './catalog-port.js';
import { Contents, FOLDERS_AT_ONCE } from './contents.js';
import type { Finding } from './findings.js';
import { goneNodes } from './gone-nodes.js';
import type { HiddenPrefixes } from './hidden-prefixes.js';
import {
  aliveNote,
  finding,
  foreignNote,
  futureNote,
  internalNote,
  isLive,
  isLostPrefix,
  isPastIncarnation,
  mixedNote,
  natureOf,
  numberedNote,
  ownershipObstacle,
  residueFindings,
  returnedNote,
  unprovenNote,
  youngAfterMs,
} from './judgement.js';
import { ListingFailed, type Child, type Lister } from './lister.js';
import { ownedFindings, type OwnedPrefixDeps } from './owned-prefix.js';
import { isRecreated } from './recreated.js';
import { successorNote } from './successor.js';
import { Tally } from './tally.js';

const LOOKS_MAX = 3;
/** The maximum number of segments of a prefix in the catalog. */
const DEPTH_MAX = 16;
const RECREATED_NOTE = 'was purged, and then created again without the catalog';
const THROWAWAY_NOTE = 'a throwaway stream';
const FORGOTTEN_NOTE = 'of a stream that the catalog has forgotten';

export interface ExplorerDeps extends OwnedPrefixDeps {
  readonly hiddenPrefixes: HiddenPrefixes;
  readonly catalog: AuditCatalog;
  readonly nowMs: () => number;
  readonly put: (finding: Finding) => Promise<void>;
}

interface Place {
  readonly depth: number;
  readonly inTenant: boolean;
}

interface Look {
  readonly findings: readonly Finding[];
  /** Objects that are not log data. The finding for the prefix above mentions them. */
  readonly foreign: Tally;
  readonly descended: boolean;
}

/** The folders directly below a prefix that no stream owns. */
interface Found {
  readonly dates: string[];
  /** Filled only if a stream once owned the prefix. */
  readonly others: string[];
  readonly foreign: Tally;
  descended: boolean;
}

const NO_FINDINGS: Look = { findings: [], foreign: new Tally(), descended: false };

/** Parseable's own streams do not belong in the catalog, so only their size is of interest. */
function isWritersOwn({ kind, stream, name, prefix }: Finding): boolean {
  return (
    kind === 'UNKNOWN_STREAM' &&
    stream === undefined &&
    internalNote(name) !== undefined &&
    !endsInIncarnation(prefix)
  );
}

export class PrefixExplorer {
  readonly #deps: ExplorerDeps;

  constructor(deps: ExplorerDeps) {
    this.#deps = deps;
  }

  /** Explores one folder directly below the root. Throws only bugs and the signal's reason. */
  async exploreTop(prefix: string): Promise<void> {
    const { lister, narrow, incomplete } = this.#deps;
    const foreign = await this.#explore(prefix, { depth: 0, inTenant: false });
    try {
      // An audit of one prefix has not listed the folder above it, where the object that hides it would be.
      const only = narrow('') ?? '';
      if (only.endsWith('/')) await this.#deps.hiddenPrefixes.check(only.slice(0, -1), incomplete);
      // Some stores go on listing a folder after its last object is gone.
      if (foreign.isEmpty || (await lister.peek(prefix, 1)).length === 0) return;
    } catch (error) {
      if (!(error instanceof ListingFailed)) throw error;
      incomplete(error.message);
      return;
    }
    const note = 'not listed in full';
    await this.#deps.put(
      finding('FOREIGN', prefix, foreign.uncounted(), this.#deps.ages(), { obstacle: 'nothing known', note }),
    );
  }

  async #explore(prefix: string, place: Place): Promise<Tally> {
    const { catalog, signal, put, incomplete, includeUsage } = this.#deps;
    try {
      let descend = true;
      for (let looks = 1; looks <= LOOKS_MAX; looks++) {
        const before = await catalog.lookUp(prefix, signal);
        const look = await this.#look(prefix, before, place, descend);
        // The prefixes below have been judged and reported. They must not be reported twice.
        descend &&= !look.descended;
        const after = await catalog.lookUp(prefix, signal);
        if (!isUnchanged(before, after)) continue;
        for (const each of look.findings) if (includeUsage || this.#isOfInterest(each)) await put(each);
        return look.foreign;
      }
      incomplete(`${prefix}: its streams changed during each listing`);
    } catch (error) {
      if (!(error instanceof ListingFailed)) throw error;
      incomplete(error.message);
    }
    return new Tally();
  }

  /** The helper asks about a single folder, and must learn that a throwaway stream lives there. */
  #isOfInterest(found: Finding): boolean {
    return found.isThrowaway === true ? this.#deps.narrow('') !== '' : !isWritersOwn(found);
  }

  async #look(prefix: string, view: PrefixView, place: Place, descend: boolean): Promise<Look> {
    if (isLive(view.above)) return NO_FINDINGS;
    if (isLive(view.owner))
      return { ...NO_FINDINGS, findings: await ownedFindings(this.#deps, view.owner, view.lostRevisions) };
    return this.#unowned(prefix, view, place, descend);
  }

  // ------------------------------------------------------------------------------- prefixes without an owner

  async #unowned(prefix: string, view: PrefixView, place: Place, descend: boolean): Promise<Look> {
    const { lister, facts, narrow, catalog, ages, signal } = this.#deps;
    const contents = new Contents(prefix, { youngAfterMs: youngAfterMs(ages()) });
    const hasReceipt = isPastIncarnation(prefix, view) && (await catalog.hasReceipt(prefix, signal));
    const isFormer = view.owner?.prefixReusable === false || hasReceipt;
    // The requested part may not include the metadata that makes a stream complete.
    if ((narrow(prefix) ?? prefix) !== prefix) await contents.noteStreamJson(lister);
    if ((isFormer || (view.owner === undefined && isLostPrefix(prefix, view))) && !view.anyBelow) {
      // Everything below the prefix belonged to one stream, whatever the names look like.
      await contents.addAll(lister, narrow(prefix) ?? prefix);
      return { ...NO_FINDINGS, findings: await this.#verdict(contents, view, hasReceipt) };
    }
    await contents.addMetadata(lister);
    const inTenant = place.depth === 0 && facts.isParseable && (await isTenant(lister, prefix));
    let found = await this.#children(
      contents,
      view,
      { ...place, inTenant: place.inTenant || inTenant },
      descend,
    );
    const isBlank = contents.everything.isEmpty && found.dates.length === 0 && !found.descended;
    if (place.depth === 0 && isBlank && !inTenant && (await looksLikeTenant(lister, prefix, view))) {
      found = await this.#children(new Contents(prefix), view, { ...place, inTenant: true }, descend);
    }
    // A complete stream is listed in full only if its size was requested.
    if (!contents.hasStreamJson || this.#deps.includeUsage) {
      await contents.addFolders(
        lister,
        found.dates.map((folder) => narrow(folder) ?? folder),
      );
      if (view.owner !== undefined && !view.anyBelow) {
        await contents.addFolders(
          lister,
          found.others.map((folder) => narrow(folder) ?? folder),
        );
        // A possible stream may have folders of any name. They must not be reported again as foreign.
        if (!found.descended && aliveNote(contents, view, facts) !== undefined)
          found = { ...found, foreign: new Tally() };
      }
    }
    const findings = await this.#verdict(contents, view, hasReceipt, found);
    if (findings.length > 0) return { ...found, findings };
    const { other, layout } = contents;
    for (const tally of [other, layout])
      for (const key of tally.totals().sampleKeys) found.foreign.add(sample(key));
    return { ...found, findings: [] };
  }

  /** Classifies the entries directly below the prefix, and explores those that may be prefixes of other streams. */
  async #children(contents: Contents, view: PrefixView, place: Place, descend: boolean): Promise<Found> {
    const { lister, narrow } = this.#deps;
    const { prefix } = contents;
    const narrowed = narrow(prefix) ?? prefix;
    const found: Found = { dates: [], others: [], foreign: new Tally(), descended: false };
    // The requested part may lie more than one folder below.
    const cut = narrowed.indexOf('/', prefix.length);
    const only: Child = { kind: 'folder', prefix: narrowed.slice(0, cut + 1) };
    const children = cut < 0 ? lister.children(narrowed) : [[only]];
    await forEachParallel(children, widthAt(place.depth), async (child: Child) => {
      if (child.kind === 'object') {
        if (child.object.key !== prefix + CAUTIOUS_KEYS.tenantMarker || !place.inTenant)
          contents.add(child.object);
        await this.#deps.hiddenPrefixes.check(child.object.key, this.#deps.incomplete);
        return;
      }
      const relative = child.prefix.slice(prefix.length);
      if (isHidden(relative)) {
        // Already listed, or a folder of another program.
        if (relative !== CAUTIOUS_KEYS.metadataFolder && contents.hiddenKey === undefined)
          contents.hiddenKey = child.prefix;
      } else if (
        CAUTIOUS_KEYS.isDataFolder(relative) &&
        !(view.anyBelow && (await this.#isKnown(child.prefix)))
      ) {
        found.dates.push(child.prefix);
      } else if (this.#mayBeAnothers(child.prefix, view, place)) {
        found.descended = true;
        if (!descend) return;
        const below = await this.#explore(child.prefix, { ...place, depth: place.depth + 1 });
        for (const key of below.totals().sampleKeys) found.foreign.add(sample(key));
      } else {
        found.foreign.add(sample(child.prefix));
        if (view.owner !== undefined) found.others.push(child.prefix);
      }
    });
    return found;
  }

  /** A stream may own a prefix that looks like a day folder of the stream above, or that lies in one. */
  async #isKnown(prefix: string): Promise<boolean> {
    const { owner, anyBelow } = await this.#deps.catalog.lookUp(prefix, this.#deps.signal);
    return owner !== undefined || anyBelow;
  }

  #mayBeAnothers(prefix: string, view: PrefixView, place: Place): boolean {
    if (place.depth + 1 >= DEPTH_MAX) return false;
    if (view.anyBelow) return true;
    if (place.depth === 0 && place.inTenant)
      return WRITER_LAYOUT.streamAt(`${lastSegment(prefix)}/`) !== undefined;
    const mayHaveIncarnations = place.depth === 0 || (place.depth === 1 && place.inTenant);
    return mayHaveIncarnations && incarnationAt(prefix) !== undefined && nameOfPrefix(prefix) !== undefined;
  }

  async #verdict(
    contents: Contents,
    view: PrefixView,
    hasReceipt: boolean,
    beside: Pick<Found, 'foreign' | 'descended'> = { foreign: new Tally(), descended: false },
  ): Promise<Finding[]> {
    const { lister, facts, catalog, ages, nowMs, signal, includeUsage } = this.#deps;
    const { prefix } = contents;
    const nature = natureOf(contents, view, facts, hasReceipt);
    if (nature === 'NOTHING' || nature === 'FOREIGN') return [];
    const stream = view.owner;
    const named = stream ?? nameOfPrefix(prefix);
    const current = named === undefined ? undefined : await catalog.current(named.tenant, named.name, signal);
    const deletion = facts.deletions?.noteOn(prefix);
    const unnamed = named === undefined ? 'its name is not valid for a stream; give another name' : undefined;
    const obstacle = ownershipObstacle(prefix, view, current, nowMs()) ?? unnamed;
    if (nature === 'COMPLETE_STREAM') {
      const isNew = stream !== undefined && (await isRecreated(lister, contents, stream));
      const notes = [isNew ? RECREATED_NOTE : undefined, await this.#oddStreamJson(contents)];
      const returned = stream === undefined || isNew ? undefined : returnedNote(stream);
      const obstacles = [deletion, internalNote(named?.name), returned, obstacle];
      const totals = includeUsage ? contents.everything.totals() : contents.everything.uncounted();
      if (view.isThrowaway === true && returned === undefined) {
        const details = { obstacle: THROWAWAY_NOTE };
        return [{ ...finding('UNKNOWN_STREAM', prefix, totals, ages(), details), isThrowaway: true }];
      }
      return [
        finding('UNKNOWN_STREAM', prefix, totals, ages(), {
          stream,
          obstacle: joinNotes(obstacles),
          note: joinNotes(notes),
        }),
        ...goneNodes(contents, stream, facts, ages()),
      ];
    }
    const others = beside.descended ? 'prefixes of other streams lie below it' : undefined;
    if (nature === 'POSSIBLE_STREAM') {
      const hindrance = joinNotes([
        deletion,
        (await successorNote(lister, prefix, view)) ??
          obstacle ??
          foreignNote(contents) ??
          others ??
          unprovenNote(contents, view, facts.isParseable),
      ]);
      const doubt = { stream, obstacle: hindrance, note: aliveNote(contents, view, facts) };
      return [finding('UNKNOWN_STREAM', prefix, contents.everything.totals(), ages(), doubt)];
    }
    if (nature === 'FORMER_INCARNATION') {
      const note = stream === undefined ? FORGOTTEN_NOTE : deletion;
      // A writer that reuses one prefix for several incarnations may have created streams below it without the catalog.
      const shared =
        stream?.prefixReusable !== true
          ? undefined
          : contents.hiddenKey === undefined
            ? (foreignNote(contents) ?? others)
            : mixedNote(contents);
      const former = { stream, obstacle: obstacle ?? shared, note };
      return residueFindings('PURGED_PREFIX', prefix, contents.everything, ages(), former);
    }
    const besideKey = beside.foreign.totals().sampleKeys[0];
    const mixed =
      mixedNote(contents) ??
      (besideKey === undefined
        ? undefined
        : `it also contains objects that are not log data, such as ${JSON.stringify(besideKey)}`) ??
      others;
    const hindrance = obstacle ?? futureNote(prefix, view) ?? mixed ?? numberedNote(prefix);
    const isForgotten = mixed === undefined && isPastIncarnation(prefix, view);
    const deletionBeganMs = facts.deletions?.markerOf(prefix)?.lastModifiedMs;
    const residue = { obstacle: hindrance, note: deletion, deletionBeganMs };
    return residueFindings(
      isForgotten ? 'PURGED_PREFIX' : 'RESIDUE',
      prefix,
      contents.layout,
      ages(),
      residue,
    );
  }

  /** To Parseable, a stream exists if this object exists, even if it is unreadable. Undefined: it is readable. */
  async #oddStreamJson({ streamJsonKey }: Contents): Promise<string | undefined> {
    if (streamJsonKey === undefined) return undefined;
    try {
      const bytes = await this.#deps.lister.get(streamJsonKey);
      return bytes === undefined || parseObject(bytes) !== undefined
        ? undefined
        : `${streamJsonKey} does not parse as JSON`;
    } catch (error) {
      if (!(error instanceof ListingFailed)) throw error;
      if (!error.isTooLarge) this.#deps.incomplete(error.message);
      return `${streamJsonKey} could not be read`;
    }
  }
}

/** Many in parallel at the top, one at a time far below. The total over all levels is therefore limited. */
function widthAt(depth: number): number {
  return depth === 0 ? FOLDERS_AT_ONCE : depth === 1 ? 4 : 1;
}

function sample(key: string): {
  readonly key: string;
  readonly sizeBytes: number;
  readonly lastModifiedMs: number;
} {
  return { key, sizeBytes: 0, lastModifiedMs: 0 };
}

/** Only one page of a folder is read. */
const LOOK_KEYS = 1_000;

/**
 * Determines whether a folder below the root belongs to a tenant: by Parseable's marker, or by the form of its folders.
 */
export async function isTenant(lister: Lister, prefix: string): Promise<boolean> {
  if (!isTenantName(lastSegment(prefix))) return false;
  const key = prefix + CAUTIOUS_KEYS.tenantMarker;
  return (await lister.peek(key, 10)).some((object) => object.key === key && object.current);
}

/**
 * The folder of a tenant still contains prefixes of streams when neither Parseable nor the catalog knows the tenant any
 * more.
 */
async function looksLikeTenant(lister: Lister, prefix: string, view: PrefixView): Promise<boolean> {
  const tenant = lastSegment(prefix);
  if (!isTenantName(tenant)) return false;
  const isOfLostStream = (key: string): boolean =>
    isLostPrefix(/^(?:[^/]+\/){3}/.exec(key)?.[0] ?? prefix, view);
  const objects = await lister.peek(prefix, LOOK_KEYS);
  return objects.some(({ key }) => ownerByLooks(key)?.tenant === tenant || isOfLostStream(key));
}
