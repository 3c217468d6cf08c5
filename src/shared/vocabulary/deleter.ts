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

/** The note without its addresses, so that it is the same for all deletes of a person. '' = none. */
export function notedUserOf({ deleteNote = '' }: Deleter): string {
  return deleteNote.replace(PLACE, '');
}

export function isDeletedBy(deleter: Deleter, name: string): boolean {
  return deleter.deletedBy === name || [name, userLogin(name)].includes(notedUserOf(deleter));
}

/** Such as `parseable (user ann)`. '' = unknown. */
export function deleterText(deleter: Deleter): string {
  const [principal, user] = [deleter.deletedBy ?? '', notedUserOf(deleter)];
  return principal === '' || user === '' ? principal + user : `${principal} (${user})`;
}
