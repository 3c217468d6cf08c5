/** The first start of `parseable run`, without its processes. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  runBesideParseable,
  type RunHooks,
  type RunSettings,
} from '../../../../../src/addons/parseable/run/run.js';
import { Supervisor } from '../../../../../src/addons/parseable/run/supervisor.js';
import { SextonError } from '../../../../../src/shared/errors.js';

vi.mock('../../../../../src/addons/parseable/run/first-start.js', async (original) => ({
  ...(await original<object>()),
  awaitParseable: () => Promise.resolve([]),
  setPolicyIfNone: () => Promise.resolve(),
  finishTakeOver: () => Promise.reject(new Error('far enough')),
}));

it('runs the helper during the adoption, and counts a stream that the helper has adopted first', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'sexton-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const steps: string[] = [];
  const note = (text: string) => steps.push(text);
  vi.spyOn(Supervisor.prototype, 'keep').mockImplementation((name) => Promise.resolve(void note(name)));
  const client = {
    leaderStatus: () => ({ clusterId: 'logs' }),
    auditStorage: () =>
      ['web', 'odd'].map((name) => ({
        kind: 'finding',
        finding: 'UNKNOWN_STREAM',
        adoptable: true,
        name,
        prefix: `${name}/`,
      })),
    adoptStream: () => Promise.reject(new SextonError('STREAM_EXISTS', 'taken')),
    listStreams: () => [{ prefix: 'web/' }],
    close: () => undefined,
  };
  const settings = {
    directory,
    clusterId: 'logs',
    deployment: { ingest: [], credentials: {} },
    store: { description: 's3://logs', readOwner: () => undefined },
    listeners: {},
    member: {},
    otherMembers: [],
    env: {},
  } as unknown as RunSettings;
  const hooks = { say: note, warn: note, openClient: () => client, stop: new AbortController().signal };

  await expect(runBesideParseable(settings, hooks as unknown as RunHooks)).rejects.toThrow('far enough');
  expect(steps.filter((step) => step !== 'member')).toEqual([
    'gateway',
    'helper',
    'Looking for streams in s3://logs ...',
    'odd/ is not adopted: [STREAM_EXISTS] taken',
    'Adopted 1 stream.',
  ]);
});
