/** The alarms of `sexton status`, as this node knows them. Read at each scrape. */
import { Gauge, type Registry } from 'prom-client';
import { ALARM_KINDS, type AlarmView } from '../../node/api/alarm.js';

export class AlarmGauges {
  readonly #alarms: Gauge<'kind' | 'member'>;

  constructor(registry: Registry) {
    this.#alarms = new Gauge({
      name: 'sexton_alarms',
      help: 'Alarms by kind and member, 0 = the whole cluster; the leader reports those of the cluster, every member its own.',
      labelNames: ['kind', 'member'],
      registers: [registry],
    });
  }

  read(alarms: readonly AlarmView[]): void {
    this.#alarms.reset();
    // Every kind always has a time series, so that a query can distinguish "no alarm" from "no answer".
    for (const kind of ALARM_KINDS) this.#alarms.set({ kind: kind.toLowerCase(), member: '0' }, 0);
    for (const { kind, memberId } of alarms)
      this.#alarms.inc({ kind: kind.toLowerCase(), member: String(memberId ?? 0) });
  }
}
