/** `sexton check --acknowledge`: asks, and then records exactly the damage that the check has shown. */
import type { CheckFinding, SextonClient, StreamCheck } from '../../client/index.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { ONGOING_DAMAGE } from '../../shared/vocabulary/ongoing-damage.js';
import { printable } from '../../shared/text.js';
import { isDamage } from '../../shared/vocabulary/verdict.js';
import type { CliIo } from '../io.js';
import { counted } from '../terminal/format.js';
import { jsonLine } from '../terminal/print.js';
import { consent, type WriteFlags } from './consent.js';
import { checkedName } from './render.js';

/** Returns an exit status, unless that of the check stands. */
export async function acknowledgeStreams(
  io: CliIo,
  flags: WriteFlags,
  client: SextonClient,
  checked: readonly StreamCheck[],
  isComplete: boolean,
): Promise<number | undefined> {
  const damage = checked.flatMap(({ findings }) => findings).filter(isDamage);
  const ongoing = new Set(damage.filter(isOngoing).map(({ kind }) => kind));
  if (ongoing.size > 0)
    io.stderr(
      `\n${[...ongoing].join(', ')} cannot be acknowledged, because it does more damage until it is corrected.\n`,
    );
  const streams = checked.filter(({ findings }) => findings.some((one) => isDamage(one) && !isOngoing(one)));
  const what = `the damage in ${counted(streams.length, 'stream')}`;
  if (streams.length === 0) {
    io.stderr('\nNothing was changed. There is no new damage to acknowledge.\n');
    return undefined;
  }
  const question = `Acknowledge ${what}? It raises no alarm until it grows.`;
  const answer = await consent(io, flags, `acknowledge ${what}`, question);
  if (answer !== 'given') return answer;
  for (const stream of streams) {
    const { tenant, name, incarnation } = stream;
    await client.storage.acknowledgeDamage(stream);
    io.stdout(
      flags.output === 'json'
        ? jsonLine({ kind: 'acknowledged', tenant, name, incarnation })
        : `\nAcknowledged the damage in ${printable(checkedName(stream))}.\n`,
    );
  }
  io.stderr("The next scan updates the alarm. 'sexton usage --scan' starts one now.\n");
  if (ongoing.size > 0) return undefined;
  return isComplete ? EXIT_STATUS.OK : EXIT_STATUS.ERROR;
}

function isOngoing({ kind }: CheckFinding): boolean {
  return ONGOING_DAMAGE.has(kind);
}
