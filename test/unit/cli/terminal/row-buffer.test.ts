/** The buffer collects rows until it has enough of them, or until enough time has passed. */
import { describe, expect, it } from 'vitest';
import { RowBuffer } from '../../../../src/cli/terminal/row-buffer.js';
import { TableWriter } from '../../../../src/cli/terminal/table.js';

describe('a row buffer', () => {
  it('writes after a second, after fifty rows, and on `flush`, and writes each row once', () => {
    const written: string[] = [];
    let nowMs = 0;
    const table = new TableWriter([{ title: 'A' }, { title: 'B' }]);
    const rows = new RowBuffer(
      table,
      (text) => written.push(text),
      () => nowMs,
    );
    rows.add(['short', '1']);
    rows.add(['rather longer', '2']);
    nowMs = 999;
    expect(rows.flushIfDue()).toBe(false);
    expect(written).toEqual([]);
    nowMs = 1_000;
    expect(rows.flushIfDue()).toBe(true);
    expect(written).toEqual(['A              B\nshort          1\nrather longer  2\n']);
    for (let nth = 0; nth < 51; nth++) rows.add(['x', String(nth)]);
    expect(written).toHaveLength(2);
    rows.flush();
    rows.flush();
    expect(written).toHaveLength(3);
    expect(written.join('').split('\n')).toHaveLength(1 + 2 + 51 + 1);
  });
});
