/** Bugs around throwaway streams (P16). The throwaway worlds find them. */
import type { Edit, Mutant } from './mutant.js';

function mutant(name: string, about: string, ...edits: readonly Edit[]): Mutant {
  return { name, about, edits, world: 'throwaway' };
}

const PASS = 'src/addons/parseable/gateway/pass-delete.ts';
const WAIT = 'src/service/server/audit/passed-deletes.ts';
const ERASED = 'src/service/audit/erased-stream.ts';
const OWNERSHIP = 'src/service/catalog/streams/ownership.ts';

export const THROWAWAY_MUTANTS: readonly Mutant[] = [
  mutant('hold-ignores-passed-deletes', 'A hold does not wait for the gateways.', {
    file: WAIT,
    find: 'if (behind === undefined) return;',
    replace: 'return;',
  }),
  mutant('hold-ignores-a-dead-gateway', 'A hold does not wait for a gateway that has missed a report.', {
    file: WAIT,
    find: 'drainedRevision < stream.incarnation',
    replace:
      'drainedRevision < stream.incarnation && leader.list({ isWanted: ({ id }) => id === record.id })[0]!.leaseRemainingMs > record.ttlMs * 0.8',
  }),
  mutant('passed-delete-is-not-counted', 'The gateway reports new revisions while a delete is on its way.', {
    file: 'src/addons/parseable/gateway/writes-in-flight.ts',
    find: 'drainRevision: seenRevision + 1',
    replace: 'drainRevision: Infinity',
  }),
  mutant('broken-delete-counts-as-answered', 'A delete whose connection broke no longer delays a hold.', {
    file: PASS,
    find: "mayStillRun ? 'broken' : 'answered'",
    replace: "'answered'",
  }),
  mutant(
    'hold-overlooks-the-marker',
    'A hold succeeds while Parseable erases the stream in the background.',
    {
      file: ERASED,
      find: 'deletions?.markerOf(folder) !== undefined',
      replace: 'false',
    },
  ),
  mutant(
    'hold-takes-the-next-stream',
    'A hold succeeds because a client has created the erased stream again.',
    {
      file: ERASED,
      find: 'createdMs > Math.min(stream.createTimeMs, askedMs)',
      replace: 'false',
    },
  ),
  mutant(
    'removed-prefix-is-forgotten',
    'After the removal of a prefix, nobody waits for the deletes that passed under it.',
    {
      file: 'src/service/catalog/guards/throwaway.ts',
      find: 'isThrowawayFolder(everyPrefixOf(guards), folder)',
      replace: 'isThrowawayFolder(guards.throwawayPrefixes, folder)',
    },
  ),
  mutant('delete-passes-in-a-recovery', 'A catalog that may have lost a hold calls its stream throwaway.', {
    file: OWNERSHIP,
    find: "phase === 'none' &&",
    replace: '',
  }),
  mutant('delete-passes-in-a-pause', 'A pause of all purges does not stop a passed delete.', {
    file: PASS,
    find: 'isClusterPaused: summary.clusterPaused',
    replace: 'isClusterPaused: false',
  }),
  mutant(
    'throwaway-goes-by-name',
    'A folder that a stream of another name owns counts as throwaway.',
    {
      file: OWNERSHIP,
      find: '&&\n    !isPrefixInUse(reader, prefix);\n  return {',
      replace: ';\n  return {',
    },
    {
      file: 'src/service/server/audit/handlers.ts',
      find: 'await streams.validate(adopt.command, call);',
      replace: "await streams.validate({ ...adopt.command, prefix: 'elsewhere/' }, call);",
    },
  ),
  mutant('prefixes-are-not-recorded', 'A restore brings a removed prefix back unnoticed.', {
    file: 'src/service/backup/protections.ts',
    find: 'rulesOf({ ...policy, throwawayPrefixes })',
    replace: 'rulesOf(policy)',
  }),
];
