import { describe, expect, it } from 'vitest';
import { BENCHES, PROGRAMS } from './catalogue.js';
import { parseOptions } from './options.js';

const NAMES = ['write-1', 'write-64', 'idle'];
const parse = (...args: string[]) => parseOptions(args, NAMES);

describe('what to do', () => {
  it.each([
    [['write-1'], { kind: 'measure', names: ['write-1'] }],
    [['idle', 'write-1', 'idle'], { kind: 'measure', names: ['write-1', 'idle'] }],
    [['idle', 'all'], { kind: 'measure', names: ['all'] }],
    [['--list'], { kind: 'list' }],
    [['--help', 'anything'], { kind: 'help' }],
  ])('%j', (args, action) => {
    expect(parse(...args).action).toEqual(action);
  });

  it.each([
    [[], "name a benchmark, or 'all'"],
    [['wirte-1'], "there is no benchmark 'wirte-1'; there are write-1, write-64, idle, or 'all'"],
  ])('%j is refused', (args, message) => {
    expect(() => parse(...args)).toThrow(message);
  });
});

describe('options', () => {
  it('have defaults', () => {
    const { action: _, ...options } = parse('idle');
    const unset = { rounds: undefined, json: undefined, etcd: undefined };
    expect(options).toEqual({ seconds: 5, scale: 1, form: 'watch', ...unset });
  });

  it('are read', () => {
    const given = parse('idle', '--rounds=2', '--seconds', '0.5', '--scale=0.01', '--json=a.json');
    expect(given).toMatchObject({ rounds: 2, seconds: 0.5, scale: 0.01, json: 'a.json' });
    expect(parse('idle', '--nodes=30', '--form=simple')).toMatchObject({ nodes: 30, form: 'simple' });
  });

  it.each([
    ['--rounds=0', "--rounds: '0' is not a whole number from 1 to 1000"],
    ['--rounds=1.5', "--rounds: '1.5' is not a whole number"],
    ['--seconds=soon', "--seconds: 'soon' is not a number from 0.5 to 3600"],
    ['--seconds=-1', "--seconds: '-1' is not a number"],
    ['--scale=1e3', "--scale: '1e3' is not a number"],
    ['--scale=', "--scale: '' is not a number"],
    ['--nodes=0', "--nodes: '0' is not a whole number"],
    ['--form=easy', "--form: 'easy' is not watch or simple"],
    ['--json=', '--json needs the name of a file'],
    ['--round=2', "Unknown option '--round'"],
  ])('%s is refused', (flag, message) => {
    expect(() => parse('idle', flag)).toThrow(message);
  });
});

it('every name in the catalogue is unique and can be typed', () => {
  const names = [...BENCHES, ...PROGRAMS].map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  expect(names.filter((name) => !/^[a-z0-9-]+$/.test(name) || name === 'all')).toEqual([]);
});
