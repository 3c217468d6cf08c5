/** The blocks of a page that begin with "```console checked": their commands, and the output that the page shows for each. */

export interface Step {
  readonly command: string;
  /** A line `...` stands for any number of lines. */
  readonly shown: string;
}

const BLOCK = /(?<=^```console checked\n)[^]*?(?=^```$)/gm;
const STEP = /^\$ (.*)\n((?:(?!\$ ).*\n)*)/gm;

export function stepsOf(page: string): Step[] {
  return [...page.matchAll(BLOCK)].flatMap(([block]) =>
    Array.from(block.matchAll(STEP), ([, command = '', shown = '']) => ({ command, shown })),
  );
}

/** Returns the page with `outputs`, one for each step. Output that still fits stays as it is, with its times and omissions. */
export function withOutputs(page: string, outputs: readonly string[]): string {
  const rest = [...outputs];
  return page.replaceAll(BLOCK, (block) =>
    block.replaceAll(STEP, (_step, command: string, shown: string) => {
      const output = rest.shift() ?? '';
      return `$ ${command}\n${fits(shown, output) ? shown : output}`;
    }),
  );
}

function fits(shown: string, output: string): boolean {
  const parts = masked(shown)
    .split(/^\.\.\.\n/m)
    .map((part) => part.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
  return new RegExp(`^${parts.join('(?:.*\n)*')}$`).test(masked(output));
}

/** What differs between two runs. Counts and sizes are compared. */
const VARYING = [
  /\d{4}-\d\d-\d\d(T[\d:.]+Z)?/g,
  /[+-]?\b\d[\d.]* ?(ms|[smhd])\b( \d+[smh]\b)*/g,
  /\b[\da-f]{8}[\da-f-]*\b/g,
  /(?<=\b(incarnation|revision|index|etag|term|commit|applied)"?:? +)[\da-f]+\b/g,
  /(?<=\/)\d+(?=\/)/g,
];
const VARYING_COLUMN = /^(INCARNATION|REVISION|MATCH|ENTRIES BEHIND|SESSION|DRAINED)$/;

function masked(text: string): string {
  let titles: readonly string[] = [];
  return VARYING.reduce((rest, pattern) => rest.replaceAll(pattern, '*'), text)
    .split('\n')
    .map((line) => {
      // The width of a column depends on what was masked.
      const cells = line.trim().split(/ {2,}/);
      if (/^[A-Z ]*$/.test(line)) titles = cells;
      return cells
        .map((cell, at) => (VARYING_COLUMN.test(titles[at] ?? '') && /^\d/.test(cell) ? '*' : cell))
        .join(' ');
    })
    .join('\n');
}
