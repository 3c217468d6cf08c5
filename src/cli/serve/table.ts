/** Generates the README's table of settings from the definitions of the flags. A test checks that the README has it. */
import { SERVE_FLAGS } from './flags.js';

export function serveFlagTable(): string {
  const lines = SERVE_FLAGS.map(
    ({ flags, env, description, defaultText }) =>
      `| \`${flags}\` | \`${env}\` | ${defaultText === undefined ? 'required' : defaultText} | ${description} |`,
  );
  return ['| flag of `sexton serve` | variable | default | meaning |', '|---|---|---|---|', ...lines].join(
    '\n',
  );
}
