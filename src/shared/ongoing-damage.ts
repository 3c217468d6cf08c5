/** These findings of a check do more damage until somebody corrects them, which takes one step. They cannot be acknowledged. */
export const ONGOING_DAMAGE: ReadonlySet<string> = new Set([
  'RETENTION_BLOCKED',
  'RETENTION_LOST',
  'RETENTION_ON_HOLD',
]);
