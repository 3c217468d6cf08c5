/** `sexton check --repair`: shows the objects that would heal dangling entries, asks, and then writes exactly those. */
import type { RepairAnswer, RepairInput, SextonClient, StreamName } from '../../client/index.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable } from '../../shared/text.js';
import { reportNext } from '../client-command.js';
import { DOCTOR } from '../error-advice.js';
import type { CliIo } from '../io.js';
import { counted, qualifiedName } from '../terminal/format.js';
import { jsonLine } from '../terminal/print.js';
import { renderTable } from '../terminal/table.js';
import { consent, type WriteFlags } from './consent.js';
import { REPAIR_COLUMNS, repairRow } from './render.js';

type Repair = Required<StreamName> & RepairAnswer;

/** Returns an exit status if the repair was declined, or has failed. */
export async function repairStreams(
  io: CliIo,
  flags: WriteFlags,
  client: SextonClient,
  streams: readonly StreamName[],
): Promise<number | undefined> {
  const previews = await repairEach(io, flags, client, streams);
  const planned = previews
    .map(({ tenant, name, steps }) => {
      const days = steps.filter(({ outcome }) => outcome === 'PLANNED').map(({ day }) => day);
      return { tenant, name, days, execute: true };
    })
    .filter(({ days }) => days.length > 0);
  if (planned.length === 0) {
    const why = previews.every(({ steps }) => steps.length === 0)
      ? ' --repair heals only dangling entries of ACTIVE streams, and none was found.'
      : '';
    io.stderr(`\nNothing was changed.${why}\n${nextSteps(previews)}`);
    return undefined;
  }
  const objects = counted(planned.flatMap(({ days }) => days).length, 'object');
  const question = `Write ${objects}? Nothing is deleted or rewritten.`;
  const answer = await consent(io, flags, `write ${objects}`, question);
  if (answer === undefined) io.stderr(nextSteps(previews));
  if (answer !== 'given') return answer;
  const repairs = await repairEach(io, flags, client, planned);
  io.stderr(`\n${nextSteps([...previews, ...repairs])}`);
  const hasFailed = repairs.some(({ steps }) => steps.some(({ outcome }) => outcome === 'FAILED'));
  if (!hasFailed) return undefined;
  reportNext(io, flags.output, DOCTOR);
  return EXIT_STATUS.ERROR;
}

/** Prints the answers, also those before a failure. */
async function repairEach(
  io: CliIo,
  { output }: WriteFlags,
  client: SextonClient,
  inputs: readonly RepairInput[],
): Promise<readonly Repair[]> {
  const repairs: Repair[] = [];
  try {
    for (const input of inputs) {
      const { tenant = '', name, execute: executed = false } = input;
      const answer = await client.storage.repair(input);
      repairs.push({ tenant, name, ...answer });
      if (output === 'json') io.stdout(jsonLine({ kind: 'repair', tenant, name, executed, ...answer }));
    }
    return repairs;
  } finally {
    const rows = repairs.flatMap((repair) =>
      repair.steps.map((step) => repairRow(qualifiedName(repair), step)),
    );
    // Without a limit of width: the key of an object to be written must not be cut.
    if (output === 'table' && rows.length > 0) io.stdout(`\n${renderTable(REPAIR_COLUMNS, rows)}`);
  }
}

function nextSteps(repairs: readonly Repair[]): string {
  const texts = new Set(
    repairs.flatMap(({ nextStep }) => nextStep.split('\n')).filter((text) => text !== ''),
  );
  return [...texts].map((text) => `${printable(text)}\n`).join('');
}
