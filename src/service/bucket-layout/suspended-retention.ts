/** How the retention of a held stream is suspended in Parseable's metadata. The helper, the audit and the check share this format. */

/** The longest retention that Parseable accepts, about 100 years. It deletes nothing, and a suspended retention has this duration. */
export const RETENTION_DAYS_MAX = 36_500;

/** Begins the description of a suspended retention. Stored in Parseable, and therefore permanent. */
export const SUSPENDED_MARK = 'Suspended by Sexton while the stream is held. Afterwards: ';

interface Rule {
  readonly description: string;
  readonly action: string;
  readonly duration: string;
}

/** The rules that delete nothing, and from which `rules` can be restored. */
export function suspensionOf(rules: readonly unknown[]): readonly Rule[] {
  const description = SUSPENDED_MARK + JSON.stringify(rules);
  return [{ description, action: 'delete', duration: `${RETENTION_DAYS_MAX}d` }];
}

/** Whoever changes the duration in the console keeps the description, and has set a new rule. */
export function isSuspension({ description, duration }: Partial<Record<keyof Rule, unknown>>): boolean {
  const isMarked = typeof description === 'string' && description.startsWith(SUSPENDED_MARK);
  return isMarked && duration === `${RETENTION_DAYS_MAX}d`;
}
