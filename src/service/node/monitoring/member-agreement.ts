/**
 * It must not matter which member leads. This compares the settings on which members must agree (`cli/serve/agreement.ts`), from
 * their reports. A setting that a member does not report is not compared, so versions may differ in the settings that they know.
 */
import type { BucketDoubt } from '../../purge/purge-cluster.js';
import type { BucketTokens } from '../../purge/store/bucket-tokens.js';
import { quorumSize } from '../../raft/quorum.js';
import type { MemberId } from '../../raft/types.js';
import type { PeerReport, ReportedSetting } from '../../transport/transport.js';
import { shortened } from '../../transport/wire/raft-report-codec.js';
import type { AlarmView } from '../api/alarm.js';
import { BackupComparison, type BackupLocation, type NamedBackup } from './backup-comparison.js';
import { BucketComparison, type BucketComparisonDeps } from './bucket-comparison.js';
import { bucketDoubt, type BucketRelation, membersText, unseenTokenText } from './bucket-majority.js';

/** A change reaches the members one after the other. Each looks for a new access file every ten seconds. */
const DIFFERS_AFTER_MS = 30_000;
/** The digest of all files that admit callers. It is never shown, and its alarm has a name of its own. */
const ACCESS = 'access';

type Compared = Pick<PeerReport, 'settings' | 'accessDigest' | 'bucket' | 'newestBackup' | 'backupProblem'>;

export interface MemberAgreementDeps extends Omit<BucketComparisonDeps, 'tokens'> {
  readonly memberId: MemberId;
  readonly voters: () => readonly MemberId[];
  readonly settings: readonly ReportedSetting[];
  readonly accessDigest?: () => string;
  /** Undefined: this node has no store. */
  readonly tokens: BucketTokens | undefined;
  /** Undefined: `--backup-to` names no location. */
  readonly backupLocation?: BackupLocation | undefined;
}

interface Difference {
  readonly kind: 'SETTINGS_DIFFER' | 'ACCESS_FILES_DIFFER';
  readonly memberId: MemberId;
  /** A clause whose subject is the member. */
  readonly text: string;
}

export class MemberAgreement {
  readonly #deps: MemberAgreementDeps;
  readonly #buckets: BucketComparison | undefined;
  readonly #backups: BackupComparison | undefined;
  readonly #reported = new Map<MemberId, Compared>();
  /** Monotonic, by the name of the setting. */
  readonly #differsSinceMs = new Map<string, number>();

  constructor(deps: MemberAgreementDeps) {
    this.#deps = deps;
    this.#buckets = deps.tokens && new BucketComparison({ ...deps, tokens: deps.tokens });
    this.#backups = deps.backupLocation && new BackupComparison(deps.backupLocation, deps.clock, deps.fatal);
  }

  get storeProblem(): string | undefined {
    return this.#buckets?.problem;
  }

  /** Why this member must not purge its bucket if it leads. */
  get bucketDoubt(): BucketDoubt | undefined {
    const { voters, memberId, isSilent } = this.#deps;
    const buckets = this.#buckets;
    const others = voters().filter((id) => id !== memberId);
    return (
      buckets &&
      bucketDoubt(others.map((id) => ({ id, relation: buckets.relationTo(id), isSilent: isSilent(id) })))
    );
  }

  /** One of each kind for each member that differs from the most. A silent member has another alarm. */
  get alarms(): readonly AlarmView[] {
    const sinceMs = this.#deps.clock.monotonicMs() - DIFFERS_AFTER_MS;
    const differences = [
      ...this.#bucketDifferences(),
      ...this.#backupDifferences(),
      ...[...this.#holders()].flatMap(([name, byValue]) =>
        (this.#differsSinceMs.get(name) ?? Infinity) <= sinceMs ? differencesOf(name, byValue) : [],
      ),
    ];
    const alarms = new Map<string, AlarmView>();
    for (const { kind, memberId, text } of differences) {
      const earlier = alarms.get(`${kind} ${memberId}`)?.message;
      const message = earlier === undefined ? `member ${memberId} ${text}` : `${earlier}. It ${text}`;
      alarms.set(`${kind} ${memberId}`, { kind, memberId, message, raisedMs: undefined });
    }
    return [...alarms.values()];
  }

  bucketRelationTo(member: MemberId): BucketRelation {
    return this.#buckets?.relationTo(member) ?? 'untestable';
  }

  /** The other running members that have this member's value of the setting. */
  membersSharing(name: string): readonly MemberId[] {
    const [sharing = []] = this.#holders().get(name)?.values() ?? [];
    return sharing.filter((id) => id !== this.#deps.memberId);
  }

  /** A member that is down counts with the last value that it has reported to this process. */
  differsIn(name: string): boolean {
    return (this.#holders([...this.#reported.keys()]).get(name)?.size ?? 0) > 1;
  }

  reportFor(member: MemberId): Compared {
    const { ownBackup: newestBackup, problem: backupProblem } = this.#backups ?? {};
    return {
      ...this.#own(),
      ...(newestBackup !== undefined && { newestBackup }),
      ...(backupProblem !== undefined && { backupProblem }),
      ...(this.#buckets && { bucket: this.#buckets.reportFor(member) }),
    };
  }

  receive(from: MemberId, report: Compared): void {
    const { clock, members } = this.#deps;
    this.#buckets?.receive(from, report.bucket);
    this.#reported.set(from, report);
    for (const id of this.#reported.keys()) if (!members().includes(id)) this.#reported.delete(id);
    for (const [name, byValue] of this.#holders()) {
      if (byValue.size === 1) this.#differsSinceMs.delete(name);
      else if (!this.#differsSinceMs.has(name)) this.#differsSinceMs.set(name, clock.monotonicMs());
    }
  }

  tick(): void {
    this.#buckets?.tick();
    this.#backups?.tick(this.#namedBackup());
  }

  #own(): Compared {
    const { settings, accessDigest } = this.#deps;
    return {
      ...(settings.length > 0 && { settings }),
      ...(accessDigest && { accessDigest: accessDigest() }),
    };
  }

  #heardMembers(): readonly MemberId[] {
    const { members, memberId, isSilent } = this.#deps;
    return members().filter((id) => id !== memberId && !isSilent(id));
  }

  /** For each of our settings, the members by their value. Our own value comes first. */
  #holders(others = this.#heardMembers()): ReadonlyMap<string, ReadonlyMap<string, readonly MemberId[]>> {
    const holders = new Map(
      valuesOf(this.#own()).map(({ name, value }) => [
        name,
        new Map([[shortened(value), [this.#deps.memberId]]]),
      ]),
    );
    for (const id of others)
      for (const { name, value } of valuesOf(this.#reported.get(id) ?? {})) {
        const byValue = holders.get(name);
        byValue?.set(value, [...(byValue.get(value) ?? []), id]);
      }
    return holders;
  }

  #namedBackup(): NamedBackup | undefined {
    for (const [leader, { newestBackup: name }] of this.#reported)
      if (name !== undefined && !this.#deps.isSilent(leader)) return { leader, name };
    return undefined;
  }

  #backupDifferences(): readonly Difference[] {
    const ownId = this.#deps.memberId;
    return [ownId, ...this.#heardMembers()].flatMap((memberId) => {
      const text = memberId === ownId ? this.#backups?.problem : this.#reported.get(memberId)?.backupProblem;
      return text === undefined ? [] : { kind: 'SETTINGS_DIFFER', memberId, text };
    });
  }

  #bucketDifferences(): readonly Difference[] {
    const { memberId: ownId, voters } = this.#deps;
    const others = this.#heardMembers().filter((id) => this.bucketRelationTo(id) === 'other');
    const difference = (memberId: MemberId, than: readonly MemberId[]): Difference => ({
      kind: 'SETTINGS_DIFFER',
      memberId,
      text: unseenTokenText(than),
    });
    const isOutvoted = others.filter((id) => voters().includes(id)).length >= quorumSize(voters().length);
    return isOutvoted ? [difference(ownId, others)] : others.map((id) => difference(id, [ownId]));
  }
}

function valuesOf({ settings = [], accessDigest }: Compared): readonly ReportedSetting[] {
  return accessDigest === undefined ? settings : [...settings, { name: ACCESS, value: accessDigest }];
}

/** The value that most members have is the reference. In a tie it is the first. */
function differencesOf(
  name: string,
  byValue: ReadonlyMap<string, readonly MemberId[]>,
): readonly Difference[] {
  const [usual, ...unusual] = [...byValue].sort(([, a], [, b]) => b.length - a.length);
  if (usual === undefined) return [];
  const others = membersText(usual[1]);
  return unusual.flatMap(([value, ids]) =>
    ids.map((memberId): Difference =>
      name === ACCESS
        ? {
            kind: 'ACCESS_FILES_DIFFER',
            memberId,
            text: `has another access file, cluster secret or certificate authority than ${others}. Either side may have outdated files, so a withdrawn token or certificate may still work, or a new one may be refused`,
          }
        : { kind: 'SETTINGS_DIFFER', memberId, text: `has ${name} ${value} (${others}: ${usual[0]})` },
    ),
  );
}
