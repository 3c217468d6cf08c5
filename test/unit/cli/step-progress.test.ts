/** The progress line of commands that wait for a node. */
import { expect, it, onTestFinished } from 'vitest';
import { FakeNode } from '../client/fake-node.js';
import { run } from './run.js';

const CLEAR_LINE = '\r\u001b[K';

it.each([
  ['member promote 4 --timeout=10m', /^waiting up to 10m for learner 4 to catch up: \d+s$/],
  ['doctor', /^checking the nodes: \d+s$/],
])('%s shows what it waits for, and clears the line when it ends', async (command, line) => {
  const node = await FakeNode.start();
  onTestFinished(() => node.stop());
  const neverAnswer = (): Promise<never> => new Promise(() => undefined);
  node.on('GetNodeStatus', neverAnswer).on('PromoteMember', neverAnswer);
  const interrupt = new AbortController();
  const written: string[] = [];
  await run([...command.split(' '), `--endpoints=${node.address}`], {
    isErrorTerminal: true,
    interrupt: interrupt.signal,
    stderr: (text) => {
      written.push(text);
      interrupt.abort();
    },
  });
  expect(written[0]?.replace(CLEAR_LINE, '')).toMatch(line);
  expect(written).toContain(CLEAR_LINE);
});
