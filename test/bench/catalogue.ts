/** All benchmarks, in the order in which they are listed and run. */
import { ageingBench } from './benches/ageing.js';
import { BACKUP_BENCHES } from './benches/backups.js';
import { readBench, writeBench } from './benches/calls.js';
import { DISTANCE_BENCHES } from './benches/distance.js';
import { writeDuringPurgeBench } from './benches/disturbed-writes.js';
import { FLEET_BENCHES } from './benches/fleet.js';
import { gatewayBench, gatewayWithDeletesBench } from './benches/gateway.js';
import { growthBench } from './benches/growth.js';
import { historyBench } from './benches/history.js';
import { idleBench } from './benches/idle.js';
import { largePurgeBench } from './benches/large-purge.js';
import { LEADER_LOSS_BENCHES } from './benches/leader-loss.js';
import { PURGE_BENCHES } from './benches/purges.js';
import { regressionBench } from './benches/regression.js';
import { SESSION_BENCHES } from './benches/sessions.js';
import type { Bench } from './suite/bench.js';

export const BENCHES: readonly Bench[] = [
  writeBench(1),
  writeBench(64),
  readBench(64),
  ...FLEET_BENCHES,
  regressionBench,
  ...LEADER_LOSS_BENCHES,
  ...DISTANCE_BENCHES,
  growthBench,
  historyBench,
  ageingBench,
  idleBench,
  writeDuringPurgeBench,
  ...BACKUP_BENCHES,
  ...SESSION_BENCHES,
  gatewayBench,
  gatewayWithDeletesBench,
  ...PURGE_BENCHES,
  largePurgeBench,
];

/** Benchmarks that print their own results and have their own settings, described at the top of each file. */
export interface Program {
  readonly name: string;
  readonly summary: string;
  readonly file: string;
  readonly nodeArguments: readonly string[];
}

export const PROGRAMS: readonly Program[] = [
  {
    name: 'inspect',
    summary: 'time and memory of sexton inspect beside rclone size, with a delay on each request',
    file: 'inspect/main.ts',
    nodeArguments: [],
  },
  {
    name: 'scan',
    summary: 'time and memory of the regular scan beside an audit, and writes during a scan',
    file: 'scan/main.ts',
    nodeArguments: [],
  },
  {
    name: 'scan-memory',
    summary: 'memory and pauses of a node that scans streams with manifests of 58 MiB',
    file: 'scan-memory/main.ts',
    nodeArguments: [],
  },
  {
    name: 'throwaway',
    summary: 'a throwaway name is created and deleted, through the gateway and with Parseable alone',
    file: 'throwaway/main.ts',
    nodeArguments: [],
  },
];
