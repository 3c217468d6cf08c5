/** What the planner gets and returns. The planner is pure: from facts to steps, or to a refusal. */
import type { CondemnedAs } from '../../../service/storage/node-storage.js';
import type { Program } from '../archive/program.js';
import type { Host } from '../host.js';
import type { SentFile } from '../layout.js';
import type { Place, Variables } from '../member-env.js';

// ---------------------------------------------------------------------------- what is wanted

/** What one copy of the cluster directory knows about its own earlier runs. */
export interface Applied {
  /** Hashes of the settings, access files and authorities that this copy may replace on each host. */
  readonly marks: readonly string[];
  readonly revokedTokenIds: readonly string[];
  /** False until the new cluster has its first policy. */
  readonly hasRun: boolean;
}

export interface Wanted {
  readonly hosts: readonly Host[];
  readonly firstName: string;
  readonly takeOverFrom: string | undefined;
  readonly chosenFor: (host: string) => Variables;
  readonly authority: string;
  /** The directory has the authority's key. */
  readonly canSign: boolean;
  readonly access: string;
  readonly tokenIds: readonly string[];
  readonly applied: Applied;
  /** At most one for each processor. */
  readonly programs: readonly Program[];
  readonly renews: boolean;
  readonly downgrades: boolean;
}

// ---------------------------------------------------------------------------- what is there

export interface DataDirectory {
  readonly path: string;
  readonly clusterId: string;
  readonly memberId: number;
  readonly directoryId: string;
  /** Its first start is over, so it may have acknowledged writes. */
  readonly isInitialized: boolean;
  readonly isRestored: boolean;
  readonly knownDirectoryIds: readonly string[];
  readonly condemnedAs: CondemnedAs | undefined;
  /** 0: it has none yet. */
  readonly featureLevel: number;
}

/** The content of `tokens.json` on a host. */
export interface TokenRecord {
  /** Rises with each new access file, and so shows which hosts have missed one. */
  readonly serial: number;
  readonly revokedIds: readonly string[];
}

export interface HostFacts {
  readonly name: string;
  /** As Node calls it, if Sexton has an archive for it. Otherwise as `uname -m` does. */
  readonly arch: string;
  /** Undefined: no member runs. */
  readonly process: { readonly executable: string; readonly environment: Variables } | undefined;
  /** Of a member that has stopped for good. Otherwise 0. */
  readonly exitStatus: number;
  readonly installedProgramIds: readonly string[];
  /** The program in the unit. Undefined: none, or one that was installed by hand. */
  readonly program: Program | undefined;
  readonly hasParseableMember: boolean;
  readonly isDiskUnmounted: boolean;
  /** Each file is undefined if it is missing. */
  readonly env: Variables | undefined;
  readonly authority: string | undefined;
  readonly certificate: { readonly expireTimeMs: number; readonly isTrusted: boolean } | undefined;
  readonly access: string | undefined;
  readonly tokenIds: readonly string[];
  readonly tokenRecord: TokenRecord;
  /** Those whose file `identity` is intact. */
  readonly directories: readonly DataDirectory[];
}

export interface MemberView {
  readonly id: number;
  readonly address: string;
  /** '': a learner that has never answered. */
  readonly directoryId: string;
  readonly isVoter: boolean;
  readonly isReachable: boolean;
  /** It counts for a majority while another member restarts. */
  readonly isCaughtUp: boolean;
  /** It runs, but an alarm says that its disk or its catalog is at fault. */
  readonly isFaulty: boolean;
}

/** The cluster as its leader sees it. */
export interface LeaderView {
  readonly clusterId: string;
  readonly leaderId: number;
  readonly members: readonly MemberView[];
  readonly featureLevelMax: number;
  /** The catalog has gone back in time, and its recovery is not finished. */
  readonly isOutdated: boolean;
  /** The leader can use its bucket, and finds its marker there. */
  readonly isStoreReady: boolean;
}

export interface Facts {
  readonly nowMs: number;
  /** The hosts that have answered, in the order of HOSTS. */
  readonly hosts: readonly HostFacts[];
  readonly unreachable: readonly { readonly name: string; readonly cause: string }[];
  /** Undefined: no leader has answered. */
  readonly leader: LeaderView | undefined;
  /** By host: why a member that runs there has not answered the operator's machine. It may be serving others. */
  readonly silentMembers: ReadonlyMap<string, string>;
  /** By host: the version that its member reports. */
  readonly versions: ReadonlyMap<string, string>;
}

// ---------------------------------------------------------------------------- what to do

export type Step =
  | {
      readonly kind: 'sendFiles';
      readonly host: string;
      readonly files: readonly SentFile[];
      readonly tokens: TokenRecord;
    }
  | { readonly kind: 'installProgram'; readonly host: string }
  /** `owners`: the clusters whose marker the bucket may have; undefined = any. `needsStore`: a store that fails stops the command. */
  | {
      readonly kind: 'check';
      readonly host: string;
      readonly owners: readonly string[] | undefined;
      readonly needsStore: boolean;
      /** A bucket without a marker stops the command. */
      readonly needsMarker?: boolean;
    }
  /** Without a majority, no member becomes ready alone. */
  | { readonly kind: 'startTogether'; readonly host: string; readonly place: Place }
  /** `isServing`: the step waits until the others can do without this member, and puts it back if it fails. */
  | {
      readonly kind: 'restart';
      readonly host: string;
      readonly isServing: boolean;
      readonly changes: readonly string[];
      readonly dataDirectory: string | undefined;
    }
  | { readonly kind: 'updateMemberList'; readonly host: string; readonly dataDirectory: string }
  | { readonly kind: 'addMember'; readonly host: string }
  | { readonly kind: 'promote'; readonly host: string }
  | { readonly kind: 'removeMember'; readonly host: string; readonly memberId: number }
  | { readonly kind: 'writeHosts'; readonly hosts: readonly Host[] }
  | { readonly kind: 'stop'; readonly host: string }
  | { readonly kind: 'saveBackup' }
  | { readonly kind: 'verifyBackup'; readonly host: string; readonly backup: string }
  | { readonly kind: 'restore'; readonly backup: string | undefined }
  | { readonly kind: 'setFirstPolicy' };

/** Something that the command cannot do now. */
export interface Problem {
  readonly message: string;
  readonly next: string;
}

export interface Plan {
  readonly steps: readonly Step[];
  /** What to record before the first step. */
  readonly applied: Applied;
  /** The command fails with these after its steps. */
  readonly problems: readonly Problem[];
  /** The rest can be planned only when the steps are done, and a leader answers. */
  readonly looksAgain: boolean;
  /** What the operator must know. */
  readonly notes: readonly string[];
}

/** A plan without the steps that every command has. */
export type Part = Partial<Omit<Plan, 'applied'>>;
