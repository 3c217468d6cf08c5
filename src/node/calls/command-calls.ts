/** Changes of the catalog, as calls: checked before they are proposed, answered once they are applied here. */
import {
  forAgreedLevel,
  forLevelAboveGuards,
  isGuardCommand,
  withoutPrincipal,
  hasFeature,
  readFeatureLevel,
} from '../../catalog/cluster/feature-level.js';
import { withRecoveryPause } from '../../catalog/cluster/recovery.js';
import { encodeCommand } from '../../catalog/codec.js';
import { validateAgainst } from '../../catalog/execute.js';
import { type Feature, levelOf } from '../../catalog/features.js';
import { isHeldFor } from '../../catalog/guards/holds.js';
import { readMeta } from '../../catalog/queries.js';
import {
  amendmentsNotEnabled,
  featureNotEnabled,
  graceEndNotEnabled,
  guardsNotEnabled,
} from '../../catalog/refusals.js';
import { needsChoice } from '../../catalog/streams/incarnations.js';
import type { Command, Refusal, StreamRecord } from '../../catalog/types.js';
import { validateCommand } from '../../catalog/validate-command.js';
import { type Clock, delay } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { CallContext, CommandsApi, Consistency, ProposeOptions, ProposeResult } from '../api/calls.js';
import type { NodeMetrics } from '../api/node-metrics.js';
import { callTimeoutMs, type NodeOptions } from '../api/options.js';
import type { Driver } from '../driver/driver.js';
import { proposalSpan } from '../driver/proposal-span.js';
import type { Proposals } from '../driver/proposals.js';
import type { Reads } from '../driver/reads.js';
import { refusalError } from '../driver/refusals.js';
import type { FeatureLevels } from '../monitoring/feature-levels.js';
import type { PeerReports } from '../monitoring/peer-reports.js';
import { type ByNameDeps, proposeByName, withIncarnation } from './by-name.js';
import type { CatalogReads } from './catalog-reads.js';
import type { WatchHub } from './watch-hub.js';

/** How long a command waits for a feature level that this member has accepted. A new cluster agrees on it within about a second. */
const LEVEL_WAIT_MS = 3_000;
const LEVEL_POLL_MS = 25;

/** The parts of a running member that calls use. */
export interface RunningCatalog {
  readonly driver: Pick<Driver, 'leadership'>;
  readonly proposals: Pick<Proposals, 'submit'>;
  readonly reads: Pick<Reads, 'read'>;
  readonly catalogReads: CatalogReads;
  readonly watches: WatchHub;
  readonly clusterClock: Clock;
  readonly featureLevels: Pick<FeatureLevels, 'mayUse' | 'acceptedLevel'>;
  readonly reports: Pick<PeerReports, 'longestDefaultGraceMs'>;
}

export interface CommandCallsDeps {
  readonly options: NodeOptions;
  readonly metrics: Pick<NodeMetrics, 'proposal'>;
  /** Throws SextonError while this node does not serve. */
  readonly running: () => RunningCatalog;
}

export class CommandCalls implements CommandsApi {
  readonly #deps: CommandCallsDeps;
  /** A session also works without its kind, so one wait is enough. A wait in each try can outlast the caller every time. */
  #hasAwaitedGuards = false;

  constructor(deps: CommandCallsDeps) {
    this.#deps = deps;
  }

  async propose(command: Command, options: ProposeOptions): Promise<ProposeResult> {
    const needsGuards =
      isGuardCommand(command) ||
      (command.kind === 'openSession' &&
        (command.scope !== undefined || (command.nodeKind !== undefined && !this.#hasAwaitedGuards)));
    if (needsGuards && !this.#hasGuards()) {
      await this.#awaitGuards(command, options).finally(() => (this.#hasAwaitedGuards = true));
    }
    if (command.kind === 'amendReceipt')
      await this.#requireLevel(command.kind, amendmentsNotEnabled(), options);
    if (command.kind === 'endGracePeriod')
      await this.#requireLevel(command.kind, graceEndNotEnabled(), options);
    if (command.kind === 'releaseHold' && command.reason !== undefined)
      await this.#requireLevel(
        'severalHolds',
        featureNotEnabled('a release with a reason', 'severalHolds'),
        options,
      );
    // Below this level, the resume of a restored cluster would also release the inherited deletes.
    if (
      command.kind === 'setPurgePaused' &&
      !command.paused &&
      readMeta(this.running().catalogReads.current).pausedByRestore
    )
      await this.#awaitAccepted('finishRecovery', options);
    // A node that is behind must not leave out the role: the others may have a policy already.
    if ('isNotAdmin' in command && !this.#hasGuards()) await this.readable('linearizable', options);
    if (!needsChoice(command)) return this.#submit(command, options);
    this.#checked(command);
    return proposeByName(this.#byName(options), command, options);
  }

  async #submit(command: Command, options: ProposeOptions): Promise<ProposeResult> {
    const { proposals, driver, catalogReads } = this.running();
    const hadSeveralHolds = command.kind === 'holdStream' && hasFeature(catalogReads.current, 'severalHolds');
    const { metrics } = this.#deps;
    const commandBytes = this.#checked(this.#forAgreedLevel(this.#withLongestDefault(command)));
    try {
      const { result, index } = await proposals.submit(
        { requestId: options.requestId, commandBytes },
        driver.leadership,
        {
          timeoutMs: callTimeoutMs(this.#deps.options, options),
          span: options.span && proposalSpan(options.span, command),
        },
      );
      metrics.proposal(result.ok ? 'committed' : 'refused');
      if (!result.ok) throw refusalError(result.refusal);
      refuseDroppedHold(command, result.stream, hadSeveralHolds);
      const stream = result.stream && withRecoveryPause(catalogReads.current, result.stream);
      return { stream, session: result.session, changed: result.changed, index };
    } catch (error) {
      if (error instanceof SextonError && error.reason === 'OUTCOME_UNKNOWN') metrics.proposal('unknown');
      throw error;
    }
  }

  async validate(command: Command, context: CallContext): Promise<StreamRecord | undefined> {
    this.#checked(command);
    const reads = await this.readable('linearizable', context);
    const chosen = needsChoice(command) ? await withIncarnation(reads, command) : command;
    const { catalogReads, clusterClock } = this.running();
    const result = validateAgainst(
      catalogReads.current,
      this.#withLongestDefault(chosen),
      clusterClock.wallMs(),
    );
    if (!result.ok) throw refusalError(result.refusal);
    refuseDroppedHold(command, result.stream, hasFeature(catalogReads.current, 'severalHolds'));
    return result.stream;
  }

  protected running(): RunningCatalog {
    return this.#deps.running();
  }

  /** Resolves once the catalog may be read with this consistency. */
  protected async readable(consistency: Consistency, context: CallContext): Promise<CatalogReads> {
    const { catalogReads, reads } = this.running();
    if (consistency === 'linearizable') await reads.read(callTimeoutMs(this.#deps.options, context));
    return catalogReads;
  }

  #byName(options: ProposeOptions): ByNameDeps {
    const { span, deadlineMs, signal } = options;
    const level = readFeatureLevel(this.running().catalogReads.current)?.level;
    return {
      read: () => this.readable('linearizable', options),
      submit: (command, requestId) => this.#submit(command, { span, deadlineMs, signal, requestId }),
      // Programs that make no choice know no level above that of the guards. Without an agreed level, the cluster is new or comes
      // from the first release, which never runs beside later ones.
      mayHaveOlderMembers: level !== undefined && level <= levelOf('guards'),
    };
  }

  /** The catalog shows a new level up to a tick before `featureLevels` does. */
  #hasGuards(): boolean {
    const { featureLevels, catalogReads } = this.running();
    return featureLevels.mayUse('guards') || readMeta(catalogReads.current).hasGuards;
  }

  /** Throws FEATURE_NOT_ENABLED for a guard command if the level does not come. A session opens without its scope then. */
  async #awaitGuards(command: Command, context: CallContext): Promise<void> {
    await this.#awaitAccepted('guards', context);
    if (this.#hasGuards() || !isGuardCommand(command)) return;
    // This node may be behind.
    await this.readable('linearizable', context);
    if (!this.#hasGuards()) throw refusalError(guardsNotEnabled());
  }

  /** Waits a moment for a level that this member has accepted. */
  async #awaitAccepted(feature: Feature, context: CallContext): Promise<void> {
    const { featureLevels, catalogReads, clusterClock } = this.running();
    if (featureLevels.acceptedLevel < levelOf(feature)) return;
    const waitMs = Math.min(LEVEL_WAIT_MS, callTimeoutMs(this.#deps.options, context) / 2);
    const untilMs = clusterClock.monotonicMs() + waitMs;
    while (
      !hasFeature(catalogReads.current, feature) &&
      !context.signal.aborted &&
      clusterClock.monotonicMs() < untilMs
    )
      await delay(clusterClock, LEVEL_POLL_MS);
  }

  /** An older member stops at a command that it does not know. This node may be behind. */
  async #requireLevel(feature: Feature, refusal: Refusal, context: CallContext): Promise<void> {
    const { current } = await this.readable('linearizable', context);
    if (!hasFeature(current, feature)) throw refusalError(refusal);
  }

  /** The members' flags may differ, and a grace period must not depend on which member takes the call. */
  #withLongestDefault(command: Command): Command {
    if (!('usesDefaultGrace' in command) || command.usesDefaultGrace !== true) return command;
    const gracePeriodMs = this.running().reports.longestDefaultGraceMs;
    return gracePeriodMs > command.gracePeriodMs ? { ...command, gracePeriodMs } : command;
  }

  /** Leaves out the fields that some member cannot read yet. */
  #forAgreedLevel(command: Command): Command {
    const { featureLevels, catalogReads } = this.running();
    if (this.#hasGuards()) return forLevelAboveGuards(command, catalogReads.current);
    // Every program that may be a member reads the principal of a delete. It therefore stays, also on a node that is behind.
    const isOfSession = command.kind === 'openSession' || command.kind === 'closeSession';
    const named = isOfSession && !featureLevels.mayUse('sessionOwner') ? withoutPrincipal(command) : command;
    return forAgreedLevel(named, catalogReads.current);
  }

  /** Reports bad input before anything is proposed. The catalog checks again when it applies the entry. */
  #checked(command: Command): Uint8Array {
    const violations = validateCommand(command);
    if (violations.length > 0) {
      const text = violations.map(({ field, description }) => `${field}: ${description}`).join('; ');
      throw new SextonError('INVALID_ARGUMENT', text, { violations });
    }
    const bytes = encodeCommand(command);
    const { maxCommandBytes } = this.#deps.options;
    if (bytes.length > maxCommandBytes) {
      throw new SextonError(
        'INVALID_ARGUMENT',
        `the request is ${bytes.length} bytes encoded; at most ${maxCommandBytes} fit one log entry`,
      );
    }
    return bytes;
  }
}

/** Below its level, apply drops a second hold. `hadLevel`: known before the proposal, because the level may rise right after the entry. */
function refuseDroppedHold(command: Command, stream: StreamRecord | undefined, hadLevel: boolean): void {
  if (
    command.kind !== 'holdStream' ||
    hadLevel ||
    stream?.hold === undefined ||
    isHeldFor(stream, command.reason)
  )
    return;
  const what = `incarnation ${stream.incarnation} is already held for another reason, and a second hold`;
  throw refusalError(featureNotEnabled(what, 'severalHolds'));
}
