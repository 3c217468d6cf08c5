/** What a procedure works with, and the accidents that make one necessary. */
import type { Cluster, Three } from '../cluster.js';
import type { Machine } from '../machine.js';
import type { Operator } from '../operator.js';
import type { Workload } from '../workload.js';

export interface Stage {
  readonly cluster: Cluster;
  readonly workload: Workload;
  readonly operator: Operator;
  /** The members that play the page's members 1, 2 and 3 this time. */
  readonly cast: Three;
}

const CRASH = 'systemctl kill --signal=KILL sexton';
export const LOSE_DISK = `${CRASH}; find /var/lib/sexton -mindepth 1 -delete`;
export const revertTo = (snapshot: string): string =>
  `${CRASH}; rm -r /var/lib/sexton; mv ${snapshot} /var/lib/sexton`;
export const REVERT_TO_SNAPSHOT = revertTo('/snapshot');

export async function onEach(machines: readonly Machine[], script: string): Promise<void> {
  await Promise.all(machines.map((machine) => machine.run(script)));
}

/** Copies the data directories as they are at one moment. */
export async function takeSnapshots(machines: readonly Machine[], path = '/snapshot'): Promise<void> {
  await onEach(machines, 'kill -STOP $(cat /run/sexton.pid)');
  await onEach(machines, `cp -a /var/lib/sexton ${path}; kill -CONT $(cat /run/sexton.pid)`);
}
