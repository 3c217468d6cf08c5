import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { tablesOf } from '../../../../../src/addons/parseable/gateway/sql-tables.js';
import { QUERIES_OF_API, QUERIES_OF_WEB } from '../../../../support/parseable/queries.js';
import { cases } from '../../../../support/suite/random-cases.js';

it.each(QUERIES_OF_WEB)('finds web in %s', (sql) => {
  expect([...tablesOf(sql)]).toContain('web');
});

it.each(QUERIES_OF_API)('finds only api in %s', (sql) => {
  expect(new Set(tablesOf(sql))).toEqual(new Set(['api']));
});

it('does not take the operand after a column named from for a table', () => {
  expect([...tablesOf('select n, from is not distinct from web from api')]).not.toContain('web');
});

it.each(["explain copy web to 'x'", 'show create table web', 'insert into web values (1)', 'drop table web'])(
  'finds web in the statement %s',
  (sql) => {
    expect([...tablesOf(sql)]).toContain('web');
  },
);

it('keeps the case of a quoted name, and of letters outside ASCII', () => {
  expect(new Set(tablesOf('select * from "Web-1", Größe, ÄB'))).toEqual(new Set(['Web-1', 'größe', 'Äb']));
});

it('reads any text, however deep it is nested', async () => {
  const pieces = `from web with as ( ) , . ' " /* */ /*! $$ -- e' \\ \n \ud800`.split(' ');
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...pieces), { size: 'medium' }), (words) => {
      for (const table of tablesOf(words.join(' '))) expect(words.join(' ')).toContain(table);
    }),
    { numRuns: cases(500) },
  );
  expect([...tablesOf(`select * from ${'('.repeat(50_000)}web`)]).toContain('web');
});
