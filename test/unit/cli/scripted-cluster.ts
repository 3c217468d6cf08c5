/** Scripted nodes for the tests of commands. A test file calls `stopNodes` after each test. */
import { ScriptedNode, startNodes } from '../../support/scripted-node.js';
import { run, type CliRun } from './run.js';
import type { CliIo } from '../../../src/cli/io.js';

const nodes: ScriptedNode[] = [];

export async function cluster(count: number): Promise<ScriptedNode[]> {
  const started = await startNodes(count);
  nodes.push(...started);
  for (const node of started) node.on('GetNodeStatus', () => ({}));
  return started;
}

export function stopNodes(): void {
  for (const node of nodes.splice(0)) node.stop();
}

export function ask(
  at: readonly ScriptedNode[],
  args: readonly string[],
  io: Partial<CliIo> = {},
): Promise<CliRun> {
  return run([...args, `--endpoints=${at.map(({ address }) => address).join(',')}`], io);
}

export const seconds = (value: number): object => ({ seconds: value, nanos: 0 });

export const T0 = 1_767_225_600; // 2026-01-01T00:00:00Z
