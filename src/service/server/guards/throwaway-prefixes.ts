/** SetPolicy on a node with an object store. A new throwaway prefix must not apply to anything that exists already (P16). */
import { audit } from '../../audit/audit.js';
import type { Finding } from '../../audit/findings.js';
import { ancestorsOf } from '../../catalog/streams/ownership.js';
import { ignoreReasons, invalidArgument, SextonError } from '../../../shared/errors.js';
import { isThrowawayFolder } from '../../../shared/vocabulary/throwaway.js';
import { type AdoptionDeps, adoptStream } from '../audit/handlers.js';
import { adoptionOfName } from '../audit/messages.js';
import type { CallScope } from '../grpc/call-scope.js';
import type { HandlersOf } from '../grpc/handlers.js';
import { guardHandlers } from './handlers.js';
import { fromSetPolicy } from './messages.js';

export function policyHandler(deps: AdoptionDeps): HandlersOf<'SetPolicy'> {
  const { purges } = deps;
  const { SetPolicy: setPolicy } = guardHandlers(deps);
  return {
    SetPolicy: async (request, call) => {
      const { command } = fromSetPolicy(request);
      const { throwawayPrefixes: wanted = [] } = command;
      if (wanted.length > 0) {
        // Nothing is adopted for an invalid policy. The repetition of a request would fail its own etag.
        await purges.validate({ ...command, ifRevision: undefined }, call);
        const { throwawayPrefixes: inForce = [] } = await purges.getGuards('local', call);
        await protectExisting(
          deps,
          wanted.filter((prefix) => !inForce.includes(prefix)),
          call,
        );
      }
      return setPolicy(request, call);
    },
  };
}

/** Adopts the matching streams that the helper has not adopted yet. Refuses a folder that cannot be protected in this way. */
async function protectExisting(deps: AdoptionDeps, added: readonly string[], call: CallScope): Promise<void> {
  if (added.length === 0) return;
  const { audits, streams } = deps;
  const { backupPrefix } = audits;
  const aboveBackups = backupPrefix === undefined ? [] : [...ancestorsOf(backupPrefix), backupPrefix];
  const ofBackups = aboveBackups.find((folder) => isThrowawayFolder(added, folder));
  if (ofBackups !== undefined) throw unprotectable(ofBackups, 'it is the location of the backups');
  // The listings must not keep other calls waiting.
  call.leaveWindow?.('early');
  const unknown = await audits.limited('audits', () => unknownFolders(deps, added, call.signal));
  const unadoptable = unknown.find(({ kind, adoptable }) => kind === 'FOREIGN' || !adoptable);
  if (unadoptable !== undefined) throw unprotectable(unadoptable.prefix, unadoptable.note);
  for (const { tenant, name = '', prefix } of unknown) {
    const view = await streams.lookUpPrefix(prefix, call);
    await adoptStream(deps, adoptionOfName(tenant, name, false), view, call).catch(
      ignoreReasons('STREAM_EXISTS', 'PREFIX_EMPTY'),
    );
  }
}

/** Without those that another prefix has made throwaway already. */
async function unknownFolders(
  { audits }: AdoptionDeps,
  added: readonly string[],
  signal: AbortSignal,
): Promise<Finding[]> {
  const found: Finding[] = [];
  for (const prefix of added) {
    const request = { prefix, minimumAgeMs: 0, includeUsage: false, resumeToken: undefined };
    for await (const item of audit(audits.recentlyProbedDeps, request, signal)) {
      if (item.kind === 'summary' && !item.complete) {
        const message = `the policy is not changed, because the bucket may have more streams with such a name: ${item.incompleteReason}`;
        throw new SextonError('STORAGE_NOT_READY', message);
      }
      if (item.kind !== 'finding') continue;
      const { kind, isThrowaway, prefix: folder } = item.finding;
      const isUnknown = (kind === 'UNKNOWN_STREAM' && isThrowaway !== true) || kind === 'FOREIGN';
      if (isUnknown && isThrowawayFolder(added, folder)) found.push(item.finding);
    }
  }
  return found;
}

function unprotectable(folder: string, why = 'it is not log data'): SextonError {
  const description = `one matches the folder '${folder}', which Sexton cannot protect (${why}). A delete of that name would erase it`;
  return invalidArgument('throwaway_prefixes', description);
}
