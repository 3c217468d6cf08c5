/** Ways to get the simple form wrong, as edits of `simple-session.ts`. */
import type { Edit } from '../sim/mutants/mutant.js';

const edit = (find: string, replace: string): Edit => ({
  file: 'test/support/simple-session.ts',
  find,
  replace,
});

export const MISTAKES = {
  pinAfterTheRead: [
    edit('this.#pins.push(pin); // Rule 4.', ''),
    edit('const expiresInMs =', 'pin.revision = this.#known; this.#pins.push(pin); const expiresInMs ='),
  ],
  unpinAtAnError: [edit('pin.untilMs = settlesMs;', 'pin.untilMs = -Infinity;')],
  localRead: [edit('forWriter: true', "forWriter: true, consistency: 'CONSISTENCY_LOCAL'")],
  noForWriter: [edit('forWriter: true', 'forWriter: false')],
  noTimeout: [edit('timeoutMs: CALL_TIMEOUT_MS', 'timeoutMs: 3_600_000')],
  readAcrossALapse: [edit('!lease.aborted &&', '!this.isOver &&')],
} satisfies Record<string, readonly Edit[]>;
