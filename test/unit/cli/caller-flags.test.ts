/** A command in a hint must ask the cluster that its caller has asked. */
import { expect, it } from 'vitest';
import { withCallerFlags } from '../../../src/cli/error-advice.js';
import { reason } from '../../../src/cli/purges/render.js';
import { createProgram } from '../../../src/cli/run-cli.js';
import { holdText, pauseText } from '../../../src/cli/terminal/format.js';
import { renderFields } from '../../../src/cli/terminal/table.js';
import type { Purge } from '../../../src/client/index.js';
import { testIo } from './run.js';

const command = createProgram(testIo(), () => undefined).commands.find((each) => each.name() === 'status')!;
command.parseOptions(['--endpoints', 'a:1', '--token-file', 'my token', '--verbose']);
const FLAGS = " --endpoints a:1 --token-file 'my token'";

// `^` marks where the flags belong.
it.each([
  "see 'sexton member list^', and the node's log\n",
  "run 'sexton stream undelete NAME^' or 'sexton purge approve NAME^'",
  "run `sexton adopt 'web' --prefix 'web/' --wait --yes^`, or delete it",
  '`sexton check --repair^ -- -x`',
  'Make it a voter:\n  sexton member promote 4^\n',
  "To keep it, run: sexton adopt 'web' --prefix 'it'\\''s. a; b/'^. To have it purged, add --force",
  "run: sexton adopt 'web' --prefix 'web/' --as deleted^; it is young",
  'to undelete  sexton stream undelete web. --incarnation 3^',
  "'sexton serve --join', 'sexton inspect' and 'sexton status --help' call no cluster",
  'acme  sexton  DELETED  audit\n',
  'NOTE  run: sexton adopt web --pre…\n',
  '{"message":"see \'sexton status\'"}\n',
])('completes %j, and only once', (marked) => {
  const completed = withCallerFlags({ command }, marked.replaceAll('^', ''));
  expect(completed).toBe(marked.replaceAll('^', FLAGS));
  expect(withCallerFlags({ command }, completed)).toBe(completed);
});

it("leaves a user's text alone, but completes the next line", () => {
  const text = "do not run 'sexton stream delete web' yet";
  const hold = { holdTimeMs: 0, heldBy: 'alice', reason: text };
  const written = [
    renderFields([
      ['label note', text],
      ['held', holdText(hold)],
      ['paused', pauseText({ pauseTimeMs: 0, pausedBy: 'alice', reason: text })],
    ]),
    `web  WAITING  ${reason({ stream: { hold } } as unknown as Purge)}\n`,
  ].join('');
  expect(withCallerFlags({ command }, `${written}Next: sexton status\n`)).toBe(
    `${written}Next: sexton status${FLAGS}\n`,
  );
});

it('keeps the endpoint that a hint names', () => {
  expect(withCallerFlags({ command }, "Next: sexton health --endpoints 'b:2'\n")).toBe(
    "Next: sexton health --endpoints 'b:2' --token-file 'my token'\n",
  );
});
