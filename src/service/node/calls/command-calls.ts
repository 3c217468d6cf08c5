/** Changes of the catalog, as calls: checked before they are proposed, answered once they are applied here. */
import { isAtFloor } from '../../catalog/cluster/feature-level.js';
import { withRecoveryPause } from '../../catalog/cluster/recovery.js';
import { encodeCommand } from '../../catalog/codec.js';
import { validateAgainst } from '../../catalog/execute.js';
import { FLOOR_LEVEL } from '../../catalog/features.js';
import { needsChoice } from '../../catalog/streams/incarnations.js';
import type { Command, StreamRecord } from '../../catalog/types.js';
import { validateCommand } from '../../catalog/validate-command.js';
import { type Clock, delay } from '../../../shared/clock.js';
import { requireValid, SextonError } from '../../../shared/errors.js';
import type { CallContext, CommandsApi, Consistency, ProposeOptions, ProposeResult } from '../api/calls.js';
import type { NodeMetrics } from '../api/node-metrics.js';
import { callTimeoutMs, type NodeOptions } from '../api/options.js';
import type { Driver } from '../driver/driver.js';
import { proposalSpan } from '../driver/proposal-span.js';
import type { Proposals } from '../driver/proposals.js';
import type { Reads } from '../driver/reads.js';
import { refusalError } from '../driver/refusals.js';
import type { PeerReports } from '../monitoring/peer-reports.js';
import { type ByNameDeps, proposeByName, withIncarnation } from './by-name.js';
import type { CatalogReads } from './catalog-reads.js';
import type { WatchHub } from './watch-hub.js';

const LEVEL_POLL_MS = 25;

/** The parts of a running member that calls use. */
export interface RunningCatalog {
  readonly driver: Pick<Driver, 'leadership'>;
  readonly proposals: Pick<Proposals, 'submit'>;
  readonly reads: Pick<Reads, 'read'>;
  readonly catalogReads: CatalogReads;
  readonly watches: WatchHub;
  readonly clusterClock: Clock;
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
  #hasSeenFloor = false;

  constructor(deps: CommandCallsDeps) {
    this.#deps = deps;
  }

  async propose(command: Command, options: ProposeOptions): Promise<ProposeResult> {
    if (!this.#isAtFloor()) await this.#awaitFloor(options);
    if (!needsChoice(command)) return this.#submit(command, options);
    // This refusal comes before those about the name.
    this.#checked(command);
    return proposeByName(this.#byName(options), command, options);
  }

  async #submit(command: Command, options: ProposeOptions): Promise<ProposeResult> {
    const { proposals, driver, catalogReads } = this.running();
    const { metrics } = this.#deps;
    const commandBytes = this.#checked(this.#withLongestDefault(command));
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
      const stream = result.stream && withRecoveryPause(catalogReads.current, result.stream);
      return { stream, session: result.session, changed: result.changed, index };
    } catch (error) {
      if (error instanceof SextonError && error.reason === 'OUTCOME_UNKNOWN') metrics.proposal('unknown');
      throw error;
    }
  }

  async validate(command: Command, context: CallContext): Promise<StreamRecord | undefined> {
    this.#checked(command);
    if (!this.#isAtFloor()) await this.#awaitFloor(context);
    const reads = await this.readable('linearizable', context);
    const chosen = needsChoice(command) ? await withIncarnation(reads, command) : command;
    const { catalogReads, clusterClock } = this.running();
    const result = validateAgainst(
      catalogReads.current,
      this.#withLongestDefault(chosen),
      clusterClock.wallMs(),
    );
    if (!result.ok) throw refusalError(result.refusal);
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
    return {
      read: () => this.readable('linearizable', options),
      submit: (command, requestId) => this.#submit(command, { span, deadlineMs, signal, requestId }),
    };
  }

  /** The level never falls, and each read of it is a lookup in LevelDB. */
  #isAtFloor(): boolean {
    const { catalogReads } = this.running();
    return (this.#hasSeenFloor ||= isAtFloor(catalogReads.current));
  }

  /** S9: an entry ahead of the floor would be applied at an old level. Only a leader with the previous program can take long to commit it. */
  async #awaitFloor(context: CallContext): Promise<void> {
    const { clusterClock } = this.running();
    const untilMs = clusterClock.monotonicMs() + callTimeoutMs(this.#deps.options, context) / 2;
    while (!isAtFloor((await this.readable('linearizable', context)).current)) {
      if (clusterClock.monotonicMs() >= untilMs)
        throw new SextonError('NO_LEADER', `no leader has raised the feature level to ${FLOOR_LEVEL} yet`);
      await delay(clusterClock, LEVEL_POLL_MS, context.signal);
    }
  }

  /** The members' flags may differ, and a grace period must not depend on which member takes the call. */
  #withLongestDefault(command: Command): Command {
    if (!('usesDefaultGrace' in command) || command.usesDefaultGrace !== true) return command;
    const gracePeriodMs = this.running().reports.longestDefaultGraceMs;
    return gracePeriodMs > command.gracePeriodMs ? { ...command, gracePeriodMs } : command;
  }

  /** Reports bad input before anything is proposed. The catalog checks again when it applies the entry. */
  #checked(command: Command): Uint8Array {
    requireValid(validateCommand(command));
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
