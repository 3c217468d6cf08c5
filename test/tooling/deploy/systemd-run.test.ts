import { expect, it } from 'vitest';
import { readUnit } from './deploy-files.js';

const node = readUnit('deploy/systemd/sexton.service');
const unit = readUnit('deploy/systemd/sexton-parseable-run.service');

it("the unit of 'parseable run' is as restricted as the node's", () => {
  const own =
    /^Service\.(User|Group|Working|StateDirectory$|Logs|Restart|KillSignal|Timeout|Exec|Environment)/;
  const expected = [...node.keys()].filter((key) => key.startsWith('Service.') && !own.test(key));
  for (const key of expected) expect([key, unit.get(key)]).toEqual([key, node.get(key)]);
});

it('it is not restarted where a node is not', () => {
  const statusesOf = (of: typeof unit) => of.get('Service.RestartPreventExitStatus')?.[0]?.split(' ') ?? [];
  expect(statusesOf(unit)).toEqual(expect.arrayContaining(statusesOf(node)));
  expect(statusesOf(node)).not.toEqual([]);
});
