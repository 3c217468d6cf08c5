/** The core with its driver, the log writer and the applier. */
import { raftConfig } from '../../raft/config.js';
import { RaftCore } from '../../raft/core.js';
import { Applier } from '../driver/applier.js';
import { Driver } from '../driver/driver.js';
import { EntryTraces } from '../driver/entry-traces.js';
import { LatencyWindow } from '../driver/latency-window.js';
import { LogWriter } from '../driver/log-writer.js';
import type { EngineDeps } from './deps.js';

export interface Consensus {
  readonly core: RaftCore;
  readonly driver: Driver;
  readonly writer: LogWriter;
  readonly applier: Applier;
  readonly diskSyncs: LatencyWindow;
  /** Undefined: tracing is off. */
  readonly traces: EntryTraces | undefined;
}

export function openConsensus(deps: EngineDeps): Consensus {
  const { options, storage, transport, clock, random, metrics, defer, fatal } = deps;
  const core = new RaftCore({
    id: options.memberId,
    config: raftConfig({
      electionTicks: options.electionTicks,
      heartbeatTicks: options.heartbeatTicks,
      maxUncommittedBytes: options.maxUncommittedBytes,
      maxMessageBytes: options.maxMessageBytes,
    }),
    log: storage.log,
    hardState: storage.hardState,
    snapshotConfiguration: storage.snapshotMeta.configuration,
    appliedIndex: storage.appliedIndex,
    random: () => random.next(),
  });
  const traces = deps.tracer && new EntryTraces(deps.tracer, options.memberId);
  const driver = new Driver({ core, transport: traces?.sendingWith(transport) ?? transport, defer, fatal });
  const diskSyncs = new LatencyWindow();
  const writer = new LogWriter({
    storage,
    clock,
    traces,
    send: (messages) => {
      driver.send(messages);
    },
    persisted: (index, term) => {
      driver.feed({ kind: 'persisted', index, term });
    },
    compacted: (upTo) => {
      driver.feed({ kind: 'compacted', upTo });
    },
    observeSync: (durationMs) => {
      diskSyncs.add(durationMs);
      metrics.diskSync(durationMs);
    },
    fatal,
  });
  const applier = new Applier({
    storage,
    yieldToLoop: () =>
      new Promise((resolve) => {
        defer(resolve);
      }),
    fatal,
  });
  return { core, driver, writer, applier, diskSyncs, traces };
}
