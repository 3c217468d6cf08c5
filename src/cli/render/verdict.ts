/** The first line of `sexton status`: whether all is well, and if not, what to do first. */
import type { Alarm } from '../../client/index.js';
import type { SextonError } from '../../shared/errors.js';
import { adviceFor, worstFirst } from '../alarm-advice.js';
import { plain, type Paint } from './style.js';
import { printable } from '../../shared/printable.js';

export function verdictLine(alarms: readonly Alarm[], paint: Paint = plain): string {
  const [worst] = worstFirst(alarms);
  if (worst === undefined) return `${paint('OK')}  all is well\n`;
  const more = alarms.length === 1 ? '' : ` (${alarms.length - 1} more below)`;
  const name = worst.kind === 'UNKNOWN' ? '' : `${worst.kind}${more}: `;
  const [whatToDo, next] = adviceFor(worst);
  return `${paint('ALARM')}  ${printable(`${name}${whatToDo}; see '${next}'`)}\n`;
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
