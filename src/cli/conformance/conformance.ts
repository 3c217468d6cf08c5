/** `sexton conformance ingest`: runs a client in any language through the rules for ingest clients. */
import { Argument } from 'commander';
import type { ScenarioResult } from '../../addons/conformance/run.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable, shellWord } from '../../shared/text.js';
import { OUTPUT, reportError } from '../client-command.js';
import { commandGroup, localCommand } from '../command.js';
import { flag, type FlagValues, numberFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { jsonLine } from '../terminal/print.js';
import { type Paint, paintFor } from '../terminal/style.js';

const HELP = `
The program is started once for each scenario. It gets SEXTON_ENDPOINTS, the nodes of a scripted cluster; SEXTON_STREAMS, the names
for which it has data all the time; and SEXTON_UPLOAD_URL, below which it uploads objects with HTTP PUT. Each line names the rule of
proto/INGEST_CLIENT.md that was checked. That page explains the rules and what the program must do.

All scenarios together take about 2.5 minutes one after another, and 40 s with --parallel 4. A client that hangs fails a scenario after 20 s.

SKIP marks a scenario for the other form of client, simple or watch.
Exit status: 1 if the client has failed a scenario, otherwise 0.

Examples:
  sexton conformance ingest -- ./my-client --verbose
  sexton conformance ingest --scenario tombstone -o json -- python3 client.py`;

const CONFORMANCE_FLAGS = [
  flag('--scenario <name>', 'run only this scenario; may be repeated', {
    add: (name, names: readonly string[]) => [...names, name],
    default: [],
    defaultText: 'all',
  }),
  numberFlag('--parallel <number>', 'scenarios that run at the same time', 4, 1, 50),
  OUTPUT,
];
type ConformanceFlags = FlagValues<typeof CONFORMANCE_FLAGS>;

const ingestCommand = localCommand({
  name: 'ingest',
  description: 'run a program through the rules for ingest clients, against a scripted cluster',
  effect: 'reads',
  argument: new Argument('<command...>', 'the program and its arguments, after --'),
  flags: CONFORMANCE_FLAGS,
  help: HELP,
  run: (io, flags, command: readonly string[]) =>
    conformance(io, command, flags).catch((error: unknown) =>
      io.interrupt.aborted ? EXIT_STATUS.INTERRUPTED : reportError(io, error, flags.output),
    ),
});

export const conformanceCommands = commandGroup(
  'conformance',
  'check a client library that you have written',
  [ingestCommand],
);

async function conformance(
  io: CliIo,
  command: readonly string[],
  { scenario: scenarios, parallel: atOnce, output }: ConformanceFlags,
): Promise<number> {
  io.interrupt.throwIfAborted();
  const { runConformance } = await import('../../addons/conformance/run.js');
  const { env, interrupt: signal } = io;
  const paint = paintFor(io);
  let failed: string | undefined;
  const onResult = (result: ScenarioResult): void => {
    if (!result.passed) failed ??= result.scenario;
    io.stdout(output === 'json' ? jsonLine(result) : resultText(result, paint));
    if (output !== 'table' || result.output === '') return;
    // Indented, so that no line of the program can pass for a result.
    const lines = result.output
      .trimEnd()
      .split(/\r?\n/)
      .map((line) => `  ${printable(line.replaceAll('\t', '  '))}\n`);
    io.stderr(`the last output of the program in ${result.scenario}:\n${lines.join('')}`);
  };
  const passed = await runConformance({ command, env, scenarios, atOnce, signal, onResult });
  const words = command.map(shellWord).join(' ');
  if (failed !== undefined && output === 'table')
    io.stderr(`Next: sexton conformance ingest --scenario ${failed} -- ${printable(words)}\n`);
  return passed ? EXIT_STATUS.OK : EXIT_STATUS.ERROR;
}

function resultText({ scenario, rule, passed, skipped, text, tookMs }: ScenarioResult, paint: Paint): string {
  const took = `${(tookMs / 1000).toFixed(1)} s`.padStart(6);
  const verdict = skipped ? 'SKIP ' : paint(passed ? 'OK   ' : 'ERROR');
  return `${verdict}  rule ${String(rule).padEnd(2)}  ${scenario.padEnd(15)}  ${took}  ${printable(text)}\n`;
}
