/** A text that does not fit on the screen must not scroll it, and a line that fills a row must keep its last character. */
import { expect, it } from 'vitest';
import { LiveView } from '../../../../src/cli/terminal/live.js';

it('shows only the lines that fit, counts wrapped lines, and clears the rest of shorter lines', () => {
  let written = '';
  const view = new LiveView({ stdout: (text) => (written += text), columns: 4, rows: 5 });
  view.show('\u001b[31mab\u001b[39m\nfull\nwraps\nlost\n');
  expect(written.split('\u001b[H')[1]).toBe('\u001b[31mab\u001b[39m\u001b[K\nfull\nwraps\u001b[K\n\u001b[J');
  view.end();
  view.end();
  expect(written.split('\u001b[?1049l')).toHaveLength(2);
});
