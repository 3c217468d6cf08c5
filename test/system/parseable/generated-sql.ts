/**
 * Statements about the streams `api` and `web`, in unusual spellings, with keywords and `web` itself as columns and aliases. Parseable
 * refuses some of them. Only Parseable knows which of the others read `web`.
 */
import * as fc from 'fast-check';
import { KEYWORD_COLUMNS } from '../../support/parseable/queries.js';

type Text = fc.Arbitrary<string>;

const pick = (texts: string): Text => fc.constantFrom(...texts.split('|'));
const mostly = (usual: Text, rare: Text): Text =>
  fc.oneof({ weight: 3, arbitrary: usual }, { weight: 1, arbitrary: rare });

/** Each gap of the template gets a generated text. */
function sql(parts: TemplateStringsArray, ...gaps: Text[]): Text {
  return fc.tuple(...gaps).map((texts) => String.raw({ raw: parts }, ...texts));
}

const gap = mostly(
  fc.constant(' '),
  pick("\n|\t|/**/| /* from web /* ' */ */ | -- , web '\n| -- a\r\n|\u000b| /*! */ "),
);
const keyword = fc.constantFrom(...KEYWORD_COLUMNS);
const column = fc.oneof(pick('n|web|"web"'), keyword);
const alias = fc.oneof(pick('a|web|"from"|é|a$b'), keyword, pick('distinct|all|name|trim|recursive|apply'));
const table = mostly(pick('api|web'), pick('WEB|"web"|"api"|\'web\'|`web`|public.web'));
const constant = pick("1|1.|.5|1e3|1L|1_0|'from web'|'it''s'|e'\\''|'\\'|$$'$$|$a$ from web $a$|x'0a'|null");

const { statement } = fc.letrec<Record<'query' | 'statement', string>>((tie) => {
  const inner = fc.oneof({ maxDepth: 2 }, sql`select n from ${table}`, tie('query'));
  const value = mostly(
    fc.oneof(column, constant, sql`t.${column}`),
    fc.oneof(
      sql`${column} is ${pick('|not')} distinct from ${fc.oneof(column, constant)}`,
      sql`${pick("trim(both 'x' from|substring('abc' from")} ${column})`,
      sql`make_array(${column}, ${column})`,
      sql`n in (${inner})`,
      sql`(select max(n) from ${table})`,
    ),
  );
  const item = mostly(value, sql`${value}${gap}${pick('as |')}${alias}`);
  const other = sql`${table} ${pick('as |')}${alias}`;
  const tables = fc.oneof(
    sql`${table} t`,
    sql`${table} t`,
    sql`(select * from ${table}) t`,
    sql`api t, (${inner}) ${alias}`,
  );
  const joined = fc.oneof(
    sql`${other},${gap}${table} t`,
    sql`${other} ${pick('|left |cross ')}join${gap}${table} t ${pick('on true|using (n)|')}`,
    sql`api t join (select 1) ${alias} on ${column} is null,${gap}${table} u`,
    sql`(${other} cross join ${table} t)`,
  );
  const rest = mostly(
    fc.constant(''),
    fc.oneof(sql`where ${column} is null`, sql`order by ${column}, ${column}`, pick('limit 1')),
  );
  const query = fc.oneof(
    sql`select ${column} as n from ${table} ${rest}`,
    sql`select n from api ${pick('union|union all|except|intersect')} select n from ${table}`,
    sql`with ${pick('|recursive')} ${pick('web|a')} as (${inner}) select n from ${table}`,
    sql`with recursive web as (select n from ${table} union all select n from ${table} where n < 0) select n from web`,
  );
  const select = fc.oneof(
    sql`${pick('select|SELECT|select distinct')} ${item},${gap}${item}${gap}${pick('from|FROM')}${gap}${tables} ${rest}`,
    sql`select t.n${gap}from ${joined}`,
    sql`select t.n from api t where exists (${query})`,
  );
  return {
    query,
    statement: mostly(
      select,
      fc.oneof(
        sql`${pick('explain|explain analyze|explain verbose|describe')} ${select}`,
        sql`${pick('describe|desc|describe extended|show create table|show columns from')} ${table}`,
        sql`(${query});`,
      ),
    ),
  };
});

export const generatedSql: Text = statement;
