/** Joins the notes that exist into one text. Undefined: no note exists. */
export function joinNotes(notes: readonly (string | undefined)[]): string | undefined {
  const present = notes.filter((note) => note !== undefined);
  return present.length === 0 ? undefined : present.join('; ');
}
