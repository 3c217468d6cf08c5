/**
 * The names that have an owner in the catalog, as the follower has seen it. An incarnation owns its name from its creation
 * until it is PURGED. Only prefixes of Parseable's layout reach this file (catalog-step.ts). Pure.
 *
 * - A PURGED incarnation owns nothing. A listing of the catalog contains it beside the next incarnation of the name, in any order.
 * - The view is complete after the first listing. If a name does not fit, the view is unusable, because that name
 *   would look new.
 */
import { parseableStreamOfPrefix } from '../../../service/bucket-layout/parseable/prefix.js';
import type { CatalogStep } from '../catalog-step.js';
import type { StreamKey } from '../stream-key.js';

export interface Owner extends StreamKey {
  readonly prefix: string;
  /** Undefined: unknown; the incarnation is past the point of no return. */
  readonly incarnation: number | undefined;
  readonly isActive: boolean;
  /** A node has listed this incarnation since the helper started. */
  wasListed: boolean;
}

/** Whether the catalog still has this incarnation as ACTIVE. */
export function isSameIncarnation(owner: Owner | undefined, stream: Pick<Owner, 'incarnation'>): boolean {
  return owner?.isActive === true && owner.incarnation === stream.incarnation;
}

/** Ten times the streams of a large deployment, at about 300 bytes each. */
const OWNERS_MAX = 100_000;
/** Each tenant costs one call per comparison. */
const TENANTS_MAX = 1_000;

export interface OwnedStreamsLimits {
  readonly ownersMax: number;
  readonly tenantsMax: number;
}

export class OwnedStreams {
  readonly #limits: OwnedStreamsLimits;
  /** By prefix, which has one owner at a time (C1). */
  readonly #owners = new Map<string, Owner>();
  /** Tenants that have had a stream since the helper started. A name of theirs may live again. */
  readonly #tenants = new Set<string>(['']);
  #listed: Set<string> | undefined;
  #isComplete = false;
  #hasOverflowed = false;

  constructor(limits: OwnedStreamsLimits = { ownersMax: OWNERS_MAX, tenantsMax: TENANTS_MAX }) {
    this.#limits = limits;
  }

  beginListing(): void {
    this.#listed = new Set();
    this.#hasOverflowed = false;
  }

  endListing(): void {
    const listed = this.#listed;
    if (listed === undefined) return;
    for (const prefix of this.#owners.keys()) if (!listed.has(prefix)) this.#owners.delete(prefix);
    this.#listed = undefined;
    this.#isComplete = true;
  }

  onStep(step: CatalogStep): void {
    switch (step.kind) {
      case 'owned': {
        const { state, ...stream } = step.stream;
        this.#own({ ...stream, prefix: step.prefix, isActive: state === 'ACTIVE' });
        return;
      }
      case 'draining':
      case 'emptied': {
        const { tenant, name, prefix, incarnation } = step.tombstone;
        this.#own({ tenant, name, prefix, incarnation, isActive: false });
        return;
      }
      case 'purging': {
        const stream = parseableStreamOfPrefix(step.prefix);
        if (stream === undefined) return;
        const incarnation = this.#owners.get(step.prefix)?.incarnation;
        this.#own({ ...stream, prefix: step.prefix, incarnation, isActive: false });
        return;
      }
      case 'purged':
        this.#addTenant(step.tombstone.tenant);
        this.#disown(step.tombstone.prefix, step.tombstone.incarnation);
        return;
      case 'gone':
        this.#disown(step.prefix, step.incarnation);
    }
  }

  /** Why names cannot be compared with this view; undefined: they can. */
  get problem(): string | undefined {
    if (!this.#isComplete) return 'the catalog has not been listed yet';
    const { ownersMax, tenantsMax } = this.#limits;
    return this.#hasOverflowed
      ? `the catalog has more than ${ownersMax} streams of Parseable, or more than ${tenantsMax} tenants`
      : undefined;
  }

  tenants(): readonly string[] {
    return [...this.#tenants];
  }

  get(prefix: string): Owner | undefined {
    return this.#owners.get(prefix);
  }

  all(): Iterable<Owner> {
    return this.#owners.values();
  }

  #own(owner: Omit<Owner, 'wasListed'>): void {
    const { prefix, incarnation } = owner;
    this.#addTenant(owner.tenant);
    const known = this.#owners.get(prefix);
    // Entries that the current listing has not repeated are removed when it ends. They do not count against the limit.
    const size = this.#listed?.size ?? this.#owners.size;
    if ((this.#listed?.has(prefix) ?? known !== undefined) || size < this.#limits.ownersMax) {
      this.#listed?.add(prefix);
      const wasListed = known !== undefined && known.incarnation === incarnation && known.wasListed;
      this.#owners.set(prefix, { ...owner, wasListed });
    } else this.#hasOverflowed = true;
  }

  /** For an owner without an incarnation, an event ends its incarnation. An entry of a listing is an earlier incarnation. */
  #disown(prefix: string, incarnation: number): void {
    const known = this.#owners.get(prefix);
    const isEnd = known?.incarnation === undefined && this.#listed === undefined;
    if (known?.incarnation === incarnation || isEnd) this.#owners.delete(prefix);
  }

  #addTenant(tenant: string): void {
    if (this.#tenants.has(tenant)) return;
    if (this.#tenants.size < this.#limits.tenantsMax) this.#tenants.add(tenant);
    else this.#hasOverflowed = true;
  }
}
