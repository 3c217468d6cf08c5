import { expect, it } from 'vitest';
import { numbersOf } from './log-file.js';
import { SHIPPERS } from './shippers.js';
import { countOf, hasFailed } from './verdict.js';

it('counts only lines that are whole and unchanged', () => {
  const rows = [
    'event 1 Jürgen 東京 x end 1',
    'event 2 Jürgen 東京 x',
    'x end 2',
    'event 3 J?rgen ?? x end 3',
  ];
  expect(numbersOf(rows)).toEqual([1]);
  expect(() => numbersOf(['other'])).toThrow('nobody has sent');
});

it('blames a kill only for the events that Parseable had acknowledged', () => {
  expect(countOf([1, 2, 2, 5], 5, 0)).toEqual({ lost: 2, doubled: 1, byKill: { lost: 0, doubled: 0 } });
  expect(countOf([1, 2, 2, 5], 5, 3)).toEqual({ lost: 1, doubled: 0, byKill: { lost: 1, doubled: 1 } });
});

it.each([
  { direct: [0, 0], gateway: [0, 0], fails: [] },
  { direct: [0, 0], gateway: [1, 0], fails: ['default', 'manual'] },
  { direct: [0, 0], gateway: [0, 1], fails: ['default', 'manual'] },
  { direct: [0, 1], gateway: [0, 1], fails: ['manual'] },
  { direct: [40, 0], gateway: [50, 0], fails: ['manual'] },
  { direct: [40, 0], gateway: [80, 0], fails: ['default', 'manual'] },
  { direct: [0, 0], gateway: [80, 0], excuse: 'deleted', fails: [] },
  { direct: [200, 0], gateway: [200, 0], fails: ['default', 'manual'] },
  { direct: undefined, gateway: [1, 0], fails: ['manual'] },
])('$gateway beside $direct of 200 fails with the settings $fails', ({ direct, gateway, excuse, fails }) => {
  const count = ([lost = 0, doubled = 0]: number[]) => ({ lost, doubled, byKill: { lost: 0, doubled: 0 } });
  const counts = { direct: direct && count(direct), gateway: count(gateway) };
  const row = { incident: '', shipper: '', isDeleted: false, sent: 200, excuse, ...counts };
  expect((['default', 'manual'] as const).filter((tuning) => hasFailed({ ...row, tuning }))).toEqual(fails);
});

it.each(SHIPPERS)('finds the settings of $name in the manual', ({ settings }) => {
  const credentials = { username: 'u', password: 'p' };
  const target = {
    url: new URL('http://host:1'),
    credentials,
    file: '/f',
    directory: '/d',
    streams: ['one', 'two'],
  };
  const manual = settings('manual', target);
  expect(manual).toMatch(/X-P-Stream\W+one[^]*X-P-Stream\W+two/);
  expect(manual).not.toMatch(/gateway-1|8080|web|PASSWORD|LOGIN/);
  expect(settings('default', target).length).toBeLessThan(manual.length);
});
