/** After a rollback, the generation files and the backups name what was protected (P10). */
import { execFileSync } from 'node:child_process';
import { beforeEach, describe, expect, it } from 'vitest';
import { PROTECTIONS_MAX, RESERVE } from '../../../../src/service/backup/change-record.js';
import { findMissingProtections } from '../../../../src/service/backup/missing-protections.js';
import { readRecovery } from '../../../../src/service/catalog/cluster/recovery.js';
import { readCurrent } from '../../../../src/service/catalog/queries.js';
import type { Command } from '../../../../src/service/catalog/types.js';
import { protectionBlocker } from '../../../../src/service/server/recovery/protection-blocker.js';
import { fromPrintable, printable } from '../../../../src/shared/text.js';
import {
  adopt,
  create,
  envelope,
  hold,
  markDeleted,
  pause,
  release,
  setPolicy,
  undelete,
} from '../catalog/support/memory-catalog.js';
import { BackupLocation, type Leader } from './leaders.js';

const RESUME = pause(undefined, false);
const HOLD = hold('web', { reason: 'case 1', by: 'legal' });
const HOLD_AGAIN = "sexton stream hold web --incarnation 4 --reason='case 1'";
const UNDELETE_AGAIN = 'sexton stream undelete web --incarnation 4';
const DELETE = markDeleted('web', { gracePeriodMs: 3_600_000 });

const pauseFor = (name: string | undefined, reason: string) => ({ ...pause(name, true), reason }) as Command;

let location: BackupLocation;
/** `web` is DELETED, and the disks have a snapshot. */
let right: Leader;
let snapshot: ReturnType<Leader['snapshot']>;
beforeEach(async () => {
  location = new BackupLocation();
  right = location.first();
  await right.run(create('web'), DELETE);
  await right.backUp();
  snapshot = right.snapshot();
});

async function rolledBack(): Promise<Leader> {
  const old = location.leader(snapshot);
  expect(await old.isOutdated()).toBe(true);
  await old.run(RESUME);
  return old;
}

/** `backup`: the one that the comparison names. */
function search({ catalog }: Leader, backup?: string) {
  const doubt = backup === undefined ? undefined : { name: backup, message: '' };
  return findMissingProtections(
    location.place,
    { catalog, clock: location.clock },
    doubt,
    new AbortController().signal,
  );
}

const blockers = async (leader: Leader, backup?: string) =>
  (await search(leader, backup)).protections.map(protectionBlocker);
const commands = async (leader: Leader, backup?: string) =>
  (await blockers(leader, backup)).map(({ command }) => command);

describe.each(['the generation file', 'a newer backup'])('%s', (source) => {
  async function lose(...lost: readonly Command[]) {
    await right.run(...lost);
    let backup: string | undefined;
    if (source === 'a newer backup') {
      backup = await right.backUp();
      await right.run(create('other'));
      expect(await location.generationFiles()).toEqual([expect.not.stringContaining('protections')]);
    }
    return { old: await rolledBack(), backup };
  }

  it.each<[string, Command, string]>([
    ['a hold', HOLD, HOLD_AGAIN],
    ['an undelete', undelete('web'), UNDELETE_AGAIN],
    ['a pause', pauseFor('web', 'case'), 'sexton purge pause web --incarnation 4 --reason=case'],
    ['a pause of all purges', pauseFor(undefined, 'case'), 'sexton purge pause --all --reason=case'],
    [
      'a policy',
      setPolicy({ minGracePeriodMs: 90_000, purgesPerHourMax: 0 }),
      'sexton policy set --default-grace-period off --min-grace-period 90s --max-purges-per-hour 0 --receipt-retention 400d --throwaway-prefix off',
    ],
  ])('names %s until it is repeated', async (_, lost, command) => {
    const { old, backup } = await lose(lost);
    expect(await commands(old, backup)).toEqual([command]);
    old.apply(lost);
    expect(await commands(old, backup)).toEqual([]);
  });

  it.each<[string, readonly Command[]]>([
    ['a hold that was released', [HOLD, release('web', { reason: 'case 1' })]],
    ['a hold that was released without its reason', [HOLD, release('web')]],
    ['a pause that has ended', [pause('web', true), pause('web', false)]],
    ['a pause that an undelete has ended', [pause('web', true), undelete('web'), DELETE]],
    ['a pause of all purges that has ended', [pause(undefined, true), RESUME]],
  ])('does not name %s', async (_, lost) => {
    const { old, backup } = await lose(...lost);
    expect((await commands(old, backup)).filter((each) => each !== UNDELETE_AGAIN)).toEqual([]);
  });

  it('names an undelete before a new delete, whose deadline is later', async () => {
    const { old, backup } = await lose(undelete('web'), DELETE);
    expect(await blockers(old, backup)).toMatchObject([
      { command: UNDELETE_AGAIN, message: expect.stringContaining('deleted again') as string },
    ]);
    await old.run(undelete('web'), DELETE);
    expect(await commands(old, backup)).toEqual([]);
  });

  it('names a lost policy although another one was set during the recovery', async () => {
    const lost = setPolicy({ purgesPerHourMax: 0 });
    const { old, backup } = await lose(lost);
    location.clock.advanceSync(1_000);
    await old.run(setPolicy({ purgesPerHourMax: 20 }));
    expect(await commands(old, backup)).toEqual([expect.stringContaining('--max-purges-per-hour 0 ')]);
    await old.run(lost);
    expect(await commands(old, backup)).toEqual([]);
  });

  it.each([
    ['web', 'sexton purge pause web --incarnation 4'],
    [undefined, 'sexton purge pause --all'],
  ])('names a lost pause of %s although another one has ended during the recovery', async (name, command) => {
    const { old, backup } = await lose(pause(name, true));
    location.clock.advanceSync(1_000);
    await old.run(pause(name, true));
    await old.run(pause(name, false));
    const [again = ''] = await commands(old, backup);
    expect(again).toMatch(new RegExp(`^${command} --reason='paused at \\S+'$`));
    await old.run(pauseFor(name, again.split("'")[1]!));
    expect(await commands(old, backup)).toEqual([]);
  });

  it.each<[string, Command, Command, string]>([
    [
      'a pause',
      pauseFor('web', 'case'),
      undelete('web'),
      'sexton stream hold web --incarnation 4 --reason=case',
    ],
    ['a pause of all purges', pauseFor(undefined, 'case'), RESUME, 'sexton purge pause --all --reason=case'],
    ['a hold', HOLD, release('web'), HOLD_AGAIN],
  ])('names %s again if its repetition ends during the recovery', async (_, lost, end, command) => {
    const { old, backup } = await lose(lost);
    await old.run(lost);
    await old.run(end);
    expect(await commands(old, backup)).toEqual([command]);
  });

  it.each(['', 'on call'])(
    'names a lost pause of all purges beside another one with the reason %j',
    async (reason) => {
      const { old, backup } = await lose(pause(undefined, true));
      await old.run(pauseFor(undefined, reason));
      expect(await blockers(old, backup)).toEqual([
        {
          name: expect.any(String) as string,
          message: expect.stringContaining('another has been in force') as string,
        },
      ]);
    },
  );

  it.each<[string, readonly Command[]]>([
    ['is not repeated', []],
    ['is repeated', [markDeleted('api')]],
  ])('offers a hold for a pause whose delete was lost too, and %s', async (_, repeated) => {
    await right.run(create('api'));
    snapshot = right.snapshot();
    const { incarnation } = readCurrent(right.catalog, '', 'api')!;
    const { old, backup } = await lose(markDeleted('api'), pauseFor('api', 'case'));
    await old.run(...repeated);
    expect(await commands(old, backup)).toContain(
      `sexton stream hold api --incarnation ${incarnation} --reason=case`,
    );
    await old.run(hold('api', { reason: 'case' }));
    expect(await commands(old, backup)).not.toContainEqual(expect.stringContaining('--reason=case'));
  });

  it('names the hold of a lost stream, and finds it again after the adoption', async () => {
    const { old, backup } = await lose(create('api', { prefix: 'api/' }), hold('api', { reason: 'x' }));
    expect(await blockers(old, backup)).toEqual([
      { name: expect.any(String) as string, message: expect.stringContaining('First adopt') as string },
    ]);
    await old.run(adopt('renamed', { prefix: 'api/' }));
    const { incarnation } = readCurrent(old.catalog, '', 'renamed')!;
    expect(await commands(old, backup)).toEqual([
      `sexton stream hold renamed --incarnation ${incarnation} --reason=x`,
    ]);
  });
});

it('a pause of all purges that the catalog has kept is no blocker after its resume', async () => {
  await right.run(pause(undefined, true));
  snapshot = right.snapshot();
  await right.run(create('other'));
  const old = await rolledBack();
  await old.run(RESUME);
  expect(await commands(old)).toEqual([]);
});

it.each<[string, Command, Command]>([
  ['a release without a reason', HOLD, release('web')],
  ['a resume', pause('web', true), pause('web', false)],
  ['a resume of all purges', pause(undefined, true), RESUME],
])('%s is recorded although only a backup has what it ends', async (_, begin, end) => {
  await right.run(begin);
  const backup = await right.backUp();
  await right.run(end);
  expect(await commands(await rolledBack(), backup)).toEqual([]);
});

it('the repeated policy of a newer backup does not bring back the one before it', async () => {
  await right.run(setPolicy({ purgesPerHourMax: 1 }));
  const [file = ''] = await location.generationFiles();
  const content = location.files.get(file)!;
  location.clock.advanceSync(1_000);
  await right.run(setPolicy({ purgesPerHourMax: 2 }));
  const backup = await right.backUp();
  await right.run(create('other'));
  // Its removal has failed.
  location.files.set(file, content);
  const old = await rolledBack();
  await old.run(setPolicy({ purgesPerHourMax: 2 }));
  expect(await commands(old, backup)).toEqual([]);
});

// Both recoveries' files are older than the last one, so only a mark in the entry tells them from those of the healthy catalog.
it.each<[string, Command, readonly Command[], string]>([
  ['hold', HOLD, [HOLD, release('web')], HOLD_AGAIN],
  [
    'policy',
    setPolicy({ purgesPerHourMax: 0 }),
    [setPolicy({ purgesPerHourMax: 20 })],
    '--max-purges-per-hour 0 ',
  ],
])(
  'what was decided in a recovery that is lost too does not hide a lost %s',
  async (_, lost, later, command) => {
    await right.run(lost);
    const first = await rolledBack();
    for (const each of later) await first.run(each);
    expect(await commands(await rolledBack())).toEqual([expect.stringContaining(command)]);
  },
);

describe('the commands end with the policy that was chosen last', () => {
  const budget = (purgesPerHourMax: number) => setPolicy({ purgesPerHourMax });

  /** Runs the command of each blocker until none is left, and returns their budgets. */
  async function follow(leader: Leader, backup?: string) {
    const budgets = [];
    while (budgets.length < 5) {
      const [command] = await commands(leader, backup);
      if (command === undefined) break;
      budgets.push(Number(/per-hour (\d+)/.exec(command)![1]));
      await leader.run(budget(budgets.at(-1)!));
    }
    return budgets;
  }

  it('and do not name an older one that the catalog has had', async () => {
    await right.run(budget(1));
    snapshot = right.snapshot();
    await right.run(create('other'));
    const first = await rolledBack();
    await first.run(budget(2));
    expect(await commands(first)).toEqual([]);
    await first.run(budget(3));
    expect(await follow(await rolledBack())).toEqual([3]);
  });

  it('if the repetition of a lost one and its successor are lost too', async () => {
    await right.run(budget(1));
    const first = await rolledBack();
    expect(await follow(first)).toEqual([1]);
    await first.run(budget(2));
    expect(await commands(first)).toEqual([]);
    expect(await follow(await rolledBack())).toEqual([1, 2]);
  });

  it('although the catalog has had the same rules before the lost change', async () => {
    await right.run(budget(1), budget(2));
    snapshot = right.snapshot();
    await right.run(budget(1));
    expect(await follow(await rolledBack())).toEqual([1]);
  });

  it('if that is a removal', async () => {
    await right.run(budget(1));
    snapshot = right.snapshot();
    await right.run(setPolicy(undefined));
    const old = await rolledBack();
    expect(await commands(old)).toEqual(['sexton policy remove']);
    await old.run(setPolicy(undefined), budget(2));
    expect(await commands(old)).toEqual([]);
  });
});

it('a policy that was repeated and lost again is named once', async () => {
  await right.run(setPolicy({ purgesPerHourMax: 0 }));
  await (await rolledBack()).run(setPolicy({ purgesPerHourMax: 0 }));
  expect(await commands(await rolledBack())).toHaveLength(1);
});

it('a policy that is set during a recovery is no blocker, until it is lost too', async () => {
  await right.run(create('other'));
  const first = await rolledBack();
  await first.run(setPolicy({ purgesPerHourMax: 20 }));
  expect(await commands(first)).toEqual([]);
  expect(await commands(await rolledBack())).toEqual([expect.stringContaining('--max-purges-per-hour 20 ')]);
});

it.each([
  ['names the undelete of a delete that the operator has repeated', [], 1],
  ['does not name it if the stream was deleted again', [markDeleted('api')], 0],
])('%s', async (_, later, count) => {
  await right.run(create('api'));
  await right.backUp();
  snapshot = right.snapshot();
  await right.run(markDeleted('api', { gracePeriodMs: 3_600_000 }));
  await right.run(undelete('api'));
  await right.run(...later);
  const old = await rolledBack();
  expect(await commands(old)).toEqual([]);
  location.clock.advanceSync(1_000);
  await old.run(markDeleted('api', { gracePeriodMs: 3_600_000 }));
  expect(await commands(old)).toHaveLength(count);
});

it('an older stream of the name does not get the hold of its lost successor', async () => {
  await right.run(create('api'));
  await right.backUp();
  snapshot = right.snapshot();
  location.clock.advanceSync(1_000);
  await right.run(markDeleted('api', { gracePeriodMs: 3_600_000 }), create('api'));
  await right.run(hold('api', { reason: 'x' }));
  const old = await rolledBack();
  await old.run(hold('api', { reason: 'x' }));
  expect(await blockers(old)).toMatchObject([{ message: expect.stringContaining('First adopt') as string }]);
});

it('a blocker says who has protected what, and when', async () => {
  await right.run(HOLD);
  const [blocker] = await blockers(await rolledBack());
  expect(blocker?.name).toMatch(/^hold-[0-9a-f]{8}$/);
  expect(blocker?.message).toMatch(/^the catalog lacks a hold of .*web.*, made at \S+Z by "legal"$/);
});

it.each([
  'it\'s; echo $(id) `id` \\ "x" * !!',
  '--yes',
  'left\u202eright',
  String.raw`six \u200b characters`,
])('the command for the reason %j is safe to paste, and ends its blocker', async (reason) => {
  await right.run(create('-x'), hold('-x', { reason }));
  const old = await rolledBack();
  await old.run(create('-x'));
  const [command] = await commands(old);
  const printed = execFileSync('sh', ['-c', `sexton() { printf '%s\\n' "$@"; }; ${printable(command!)}`], {
    encoding: 'utf8',
  });
  const words = printed.trimEnd().split('\n').map(fromPrintable);
  expect(words).toEqual([
    'stream',
    'hold',
    '/-x',
    '--incarnation',
    expect.any(String),
    `--reason=${fromPrintable(reason)}`,
  ]);
  old.apply(hold('-x', { reason: fromPrintable(reason) }));
  expect(await commands(old)).toEqual([]);
});

it('a new leader leaves the files of its predecessor until a backup has them', async () => {
  await right.run(HOLD);
  const next = location.leader(right.snapshot());
  await next.run(pause('web', true));
  await next.run(pause('web', false));
  expect(await location.generationFiles()).toHaveLength(2);
  expect(await commands(location.leader(snapshot))).toEqual([HOLD_AGAIN]);
  await next.backUp();
  expect(await location.generationFiles()).toHaveLength(1);
});

it('the record outlasts the backups of a recovery and a second rollback, and ends after the finish', async () => {
  await right.run(HOLD);
  const first = await rolledBack();
  await first.run(undelete('web'));
  await first.backUp();
  const second = await rolledBack();
  expect(await commands(second)).toEqual([HOLD_AGAIN, UNDELETE_AGAIN]);
  await second.run({ kind: 'finishRecovery', inheritedUpTo: readRecovery(second.catalog).inheritedUpTo });
  await second.backUp();
  expect(await location.generationFiles()).toHaveLength(1);
  expect(await commands(second)).toEqual([]);
});

it('the files of a replaced cluster count until its successor has a backup outside a recovery', async () => {
  await right.run(HOLD);
  const successor = location.first('b'.repeat(32));
  expect(await commands(successor)).toHaveLength(1);
  await successor.backUp();
  expect(await commands(successor)).toEqual([]);
});

it('the files of another bucket do not count', async () => {
  await right.run(HOLD);
  const other = location.leader([envelope({ kind: 'bindBucket', bucketId: 'other', replaces: undefined })]);
  expect(await commands(other)).toEqual([]);
});

it.each([
  '',
  '{"version":2}',
  '{"version":1,"protections":[{"kind":"hold","timeMs":1,"reason":"x","stream":{"tenant":"","name":"a","prefix":"a/","incarnation":"1; id"}}]}',
])('a file with the content %j is a doubt', async (content) => {
  await right.run(HOLD);
  const [name = ''] = await location.generationFiles();
  location.files.set(name, Buffer.from(content));
  expect(await search(await rolledBack())).toMatchObject({ protections: [], doubts: [{ name }] });
});

/** Only the record gets these holds, because a catalog would take seconds to apply them. */
function holdOthers(first: number, count: number, by = 'legal'): void {
  const stream = readCurrent(right.catalog, '', 'web')!;
  const applied = Array.from({ length: count }, (_, index) => ({
    index,
    envelope: envelope(hold('web', { reason: 'case 1', by })),
    decision: { kind: 'HOLD' as const, reason: 'case 1', timeMs: 1, isInRecovery: false },
    result: { ok: true as const, changed: true, stream: { ...stream, prefix: `${first + index}/` } },
  }));
  right.changes.add(applied, right.catalog);
}

it('many protections in a row make small files, and all are named', async () => {
  for (let round = 0; round < 5; round++) {
    holdOthers(round * 50, 50);
    await right.run();
  }
  const files = await location.generationFiles();
  expect(files.map((name) => location.files.get(name)!.toString().split('"hold"').length - 1)).toEqual([
    100, 100, 50,
  ]);
  expect(await commands(await rolledBack())).toHaveLength(250);
});

it('beyond its limit, the record says that it is incomplete, until a backup has it all', async () => {
  holdOthers(0, PROTECTIONS_MAX + 5);
  expect(right.changes.after(0)).toHaveLength(PROTECTIONS_MAX + 1);
  await right.run();
  const { protections } = await search(location.leader(snapshot));
  expect(protectionBlocker(protections.at(-1)!).name).toMatch(/^unnamed-/);
  await right.backUp();
  expect(right.changes.after(0)).toEqual([]);
});

it("a busy client does not push another person's hold out of the record", async () => {
  holdOthers(0, PROTECTIONS_MAX + RESERVE.entriesMax, 'script');
  await right.run(HOLD);
  expect(['script', 'legal'].map((by) => right.changes.isFullFor(by))).toEqual([true, false]);
  expect(await commands(await rolledBack())).toContain(HOLD_AGAIN);
});

it('the reserve has a limit for each principal and one for all, until the next backup', async () => {
  holdOthers(0, PROTECTIONS_MAX, 'script');
  expect(right.changes.isFullFor('script')).toBe(false);
  const count = RESERVE.entriesMax / RESERVE.shareMax + 1;
  for (let at = 1; at <= count; at++) {
    holdOthers(at * PROTECTIONS_MAX, RESERVE.shareMax + 1, `person-${at}`);
    expect(right.changes.isFullFor(`person-${at}`)).toBe(true);
  }
  expect(right.changes.after(0)).toHaveLength(PROTECTIONS_MAX + RESERVE.entriesMax);
  expect(right.changes.isFullFor('legal')).toBe(true);
  await right.backUp();
  holdOthers(0, PROTECTIONS_MAX + 1, 'script');
  expect(['script', 'person-1'].map((by) => right.changes.isFullFor(by))).toEqual([true, false]);
});

it('a follower remembers a protection for ten minutes', () => {
  right.apply(HOLD);
  for (const remembered of [1, 0]) {
    location.clock.advanceSync(6 * 60_000);
    right.apply(create(`later-${remembered}`));
    right.changes.forgetOld(right.catalog);
    expect(right.changes.after(0)).toHaveLength(remembered);
  }
});
