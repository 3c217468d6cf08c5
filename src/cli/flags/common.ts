/** Flags that commands of several features have. Each has one name, one description and one parser. */
import { printable } from '../../shared/text.js';
import { DAY_MS, HOUR_MS } from '../../shared/time-units.js';
import type { CliIo } from '../io.js';
import { durationFlag, flag, numberFlag, onlyGiven, switchFlag } from './flag.js';
import { addLabel, duration, parseTime } from './parsers.js';

export const TEN_YEARS_MS = 3_650 * DAY_MS;

export const REQUEST_ID = flag(
  '--request-id <uuid>',
  'repeat the command with the same id to execute it only once; default: new',
);
/** Two names for one flag. Its value is `validateOnly`. */
export const dryRunFlag = (description: string) => switchFlag('--dry-run, --validate-only', description);
export const VALIDATE_ONLY = dryRunFlag('check the request, but change nothing');
/** For a call that the cluster cannot try out. */
export const PREVIEW_ONLY = dryRunFlag(
  'show what would change, but change nothing; does not check your role',
);

/** The client's options for a write. */
export function writeOptions({
  requestId,
  validateOnly,
}: {
  readonly requestId: string | undefined;
  readonly validateOnly?: boolean;
}) {
  return onlyGiven({ requestId, validateOnly });
}

export const LABEL = flag('--label <key=value>', 'label of the stream; repeat it for each label', {
  add: addLabel,
  default: {},
  defaultText: 'none',
});

/** `a=1,b=2` may be meant as two labels. It stays one, because scripts also pass values such as `cn=a,ou=b`. */
export function warnOfJoinedLabels(io: CliIo, labels: Readonly<Record<string, string>>): void {
  for (const [key, value] of Object.entries(labels)) {
    if (!/,[^,=]+=/.test(value)) continue;
    const what = printable(`this is one label, '${key}', with the value '${value}'`);
    io.stderr(`warning: ${what}. For several labels, give each its own --label\n`);
  }
}

/** The minimum bounds the load on the cluster, and the flicker. */
export const INTERVAL = durationFlag(
  '--interval <duration>',
  'time between updates, with --watch',
  '1s',
  100,
  HOUR_MS,
);

export const limitFlag = (byDefault: number) =>
  numberFlag('--limit <number>', 'show at most this many', byDefault, 1, 100_000);

/** The value is in milliseconds since the epoch. */
export const timeFlag = <Name extends string>(name: Name, description: string) =>
  flag(`${name} <time>`, `${description}: a time such as 2026-03-01T14:00Z, or a duration ago, such as 2h`, {
    parse: (text) => parseTime(text, Date.now()),
  });

/** `condition`: when the flag applies, as the beginning of its description. */
export const gracePeriodFlag = (condition = '') =>
  flag(
    '--grace-period <duration>',
    `${condition}how long the stream can be undeleted; default: the cluster's grace period`,
    { parse: duration(0, TEN_YEARS_MS) },
  );
