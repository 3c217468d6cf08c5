/** Words a lost protection as a blocker, with the command that repeats it. Names and reasons are users' text. */
import { hash } from 'node:crypto';
import type { MissingProtection } from '../../backup/missing-protections.js';
import { keyOf, type PolicyRules, type Protection } from '../../backup/protections.js';
import { describeName } from '../../catalog/refusals.js';
import type { StreamRecord } from '../../catalog/types.js';
import { shellWord, streamWord } from '../../../shared/text.js';
import { exactDuration } from '../../../shared/time-units.js';
import { undeleteCommand } from '../../../shared/vocabulary/undelete-command.js';

export interface Objection {
  readonly name: string;
  readonly message: string;
  readonly command?: string;
}

export function protectionBlocker({ protection, target, clusterPause }: MissingProtection): Objection {
  // The time is a part of the name, so that an old `--ignore` does not cover a later loss.
  const name = `${protection.kind}-${hash('sha256', keyOf(protection) + String(protection.timeMs)).slice(0, 8)}`;
  const lost = (what: string): string => `the catalog lacks ${what}, ${origin(protection)}`;
  switch (protection.kind) {
    case 'hold': {
      const { stream, reason } = protection;
      const message = lost(`a hold of ${describeName(stream)} for ${JSON.stringify(reason)}`);
      if (target !== undefined) return { name, message, command: holdCommand(target, reason) };
      // A command with only the name could hold another stream.
      const first = `First adopt or create that stream, whose prefix was ${JSON.stringify(stream.prefix)}. This list then has the command`;
      return { name, message: `${message}. ${first}` };
    }
    case 'pause': {
      const { reason } = protection;
      const message = lost(
        `a pause of ${target ? describeName(target) : 'all purges'} for ${JSON.stringify(reason)}`,
      );
      if (target?.state === 'ACTIVE' || target?.purge.paused === true) {
        const why = target.state === 'ACTIVE' ? 'It is not deleted' : 'It has another pause';
        return {
          name,
          message: `${message}. ${why} now, so a hold takes its place`,
          command: holdCommand(target, reason),
        };
      }
      if (target === undefined && clusterPause !== undefined) {
        const other = `There can be only one, and another has been in force since ${timeText(clusterPause.timeMs)}, for ${JSON.stringify(clusterPause.reason)}. If you need that one too, ignore this blocker, and keep the pause for as long as the lost one was meant to last. Otherwise end it with 'sexton purge resume --all', and this list has the command`;
        return { name, message: `${message}. ${other}` };
      }
      const command = `sexton purge pause ${target ? selection(target) : '--all'} --reason=${shellWord(reason)}`;
      return { name, message, command };
    }
    case 'undelete': {
      const { stream, purgeAfterMs } = protection;
      const message = lost(`an undelete of ${describeName(stream)}`);
      if (target?.state === 'PURGING') {
        const command = holdCommand(target, 'its undelete was lost');
        return { name, message: `${message}. Its purge has begun since, so only a hold keeps it`, command };
      }
      const again =
        purgeAfterMs === undefined
          ? ''
          : `. It was deleted again, with a grace period until ${timeText(purgeAfterMs)}, so repeat that delete too, before any hold or pause of the stream`;
      return { name, message: message + again, command: undeleteCommand(target ?? stream) };
    }
    case 'policy': {
      const message = `${lost('a change of the policy')}. Its command replaces every rule, so ignore this blocker if you have chosen others since`;
      return { name, message, command: policyCommand(protection.rules) };
    }
    case 'unnamed': {
      const message = `until ${timeText(protection.timeMs)}, there were more holds, undeletes and pauses than Sexton can name between two backups. Ask those who made them`;
      return { name, message };
    }
  }
}

export function holdCommand(stream: StreamRecord, reason: string): string {
  return `sexton stream hold ${selection(stream)} --reason=${shellWord(reason)}`;
}

function origin(protection: Protection): string {
  const { timeMs, by } = protection;
  const when = protection.kind === 'undelete' && protection.isTimeUnknown ? 'before' : 'at';
  return `made ${when} ${timeText(timeMs)}${by === undefined ? '' : ` by ${JSON.stringify(by)}`}`;
}

function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

function selection(stream: StreamRecord): string {
  return `${shellWord(streamWord(stream))} --incarnation ${stream.incarnation}`;
}

/** It names every rule, because the command keeps those that it leaves out. */
function policyCommand(rules: PolicyRules | undefined): string {
  if (rules === undefined) return 'sexton policy remove';
  const { defaultGracePeriodMs, minGracePeriodMs, purgesPerHourMax, receiptRetentionMs } = rules;
  return [
    'sexton policy set',
    `--default-grace-period ${defaultGracePeriodMs === undefined ? 'off' : exactDuration(defaultGracePeriodMs)}`,
    `--min-grace-period ${exactDuration(minGracePeriodMs)}`,
    `--max-purges-per-hour ${purgesPerHourMax ?? 'off'}`,
    `--receipt-retention ${exactDuration(receiptRetentionMs)}`,
    ...(rules.throwawayPrefixes ?? ['off']).map((prefix) => `--throwaway-prefix ${shellWord(prefix)}`),
  ].join(' ');
}
