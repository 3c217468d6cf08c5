import { expect, it } from 'vitest';
import { readUnit } from './deploy-files.js';

const node = readUnit('deploy/systemd/sexton.service');
const unit = readUnit('deploy/systemd/sexton-parseable-run.service');

it("the unit of 'parseable run' is as restricted as the node's, except for files", () => {
  const own =
    /^Service\.(User|Group|Working|StateDirectory$|Logs|Restart|KillSignal|Timeout|Exec|Environment|ProtectSystem|ProtectHome|PrivateTmp)/;
  const expected = [...node.keys()].filter((key) => key.startsWith('Service.') && !own.test(key));
  for (const key of expected) expect([key, unit.get(key)]).toEqual([key, node.get(key)]);
});

it("it reaches Parseable's directory, also a new one or one below /home", () => {
  const mounts = [...unit].filter(([key]) => /\.(ProtectSystem|ProtectHome|PrivateTmp|\w+Paths)$/.test(key));
  expect(Object.fromEntries(mounts)).toEqual({
    'Service.ProtectSystem': ['full'],
    'Service.ReadWritePaths': unit.get('Service.WorkingDirectory'),
  });
});

it('both units outlive a child process that the kernel kills for lack of memory', () => {
  for (const each of [node, unit]) expect(each.get('Service.OOMPolicy')).toEqual(['continue']);
});

it('it is restarted after the same statuses as a node', () => {
  const statusesOf = (of: typeof unit) => of.get('Service.RestartPreventExitStatus')?.[0]?.split(' ') ?? [];
  expect(statusesOf(unit)).toEqual(statusesOf(node));
  expect(statusesOf(node)).not.toEqual([]);
});
