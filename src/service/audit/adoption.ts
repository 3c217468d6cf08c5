/**
 * Decides whether a prefix may be put under the catalog. The decision needs a new listing, because the result of an
 * earlier audit proves nothing. A prefix that contains a tenant, another complete stream or a backup is never adopted. Anything
 * else that exists may be adopted as a living stream. As a dead stream only residue
 * may be adopted, by the rules of the audit: it must be old enough, and must not contain a single key that a purge must
 * not delete.
 *
 * `force` also permits a complete stream and objects that are not log data. It never makes a young prefix old, and
 * never permits a part of a stream that a Parseable node can list, or a dot folder.
 */
import { internalPrefixNote } from '../bucket-layout/layouts.js';
import { isHidden } from '../bucket-layout/segments.js';
import { hiddenPrefixText } from '../objectstore/object-store.js';
import { clearStream } from '../gate/destruction-gate.js';
import { SextonError } from '../../shared/errors.js';
import { HOUR_MS } from '../../shared/time-units.js';
import { agesAt, openLister, type AuditDeps } from './audit.js';
import { type BucketFacts, notReady, readBucketFacts } from './bucket-facts.js';
import { isUnchanged, type PrefixView } from './catalog-port.js';
import { Contents } from './contents.js';
import type { Totals } from './findings.js';
import {
  aliveNote,
  foreignNote,
  futureNote,
  isPastIncarnation,
  isTooYoung,
  mixedNote,
  natureOf,
} from './judgement.js';
import { ListingFailed, type Lister } from './lister.js';

export interface AdoptionRequest {
  readonly prefix: string;
  readonly as: 'ACTIVE' | 'DELETED';
  readonly minimumAgeMs: number;
  readonly force: boolean;
}

const LOOKS_MAX = 3;

/**
 * Returns the totals of the objects below the prefix. Rejects with PREFIX_EMPTY, PREFIX_TOO_YOUNG, PREFIX_NOT_RESIDUE,
 * or STORAGE_NOT_READY when the listing failed, the bucket is another cluster's, or the streams at the prefix keep
 * changing.
 */
export async function inspectForAdoption(
  deps: AuditDeps,
  request: AdoptionRequest,
  signal: AbortSignal,
): Promise<Totals> {
  const { prefix } = request;
  refuseHidden(prefix);
  const { lister, capabilities } = await openLister(deps, signal);
  const { description } = deps.store;
  const facts = await readBucketFacts(lister, deps, description);
  const internal = facts.isParseable ? internalPrefixNote(prefix) : undefined;
  if (internal !== undefined) throw notResidue(internal, prefix);
  const deletion = facts.deletions?.noteOn(prefix);
  if (request.as === 'ACTIVE' && deletion !== undefined)
    throw notResidue(
      `'${prefix}' cannot be adopted as ACTIVE: ${deletion}. That erases its events. Wait until it has ended`,
      prefix,
    );
  try {
    for (let looks = 1; looks <= LOOKS_MAX; looks++) {
      const before = await deps.catalog.lookUp(prefix, signal);
      await refuseInsideStream(lister, prefix);
      if (await lister.isHidden(prefix)) throw notReady(description, hiddenPrefixText(prefix));
      const contents = new Contents(prefix);
      await contents.addAll(lister);
      const newestUploadMs = await newestUpload(lister, prefix);
      const after = await deps.catalog.lookUp(prefix, signal);
      if (!isUnchanged(before, after)) continue;
      if (contents.everything.isEmpty && newestUploadMs === undefined)
        throw new SextonError('PREFIX_EMPTY', `there are no objects below '${prefix}' in ${description}`);
      const foreign = foreignNote(contents);
      if (request.as === 'ACTIVE' && foreign !== undefined)
        throw notResidue(`'${prefix}': ${foreign}`, prefix);
      if (request.as === 'DELETED') {
        const hasReceipt =
          isPastIncarnation(prefix, after) && (await deps.catalog.hasReceipt(prefix, signal));
        askGate(prefix, after, occupantOf(contents, after, request, facts, hasReceipt));
        const newestMs = Math.max(contents.everything.newestMadeMs, newestUploadMs ?? 0);
        const ages = agesAt(deps.clock, capabilities, request.minimumAgeMs);
        if (isTooYoung(newestMs, ages)) throw tooYoung(prefix, newestMs, request.minimumAgeMs);
      }
      return contents.everything.totals();
    }
  } catch (error) {
    if (error instanceof ListingFailed) throw notReady(description, error.message, error);
    throw error;
  }
  throw notReady(description, `the streams at '${prefix}' changed during each listing; try again`);
}

function refuseHidden(prefix: string): void {
  if (prefix.split('/').some(isHidden))
    throw notResidue(`'${prefix}' is a dot folder or lies in one; Sexton never touches those`, prefix);
}

/** A part of a complete stream is not residue, whatever its name. */
async function refuseInsideStream(lister: Lister, prefix: string): Promise<void> {
  for (let at = prefix.indexOf('/'); at < prefix.length - 1; at = prefix.indexOf('/', at + 1)) {
    const above = prefix.slice(0, at + 1);
    const contents = new Contents(above);
    await contents.noteStreamJson(lister);
    if (contents.hasStreamJson)
      throw notResidue(
        `'${prefix}' lies inside '${above}', which is a complete stream; adopt '${above}' instead`,
        prefix,
      );
  }
}

/**
 * An adoption as DELETED starts the destruction of data, so it must pass the gate (P13). `occupant`: see {@link occupantOf}.
 * The bucket's marker has been checked, and the catalog checks the prefix.
 */
function askGate(prefix: string, { owner }: PrefixView, occupant: string | undefined): void {
  const decided = clearStream('adopt', {
    target: { prefix, incarnation: owner?.incarnation },
    stream: owner,
    isClusterPaused: false,
    isBucketInDoubt: false,
    knowledge: 'none',
    ownsPrefix: true,
    occupant: occupant === undefined ? 'none' : 'other',
  });
  if (typeof decided === 'string')
    throw notResidue(occupant ?? `the owner of '${prefix}' is ${decided}`, prefix);
}

/** Why a purge of the prefix could delete more than residue. Undefined: it cannot, or `force` permits it. */
function occupantOf(
  contents: Contents,
  view: PrefixView,
  { prefix, force }: AdoptionRequest,
  facts: BucketFacts,
  hasReceipt: boolean,
): string | undefined {
  const nature = natureOf(contents, view, facts, hasReceipt);
  const isFormerIncarnation = nature === 'FORMER_INCARNATION';
  // Only a prefix that is never reused is certain to contain nothing but the data of one incarnation.
  const isOfOneIncarnation = isFormerIncarnation && view.owner?.prefixReusable !== true;
  if (contents.hiddenKey !== undefined && !isOfOneIncarnation)
    return `'${prefix}': ${mixedNote(contents)}, not even by force`;
  if (contents.foreign !== undefined) return `'${prefix}': ${foreignNote(contents)}`;
  if (isFormerIncarnation || force) return undefined;
  if (nature === 'COMPLETE_STREAM')
    return `'${prefix}' is a complete stream, because '${contents.streamJsonKey}' exists. If nobody needs it, adopt it by name with --as deleted --force`;
  const doubt = aliveNote(contents, view, facts) ?? futureNote(prefix, view);
  if (doubt !== undefined) return `'${prefix}': ${doubt} Use --force if it may be purged`;
  const mixed = mixedNote(contents);
  if (mixed !== undefined)
    return `'${prefix}': ${mixed}. A purge would delete that, too. Use --force to permit this`;
  return nature === 'FOREIGN' ? `'${prefix}' contains no known log data` : undefined;
}

async function newestUpload(lister: Lister, prefix: string): Promise<number | undefined> {
  let newestMs: number | undefined;
  for await (const uploads of lister.uploads(prefix))
    for (const { initiatedMs } of uploads) newestMs = Math.max(newestMs ?? 0, initiatedMs);
  return newestMs;
}

function notResidue(message: string, prefix: string): SextonError {
  return new SextonError('PREFIX_NOT_RESIDUE', message, { metadata: { prefix } });
}

function ageText(ms: number): string {
  const hours = ms / HOUR_MS;
  return Number.isInteger(hours) ? `${hours} h` : `${ms / 1000} s`;
}

function tooYoung(prefix: string, newestMs: number, minimumAgeMs: number): SextonError {
  const at = new Date(newestMs).toISOString();
  const message = `the newest data of '${prefix}' is from ${at}, less than ${ageText(minimumAgeMs)} ago: an upload may be in progress`;
  return new SextonError('PREFIX_TOO_YOUNG', message, { metadata: { prefix, newest_write_time: at } });
}
