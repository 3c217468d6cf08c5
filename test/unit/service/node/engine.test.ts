import { expect, it } from 'vitest';
import type { AppliedBatch } from '../../../../src/service/node/driver/applier.js';
import { deliverAppliedBatch, type EngineParts } from '../../../../src/service/node/engine.js';

const BATCH: AppliedBatch = {
  index: 100,
  entryCount: 1,
  commands: [],
  events: [],
  progressed: [],
  changedStreams: [],
  changedSessions: [],
  digests: [],
};

/** Records each call of a method of a part, as `part.method`. */
function recorder(calls: string[], path: string, values: Readonly<Record<string, unknown>>): unknown {
  return new Proxy(values, {
    get: (_, name: string) =>
      name in values
        ? values[name]
        : () => {
            calls.push(`${path}.${name}`);
          },
  });
}

it('delivers an applied batch to every part, in the documented order', () => {
  const calls: string[] = [];
  const part = (name: string, values: Readonly<Record<string, unknown>> = {}): unknown =>
    recorder(calls, name, values);
  const configuration = { voters: [{ id: 1 }], learners: [] };
  const parts = {
    leadership: part('leadership'),
    digests: part('digests'),
    watches: part('watches'),
    clusterClock: part('clusterClock'),
    proposals: part('proposals'),
    reads: part('reads'),
    driver: part('driver'),
    membership: { changes: part('changes') },
    catchUps: { pinnedIndex: Infinity },
    snapshotSender: { pinnedIndex: undefined },
    core: { configurationAt: () => configuration },
    writer: part('writer'),
  } as unknown as EngineParts;
  const deps = {
    options: { keepEntries: 10, snapshotEntries: 10 },
    storage: { log: { start: { index: 0 } } },
    metrics: { entriesApplied: () => undefined },
  } as unknown as Parameters<typeof deliverAppliedBatch>[0];

  deliverAppliedBatch(deps, parts, BATCH);

  expect(calls).toEqual([
    'leadership.sessionsApplied',
    'digests.applied',
    'watches.publish',
    'leadership.streamsChanged',
    'clusterClock.committed',
    'proposals.applied',
    'watches.applied',
    'reads.applied',
    'driver.feed',
    'changes.settle',
    'writer.requestCompaction',
  ]);
});
