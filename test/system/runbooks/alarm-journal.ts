/** Reads the alarms that the members have logged. `stand-ins/frequent-alarm-log.js` makes them log short ones too. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import type { AlarmKind } from '../../../src/service/node/api/alarm.js';
import type { Cluster } from './cluster.js';
import type { Machine } from './machine.js';

const JOURNAL = '/var/log/journal';

export interface RaisedAlarm {
  readonly kind: AlarmKind;
  /** The machine, the time and the message. */
  readonly text: string;
}

interface AlarmLine {
  readonly time: string;
  readonly kind: AlarmKind;
  readonly msg: string;
}

export class AlarmJournal {
  readonly #cluster: Cluster;
  readonly #linesRead = new Map<Machine, number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** The alarms that have begun since the last call, also on machines that have left the cluster. */
  take(): RaisedAlarm[] {
    for (const machine of this.#cluster.machines)
      assert(machine.read(JOURNAL).includes('test.alarms-watched'), `${machine.host} may miss short alarms`);
    return this.#cluster.site.machines.flatMap((machine) =>
      this.#newLines(machine)
        .filter((line) => line.includes('"event":"alarm.raised"'))
        .map((line) => JSON.parse(line) as AlarmLine)
        .map(({ time, kind, msg }) => ({ kind, text: `${machine.host} ${time} ${kind}: ${msg}` })),
    );
  }

  #newLines(machine: Machine): string[] {
    if (!existsSync(machine.path(JOURNAL))) return [];
    // The last line is empty, or not complete yet.
    const lines = machine.read(JOURNAL).split('\n').slice(0, -1);
    const start = this.#linesRead.get(machine) ?? 0;
    this.#linesRead.set(machine, lines.length);
    return lines.slice(start);
  }
}
