/** The record of an interrupted delete, as other versions write it. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { link } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RECORD_BYTES } from '../../../../../src/service/objectstore/local/batch-folders.js';
import { ConditionalDeletes } from '../../../../../src/service/objectstore/local/conditional-delete.js';

function interrupted(record: string) {
  const root = mkdtempSync(join(tmpdir(), 'sexton-record-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'a.deletes/moved'), { recursive: true });
  writeFileSync(join(root, 'a.deletes/record'), record);
  writeFileSync(join(root, 'a.deletes/moved/0'), 'data');
  return { root, deletes: new ConditionalDeletes({ root, temporary: root, durable: false, giveBack: link }) };
}

it.each(['[["format","other"]]', '[["format","other"],["format",1]]'])(
  'gives the file of %s back',
  async (record) => {
    const { root, deletes } = interrupted(record);
    await deletes.finishInterrupted();
    expect(existsSync(join(root, 'format'))).toBe(true);
  },
);

it('refuses a newer format, and keeps the file', async () => {
  const { root, deletes } = interrupted('[["file","*"],["format",2]]');
  await expect(deletes.finishInterrupted()).rejects.toThrow(/format version 2.*use a newer version/);
  expect(existsSync(join(root, 'a.deletes/moved/0'))).toBe(true);
});

it('takes a stale folder back as the spare if it was borrowed, and does not release its space', async () => {
  const { root, deletes } = interrupted('[["file","other"]]'.padEnd(RECORD_BYTES));
  const { ino } = statSync(join(root, 'a.deletes/record'));
  await deletes.folders.removeStale('a.deletes');
  expect(readdirSync(root).toSorted()).toEqual(['file', 'reserve.deletes']);
  expect(statSync(join(root, 'reserve.deletes/record')).ino).toBe(ino);
});
