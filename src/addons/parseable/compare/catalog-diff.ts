/**
 * Finds what Parseable has done without the catalog, by comparing the streams that its nodes list with the streams that
 * the catalog owns: streams that Parseable has created itself (new-streams.ts), and streams that its own API has
 * deleted (missing-streams.ts). Pure: listings and times are arguments. catalog-comparison.ts makes the calls.
 *
 * One comparison lists the streams of each tenant in turn.
 *
 * - A comparison is only as good as its listings. If a tenant cannot be listed, none of its streams counts as new or
 *   missing, and nothing is deleted after that comparison.
 * - An empty listing of a tenant with several streams counts as failed. The user may lack rights, or the bucket may
 *   be another.
 * - While more than half of all streams are not listed, nothing is deleted, however long this lasts: a series of
 *   deletes does not look like that. An operator who knows better can delete the streams in the catalog.
 */
import type { BackoffOptions } from '../../../shared/backoff.js';
import type { Random } from '../../../shared/random.js';
import { MissingStreams, type MissingStreamView, type Times } from './missing-streams.js';
import { NewStreams, type NewStreamView } from './new-streams.js';
import { OwnedStreams, type Owner } from './owned-streams.js';
import type { CatalogStep } from '../catalog-step.js';
import { isListable } from '../node-answers.js';
import type { StreamKey } from '../stream-key.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { hasThrowawayName } from '../../../shared/vocabulary/throwaway.js';

export interface CatalogDiffOptions {
  /** How long no node may list or hold a stream before it counts as missing. */
  readonly missingAfterMs: number;
}

/** For retries of one stream: a fence lasts a minute or two, and an operator's answer takes longer. */
const BACKOFF: BackoffOptions = { initialMs: 30_000, maxMs: 10 * MINUTE_MS };
const NEW_NAMES_MAX = 10_000;
const SHOWN_MAX = 20;

/** As status shows it. */
export interface CatalogDiffView {
  /** Why some or all names were not compared; '' = all were. */
  readonly problem: string;
  /** Why no missing stream may be deleted at the moment; '' = they may be. */
  readonly heldBack: string;
  readonly newCount: number;
  /** The first twenty. */
  readonly newStreams: readonly NewStreamView[];
  readonly missingCount: number;
  /** The first twenty. */
  readonly missingStreams: readonly MissingStreamView[];
  /** ACTIVE streams that no listing contains, including the missing ones. */
  readonly unlistedCount: number;
}

export class CatalogDiff {
  readonly added: NewStreams;
  readonly missing: MissingStreams;
  /** Streams of the catalog that Parseable has lost, by prefix. Whoever has dealt with one removes it. */
  readonly vanished = new Map<string, StreamKey>();
  readonly #owned: OwnedStreams;
  /** The prefixes that the last listing of each tenant has lacked. */
  readonly #unlisted = new Map<string, ReadonlySet<string>>();
  #byTenant = new Map<string, Owner[]>();
  #problem: string | undefined = 'not compared yet';
  #heldBack: string | undefined = 'not compared yet';
  #comparisonProblem: string | undefined;

  constructor({ missingAfterMs }: CatalogDiffOptions, random: Random, owned = new OwnedStreams()) {
    this.#owned = owned;
    this.added = new NewStreams({ backoff: BACKOFF, namesMax: NEW_NAMES_MAX }, random);
    this.missing = new MissingStreams({ missingAfterMs, backoff: BACKOFF }, random);
  }

  beginListing(): void {
    this.#owned.beginListing();
  }

  onStep(step: CatalogStep): void {
    this.#owned.onStep(step);
  }

  endListing(): void {
    this.#owned.endListing();
  }

  owners(): Iterable<Owner> {
    return this.#owned.all();
  }

  /** The tenants to list now, including ''. Empty: nothing can be compared, and status shows the reason. */
  beginComparison(): readonly string[] {
    this.#comparisonProblem = this.#owned.problem;
    if (this.#comparisonProblem !== undefined) return [];
    const listable = [...this.#owned.all()].filter(({ name }) => isListable(name));
    this.#byTenant = Map.groupBy(listable, ({ tenant }) => tenant);
    return this.#owned.tenants();
  }

  /** All names that one node lists of the tenant. */
  listed(
    tenant: string,
    names: readonly string[],
    times: Times,
    throwawayPrefixes?: readonly string[],
  ): void {
    const listed = new Set(names);
    const owners = this.#byTenant.get(tenant) ?? [];
    const unlisted = owners.filter(({ name }) => !listed.has(name));
    for (const owner of unlisted)
      if (this.#unlisted.get(tenant)?.has(owner.prefix) !== true) this.vanished.set(owner.prefix, owner);
    this.#unlisted.set(tenant, new Set(unlisted.map(({ prefix }) => prefix)));
    const prefixes = owners.filter(({ isActive }) => isActive).map(({ prefix }) => prefix);
    if (names.length === 0 && prefixes.length > 1) {
      const whose = tenant === '' ? '' : ` of the tenant ${tenant}`;
      this.notListed(
        tenant,
        `no stream${whose} is listed, but the catalog has ${prefixes.length}: the listing is ignored`,
      );
      return;
    }
    const wanted = names.filter((name) => !hasThrowawayName(throwawayPrefixes, { tenant, name }));
    this.added.listed(tenant, wanted, (prefix) => this.#owned.get(prefix) !== undefined, times);
    for (const prefix of prefixes) {
      const owner = this.#owned.get(prefix);
      if (owner !== undefined && MissingStreams.isCompared(owner))
        this.missing.observed(owner, listed.has(owner.name), times);
    }
  }

  notListed(tenant: string, problem: string): void {
    this.#comparisonProblem ??= problem;
    this.missing.notListed(tenant);
  }

  /** No node could list any tenant. */
  failed(problem: string | undefined): void {
    this.#comparisonProblem ??= problem;
    for (const tenant of this.#owned.tenants()) this.missing.notListed(tenant);
    this.endComparison();
  }

  endComparison(): void {
    const ownerOf = (prefix: string): Owner | undefined => this.#owned.get(prefix);
    this.missing.prune(ownerOf);
    this.#problem = this.#comparisonProblem;
    this.#heldBack = this.#comparisonProblem ?? this.#tooMany();
  }

  /** Undefined: missing streams may be deleted in the catalog now. */
  get heldBack(): string | undefined {
    return this.#heldBack;
  }

  isOwned(prefix: string): boolean {
    return this.#owned.get(prefix) !== undefined;
  }

  view(): CatalogDiffView {
    const newStreams = this.added.view((prefix) => this.isOwned(prefix));
    const missingStreams = this.missing.view((prefix) => this.#owned.get(prefix));
    return {
      problem: this.#problem ?? '',
      heldBack: this.#heldBack ?? '',
      newCount: newStreams.length,
      newStreams: newStreams.slice(0, SHOWN_MAX),
      missingCount: missingStreams.length,
      missingStreams: missingStreams.slice(0, SHOWN_MAX),
      unlistedCount: this.missing.unlisted,
    };
  }

  #tooMany(): string | undefined {
    let active = 0;
    for (const owner of this.#owned.all()) if (MissingStreams.isCompared(owner)) active += 1;
    const { unlisted } = this.missing;
    return unlisted * 2 > active
      ? `${unlisted} of the ${active} streams of the catalog are not listed, which is more than half: no missing stream is deleted`
      : undefined;
  }
}
