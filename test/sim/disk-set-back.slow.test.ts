/**
 * Disks that are set back to an earlier state while the rest of the cluster continues. A quorum cannot prevent all harm of this
 * fault. Therefore the invariants of the random worlds do not apply, and these tests have their own rules: the member that
 * still has the lost entries serves no reads from them and reports the problem, and the catalog counts as outdated.
 * The worlds in `recovery/` continue from there.
 */
import { describe, expect, it } from 'vitest';
import type { SextonNode } from '../../src/service/node/node.js';
import { caseSeeds } from '../support/suite/random-cases.js';
import type { Machine } from './machine.js';
import { ALL, CALL, create, deleteWithoutGrace, Trio, WITHIN_MS } from './trio.js';

/** Reads from the machine until its process ends by itself. Returns the streams that any read has shown. */
async function readUntilEnded(trio: Trio, machine: Machine): Promise<ReadonlySet<string>> {
  const shown = new Set<string>();
  for (let waitedMs = 0; waitedMs < WITHIN_MS && machine.ending === undefined; waitedMs += 20) {
    // A refused read shows nothing, and neither does a read whose process ends before the answer.
    machine.node?.streams.listStreams(ALL, 'linearizable', CALL).then(
      ({ streams }) => {
        for (const { name } of streams) shown.add(name);
      },
      () => undefined,
    );
    await trio.loop.advance(20);
  }
  return shown;
}

describe.each(caseSeeds(5))('disks that are set back (seed %i)', (seed) => {
  it('one disk, while another member is down: the last member with the acknowledged write keeps it and reports it', async () => {
    await Trio.play(seed, async (trio) => {
      const [l, a, b] = (await trio.led()) as [Machine, Machine, Machine];
      await trio.propose(l, create('base'));
      await trio.caughtUp(a, l);
      a.crash('process');
      const putBack = a.disk.snapshot();
      a.start();
      await trio.until(() => a.status?.leader === l.member, 'A to follow');
      await trio.caughtUp(a, l);
      b.crash('process');
      await trio.propose(l, create('acked'));
      await trio.caughtUp(a, l);
      // Until a quiet tick has passed, only the memory of L knows that the entry is committed.
      await trio.loop.advance(500);
      a.crash('process');
      putBack();
      l.crash('process');
      a.start();
      b.start();
      const [lead] = await trio.led();
      l.start();
      await trio.until(() => l.node !== undefined, 'L to start');
      const shown = await readUntilEnded(trio, l);
      expect(l.ending).toMatchObject({
        kind: 'COMMITTED_ENTRIES_LOST',
        message: expect.stringContaining('Keep this directory: it has acknowledged') as string,
      });
      expect(shown).not.toContain('acked');

      const node = lead.node as SextonNode;
      await trio.until(() => node.gauges().summary?.purgesPaused === true, 'the pause');
      const view = await trio.answer(node.cluster.leaderView());
      expect(view?.alarms).toContainEqual(
        expect.objectContaining({ kind: 'COMMITTED_ENTRIES_LOST', memberId: l.member }),
      );
      const deletes = trio.bucket.deletes.length;
      // The tombstone is due at once, but its purge does not begin during the pause.
      await trio.propose(lead, deleteWithoutGrace('base'));
      await trio.loop.advance(30_000);
      expect(trio.bucket.deletes.length).toBe(deletes);
      expect(node.gauges().summary).toMatchObject({ purgesPaused: true, pausedByRestore: true });
      const [base] = (await trio.answer(node.streams.listStreams(ALL, 'local', CALL))).streams;
      expect(base).toMatchObject({ name: 'base', state: 'DELETED' });
      // A supervisor restarts it repeatedly.
      l.start();
      await trio.until(() => l.ending !== undefined, 'L to end');
      expect(l.ending?.kind).toBe('COMMITTED_ENTRIES_LOST');
    });
  });

  it('two disks: the third member shows nothing that the cluster does not have', async () => {
    await Trio.play(seed, async (trio) => {
      const [l, a, b] = (await trio.led()) as [Machine, Machine, Machine];
      await trio.propose(l, create('base'));
      for (const each of [a, b]) await trio.caughtUp(each, l);
      for (const each of [l, a, b]) each.crash('process');
      const putBack = [a, b].map(({ disk }) => disk.snapshot());
      for (const each of [l, a, b]) each.start();
      const [again] = await trio.led();
      for (let at = 0; at < 20; at++) await trio.propose(again, create(`lost-${at}`));
      for (const each of [l, a, b]) await trio.caughtUp(each, again);
      for (const each of [l, a, b]) each.crash('process');
      for (const put of putBack) put();
      a.start();
      b.start();
      await trio.led();
      l.start();
      await trio.until(() => l.node !== undefined, 'L to start');
      const shown = await readUntilEnded(trio, l);
      expect([...shown].filter((name) => name.startsWith('lost'))).toEqual([]);
      expect(l.ending?.kind).toBe('COMMITTED_ENTRIES_LOST');
    });
  });
});
