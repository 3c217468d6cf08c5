/**
 * Who has deleted a stream: the principal, and the user that the note of its delete names. Beside Parseable, the principal is always the
 * gateway. The deleter writes the note, so it is shown and searched, but gives no rights.
 */

export interface Deleter {
  /** '' or undefined: access control was off. */
  readonly deletedBy?: string | undefined;
  readonly deleteNote?: string | undefined;
}

/** The gateway's note is a login, and perhaps `at ADDRESS` and `, forwarded for ADDRESS`. */
const PLACE = / at [\d.:a-f]+(, forwarded for [\d.:a-f]+)?$/i;

/** The login in the note of a user who has given a password. */
export function userLogin(user: string): string {
  return `user ${user}`;
}

export function isDeletedBy({ deletedBy, deleteNote = '' }: Deleter, name: string): boolean {
  return deletedBy === name || [name, userLogin(name)].includes(deleteNote.replace(PLACE, ''));
}

/** Such as `parseable (user ann)`. It has no address, so that it is the same for all deletes of a person. '' = unknown. */
export function deleterText({ deletedBy = '', deleteNote = '' }: Deleter): string {
  const login = deleteNote.replace(PLACE, '');
  return deletedBy === '' || login === '' ? deletedBy + login : `${deletedBy} (${login})`;
}
