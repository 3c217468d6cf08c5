/** What the settings of all stores have in common. */
import { SextonError } from '../../shared/errors.js';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The error for a wrong or missing setting of the object store. `field`: the name of the setting that a person can change. */
export function configError(field: string, description: string): SextonError {
  return new SextonError('INVALID_ARGUMENT', `object store: ${field}: ${description}`, {
    violations: [{ field, description }],
  });
}

/** A value, and the name of the variable or parameter that it comes from. */
export interface Setting {
  readonly name: string;
  readonly value: string;
}

/**
 * Values that are part of a signature must be exact. With the line end from `echo KEY | base64` in a Kubernetes secret, a
 * store reports the key as unknown.
 */
export function signable({ name, value }: Setting): string {
  if (/\s/.test(value)) throw configError(name, 'contains white space, possibly a line end; remove it');
  return value;
}

/** Undefined when the variable is unset or empty: compose files use an empty variable for "not set". */
export function variable(env: Environment, name: string): Setting | undefined {
  const value = env[name];
  return value === undefined || value === '' ? undefined : { name, value };
}
