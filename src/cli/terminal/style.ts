/** Colours words on terminals, unless NO_COLOR is set to a non-empty value (https://no-color.org). */
import { styleText } from 'node:util';
import type { CliIo } from '../io.js';

type Color = 'red' | 'yellow' | 'green' | 'dim';

/** The colour of each word that describes a state: of streams, purges, members, nodes. */
const COLOR_OF_WORD: Readonly<Record<string, Color>> = {
  ACTIVE: 'green',
  DELETED: 'yellow',
  PURGING: 'yellow',
  PURGED: 'dim',
  RETRYING: 'yellow',
  BLOCKED: 'red',
  PAUSED: 'yellow',
  STOPPED: 'red',
  DONE: 'dim',
  leader: 'green',
  snapshot: 'yellow',
  behind: 'yellow',
  unreachable: 'red',
  healthy: 'green',
  unhealthy: 'red',
  ALARM: 'red',
  ERROR: 'red',
  DAMAGE: 'red',
  INCOMPLETE: 'red',
  NOTICE: 'yellow',
  PENDING: 'yellow',
  WARNING: 'yellow',
  OK: 'green',
  UP: 'green',
  DOWN: 'red',
  OPENING: 'yellow',
  RELEASED: 'yellow',
};

/** Colours a word that describes a state. Returns every other text unchanged. */
export type Paint = (word: string) => string;

export const plain: Paint = (word) => word;

export function paintFor(io: Pick<CliIo, 'isTerminal' | 'env'>): Paint {
  if (!io.isTerminal || (io.env['NO_COLOR'] ?? '') !== '') return plain;
  return (text) => {
    const color = COLOR_OF_WORD[text.trim().replace(/ \(held\)$/, '')];
    // `io` has decided. Node would ask the process's own stdout.
    return color === undefined ? text : styleText(color, text, { validateStream: false });
  };
}
