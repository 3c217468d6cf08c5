/** These findings of a check do more damage until somebody corrects them. They cannot be acknowledged. */
export const ONGOING_DAMAGE: ReadonlySet<string> = new Set([
  'CONFLICTING_SCHEMAS',
  'DELETE_PENDING',
  'RETENTION_BLOCKED',
  'RETENTION_LOST',
  'RETENTION_ON_HOLD',
]);
