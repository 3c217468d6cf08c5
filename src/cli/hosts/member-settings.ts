/** Checks a member's variables by the flags of `serve`, before any host gets them. */
import { InvalidArgumentError } from 'commander';
import type { Variables } from '../../addons/cluster/member-env.js';
import { invalidArgument } from '../../shared/errors.js';
import { isSwitchedOff, isSwitchedOn } from '../flags/environment.js';
import { SERVE_FLAGS } from '../serve/flags.js';

/** Returns the names that are no setting. A newer program may know them. Throws INVALID_ARGUMENT, which quotes no value. */
export function validateMemberSettings(variables: Variables): readonly string[] {
  for (const { env: name, flags, parse } of SERVE_FLAGS) {
    const value = variables[name] ?? '';
    if (value === '') continue;
    const field = `${name} in the cluster directory`;
    if (!flags.includes('<') && !isSwitchedOn(value) && !isSwitchedOff(value))
      throw invalidArgument(field, 'must be true or false');
    try {
      parse(value);
    } catch (error) {
      throw error instanceof InvalidArgumentError
        ? invalidArgument(field, `is not valid. ${error.message}`)
        : error;
    }
  }
  return Object.keys(variables).filter(
    (name) => /^sexton_/i.test(name) && !SERVE_FLAGS.some(({ env }) => env === name),
  );
}
