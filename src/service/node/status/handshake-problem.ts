/** Failed handshakes between members, as the cause in an error NO_LEADER. A wrong secret or certificate must not look like an outage. */

/** `refusals`: the cause for each peer. A member that fails with several peers is itself the likely culprit, so all are named. */
export function failedHandshakes(
  memberId: number,
  refusals: ReadonlyMap<number, string> | undefined,
): string | undefined {
  const failures = [...(refusals ?? [])].sort(([a], [b]) => a - b);
  const [first] = failures;
  if (first === undefined) return undefined;
  const peers = failures.map(([id]) => `member ${id}`).join(' or ');
  return `member ${memberId} cannot complete its handshake with ${peers} (${first[1]})`;
}
