/**
 * Loaded into `sexton cluster` with `--import`. It kills the process at the first progress line that is not in SEXTON_TEST_PASSED, and
 * names that line on stderr. The command prints such a line before each step, so the step has not begun.
 * With SEXTON_TEST_KILL_DELAY_MS it kills that much later, in the middle of a step.
 */
import { writeSync } from 'node:fs';

const passed = new Set(JSON.parse(process.env.SEXTON_TEST_PASSED));
const delayMs = Number(process.env.SEXTON_TEST_KILL_DELAY_MS ?? 0);
const counts = new Map();
const write = process.stdout.write.bind(process.stdout);
let isSameTurn = false;

/** It is the same in each attempt, although a restore chooses another name and another backup. */
function nameOf(line) {
  const step = line.replaceAll(/sexton-[0-9a-f]{6}-\d+/g, 'CLUSTER').replace(/^(the backup is) .*/, '$1');
  counts.set(step, Number(counts.get(step) ?? 0) + 1);
  return `${step} (${counts.get(step)})`;
}

function kill(step) {
  writeSync(2, `killed at: ${step}\n`);
  process.kill(process.pid, 'SIGKILL');
}

function beforeStep(step) {
  // Steps that run side by side are announced together, and nothing changes between their lines.
  if (isSameTurn) return;
  isSameTurn = true;
  queueMicrotask(() => (isSameTurn = false));
  if (passed.has(step)) return;
  if (delayMs === 0) kill(step);
  else setTimeout(kill, delayMs, step).unref();
}

process.stdout.write = (text, ...rest) => {
  const result = write(text, ...rest);
  const line = /^ *\d+s {2}(.*)/.exec(String(text))?.[1];
  if (line !== undefined) beforeStep(nameOf(line));
  return result;
};
