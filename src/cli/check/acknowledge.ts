/** `sexton check --acknowledge`: asks, and then records exactly the damage that the check has shown. */
import type { CheckFinding, SextonClient, StreamCheck } from '../../client/index.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { ONGOING_DAMAGE } from '../../shared/ongoing-damage.js';
import { printable } from '../../shared/text.js';
import { isDamage } from '../../shared/verdict.js';
import type { OutputFormat } from '../client-command.js';
import type { CliIo } from '../io.js';
import { isYes } from '../streams/many-streams.js';
import { counted } from '../terminal/format.js';
import { jsonLine } from '../terminal/print.js';
import { checkedName } from './render.js';

/** Returns an exit status, unless that of the check stands. */
export async function acknowledgeStreams(
  io: CliIo,
  {
    output,
    yes,
    validateOnly,
  }: { readonly output: OutputFormat; readonly yes: boolean; readonly validateOnly: boolean },
  client: SextonClient,
  checked: readonly StreamCheck[],
): Promise<number | undefined> {
  const damage = checked.flatMap(({ findings }) => findings).filter(isDamage);
  const ongoing = new Set(damage.filter(isOngoing).map(({ kind }) => kind));
  if (ongoing.size > 0)
    io.stderr(
      `\n${[...ongoing].join(', ')} cannot be acknowledged, because it does more damage until it is corrected.\n`,
    );
  const streams = checked.filter(({ findings }) => findings.some((one) => isDamage(one) && !isOngoing(one)));
  const what = `the damage in ${counted(streams.length, 'stream')}`;
  if (streams.length === 0 || validateOnly || (!yes && io.ask === undefined)) {
    const why =
      streams.length === 0
        ? 'There is no new damage to acknowledge.'
        : `Use --yes${validateOnly ? ' without --dry-run' : ''} to acknowledge ${what}.`;
    io.stderr(`\nNothing was changed. ${why}\n`);
    return undefined;
  }
  if (
    !yes &&
    !isYes((await io.ask?.(`\nAcknowledge ${what}? It raises no alarm until it grows. [y/N] `)) ?? '')
  ) {
    io.stderr('Nothing was changed.\n');
    return EXIT_STATUS.INTERRUPTED;
  }
  for (const stream of streams) {
    const { tenant, name, incarnation } = stream;
    await client.storage.acknowledgeDamage(stream);
    io.stdout(
      output === 'json'
        ? jsonLine({ kind: 'acknowledged', tenant, name, incarnation })
        : `\nAcknowledged the damage in ${printable(checkedName(stream))}.\n`,
    );
  }
  io.stderr("The alarm follows with the next scan. 'sexton usage --scan' starts one now.\n");
  if (ongoing.size > 0) return undefined;
  return checked.every(({ complete }) => complete) ? EXIT_STATUS.OK : EXIT_STATUS.ERROR;
}

function isOngoing({ kind }: CheckFinding): boolean {
  return ONGOING_DAMAGE.has(kind);
}
