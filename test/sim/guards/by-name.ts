/**
 * The view of a person who gives only a name. After a success, no other incarnation may be left that the person could have meant.
 * The rest of the oracle then shows that a held or restored stream keeps its objects.
 */
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { CommittedLog } from '../committed-log.js';

export const BY_NAME = 'a call by name leaves out no incarnation that its caller may mean';

/** For each method: an incarnation that still needs it. */
const IS_LEFT: Readonly<Record<string, (stream: StreamRecord) => boolean>> = {
  HoldStream: ({ state, hold }) => state !== 'PURGED' && hold === undefined,
  UndeleteStream: ({ state }) => state === 'DELETED',
  ReleaseHold: ({ hold }) => hold !== undefined,
  ApprovePurge: ({ awaitsApproval }) => awaitsApproval === true,
  PausePurges: ({ state, purge }) => (state === 'DELETED' || state === 'PURGING') && !purge.paused,
  ResumePurges: ({ purge }) => purge.paused,
};

type Target = Partial<Pick<StreamRecord, 'tenant' | 'name' | 'incarnation'>>;

/** Call it when a call begins, and its result with the response to a success. That returns what is wrong, or undefined. */
export function judgeByName(
  committed: CommittedLog,
  method: string,
  request: Target & { readonly target?: Target },
): (response: object) => string | undefined {
  const { tenant, name, incarnation } = request.target ?? request;
  const isLeft = IS_LEFT[method];
  if (isLeft === undefined || name === undefined || incarnation !== undefined) return () => undefined;
  const hasName = (stream: StreamRecord): boolean => stream.tenant === tenant && stream.name === name;
  const incarnations = new Map([...committed.streams].filter(([, stream]) => hasName(stream)));
  const firstIndex = committed.lastIndex + 1;
  return (response) => {
    const { stream } = response as { readonly stream?: Target | null };
    const excused = new Set([stream?.incarnation]);
    const left = (): StreamRecord[] =>
      [...incarnations.values()].filter((each) => isLeft(each) && !excused.has(each.incarnation));
    // Other callers act at the same time. One moment of the call at which nothing is left is enough.
    for (let index = firstIndex; left().length > 0; index++) {
      const entry = committed.at(index);
      if (entry === undefined) {
        const others = left().map((each) => `${each.incarnation} (${each.state})`);
        return `${method} of ${tenant}/${name} succeeds on incarnation ${stream?.incarnation}, and leaves out ${others.join(', ')}`;
      }
      const { after, command } = entry;
      if (after === undefined || !hasName(after)) continue;
      incarnations.set(after.incarnation, after);
      if (command?.envelope.command.kind === 'forgetStream') incarnations.delete(after.incarnation);
      // A hold takes several entries, and an admin may release the first incarnation before the last is held.
      if (method === 'HoldStream' && command?.envelope.command.kind === 'releaseHold')
        excused.add(after.incarnation);
    }
    return undefined;
  };
}
