/** The first line of `sexton status`: whether all is well, and if not, what to do first. */
import type { Alarm, PurgeSummary } from '../../client/index.js';
import { worstFirst } from '../../shared/alarm-table.js';
import type { SextonError } from '../../shared/errors.js';
import { printable } from '../../shared/text.js';
import { type Paint, plain } from '../terminal/style.js';
import { adviceFor } from './alarm-advice.js';

type Failing = Pick<PurgeSummary, 'retrying' | 'sweepsRetrying'>;

/** Failures that Sexton retries raise an alarm only when they last. Undefined: there are none. */
export function retryingText({ retrying, sweepsRetrying }: Failing): string | undefined {
  const failed = (count: number, what: string): string =>
    count === 1 ? `1 ${what} has failed and is retried` : `${count} ${what}s have failed and are retried`;
  if (retrying > 0) return failed(retrying, 'purge');
  return sweepsRetrying > 0
    ? `${failed(sweepsRetrying, 'sweep')} (the log of the leader has the cause)`
    : undefined;
}

export function verdictLine(
  alarms: readonly Alarm[],
  paint: Paint = plain,
  purges?: Failing,
  { alarmsFollow = false } = {},
): string {
  const [worst] = worstFirst(alarms);
  const retrying = purges && retryingText(purges);
  if (worst === undefined && retrying !== undefined)
    return `${paint('WARNING')}  ${retrying}${purges?.retrying === 0 ? '' : "; see 'sexton purge list'"}\n`;
  if (worst === undefined) return `${paint('OK')}  all is well\n`;
  const more = alarms.length === 1 ? '' : ` (${alarms.length - 1} more below)`;
  const name = worst.kind === 'UNKNOWN' ? '' : `${worst.kind}${more}: `;
  const [whatToDo, next] = adviceFor(worst);
  const details = alarmsFollow && next === 'sexton status' ? 'the alarm below' : `'${next}'`;
  return `${paint('ALARM')}  ${printable(`${name}${whatToDo}; see ${details}`)}\n`;
}

/** `error`: why the leader's status could not be read. */
export function noLeaderLine({ reason, message }: SextonError, paint: Paint = plain): string {
  const text =
    reason === 'NO_LEADER'
      ? 'the cluster has no leader: start the nodes that do not answer, and check the network between them'
      : reason === 'UNREACHABLE'
        ? 'no node answers: start the nodes, or correct --endpoints'
        : message;
  return `${paint('ALARM')}  ${printable(text)}\n`;
}
