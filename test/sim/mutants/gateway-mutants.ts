import type { Mutant } from './mutant.js';

const CALLER = 'src/addons/parseable/gateway/caller.ts';
const DELETE = 'src/addons/parseable/gateway/delete-stream.ts';
const DECIDE = 'src/addons/parseable/gateway/decide.ts';
const LATE = 'src/addons/parseable/gateway/late-events.ts';
const LINK = 'src/addons/parseable/gateway/catalog-link.ts';
const RETENTION = 'src/addons/parseable/gateway/retention.ts';
const FOLLOW = 'src/addons/parseable/compare/stream-actions.ts';

const IGNORES_DENIAL = {
  find: "if (allowed.kind !== 'allowed') return allowed;",
  replace: "if (allowed.kind === 'refused') return allowed;",
};

const BUGS: readonly Pick<Mutant, 'name' | 'about' | 'edits'>[] = [
  {
    name: 'gateway-takes-any-404-as-permission',
    about: 'An ingress without endpoints answers the permission probe, and any caller can delete (P13).',
    edits: [
      { file: CALLER, find: 'isStreamNotFound(answer, IMPOSSIBLE_NAME)', replace: 'answer.status === 404' },
    ],
  },
  {
    name: 'gateway-deletes-without-permission',
    about: 'The gateway deletes a stream for a caller whom Parseable has refused (P13).',
    edits: [{ file: DELETE, ...IGNORES_DENIAL }],
  },
  {
    name: 'gateway-creates-without-permission',
    about: 'The gateway creates or adopts a stream for a caller whom Parseable has refused.',
    edits: [{ file: 'src/addons/parseable/gateway/create-stream.ts', ...IGNORES_DENIAL }],
  },
  {
    name: 'gateway-ignores-holds',
    about: 'The gateway orders the delete of a held stream, and only the catalog refuses it (P13).',
    edits: [
      {
        file: DELETE,
        find: 'clearOrder(incarnation, ',
        replace: 'clearOrder({ ...incarnation, hold: undefined }, ',
      },
    ],
  },
  {
    name: 'gateway-deletes-by-name-alone',
    about:
      'The gateway deletes a stream of the same name whose objects are not those that the caller means (P13).',
    edits: [
      {
        file: DELETE,
        find: 'current.prefix === prefixOf(stream) ? current : otherPrefix(stream, current)',
        replace: 'current',
      },
      {
        file: DELETE,
        find: 'clearOrder(incarnation, prefixOf(stream))',
        replace: 'clearOrder(incarnation, incarnation.prefix)',
      },
    ],
  },
  {
    name: 'gateway-sets-a-retention-on-a-held-stream',
    about: 'Parseable gets a retention for a held stream, and deletes its old days.',
    edits: [
      { file: RETENTION, find: 'return hold !== undefined;', replace: 'return false;' },
      // No helper confirms a suspension in these worlds, so the pending work would refuse the request too.
      { file: RETENTION, find: 'streams.some(({ pending }) => pending)', replace: 'streams.length < 0' },
    ],
  },
  {
    name: 'gateway-finds-holds-by-name-alone',
    about: 'Parseable gets a retention for objects that are held under another name.',
    edits: [
      {
        file: RETENTION,
        find: 'return owners;',
        replace: 'return [];',
      },
    ],
  },
  {
    name: 'gateway-trusts-the-tenant-header',
    about: "A caller names another tenant, and deletes that tenant's stream (P13).",
    edits: [
      {
        file: DECIDE,
        find: "stream.tenant === '' || trustsTenantHeader",
        replace: 'true',
      },
    ],
  },
  {
    name: 'gateway-ignores-the-tenant-of-the-credentials',
    about: 'A request without a tenant is applied to a top-level folder, which may be a whole tenant (P13).',
    edits: [
      { file: CALLER, find: "found === (stream.tenant !== '')", replace: "found || stream.tenant === ''" },
    ],
  },
  {
    name: 'gateway-refuses-to-remove-a-retention',
    about: 'The retention of a deleted stream cannot be removed, and Parseable keeps deleting its days.',
    edits: [{ file: DECIDE, find: 'if (route.removesRetention)', replace: 'if (false)' }],
  },
  {
    name: 'gateway-follows-the-current-incarnation',
    about:
      "A deleted name is created again with another prefix, and the gateway forwards events to the deleted stream's prefix.",
    edits: [
      {
        file: 'src/addons/parseable/gateway/stream-states.ts',
        find: '(incarnation) => incarnation.hasParseablePrefix',
        replace: '() => false',
      },
    ],
  },
  {
    name: 'gateway-refuses-events-without-the-catalog',
    about: 'An outage of Sexton stops ingestion.',
    edits: [
      { file: DECIDE, find: 'stale !== undefined && rules.refusesWhenStale', replace: 'stale !== undefined' },
    ],
  },
  {
    name: 'gateway-ignores-stale-after',
    about: 'A gateway with an explicit --stale-after forwards events without the catalog.',
    edits: [{ file: DECIDE, find: 'stale !== undefined && rules.refusesWhenStale', replace: 'false' }],
  },
  {
    name: 'gateway-forgets-deletes-without-the-catalog',
    about:
      'During an outage of Sexton, streams that the gateway knows to be past their point of no return get events again.',
    edits: [
      {
        file: DECIDE,
        find: 'const refused = unwritable(stream, knowledge);',
        replace:
          'const refused = knowledge.unknownBecause === undefined ? unwritable(stream, knowledge) : undefined;',
      },
    ],
  },
  {
    name: 'gateway-refuses-events-of-a-deleted-stream',
    about: 'Shippers drop their events during the grace period, and an undelete leaves a hole.',
    edits: [{ file: DECIDE, find: "if (known?.state === 'DELETED') {", replace: 'if (false) {' }],
  },
  {
    name: 'gateway-trusts-an-old-grace-period',
    about: 'Without the catalog, the gateway acknowledges events for a stream whose purge may have begun.',
    edits: [{ file: DECIDE, find: 'if (stale !== undefined) return reveal(stale.refusal);', replace: '' }],
  },
  {
    name: 'gateway-reports-deletes-as-drained',
    about: 'A purge does not wait for the events that were forwarded during the grace period (P3).',
    edits: [{ file: LINK, find: 'countsDeletes: false', replace: 'countsDeletes: true' }],
  },
  {
    name: 'gateway-records-events-after-its-answer',
    about:
      'A gateway that is cut off after its answer leaves an acknowledged event to a purge that asks nobody (P14).',
    edits: [{ file: DECIDE, find: '!knowledge.hasRecordedEvents(known)', replace: 'false' }],
  },
  {
    name: 'gateway-trusts-the-record-of-an-earlier-delete',
    about: 'After an undelete and a second delete, the first event is forwarded without a record (P14).',
    edits: [
      { file: LATE, find: 'this.#recordedMs.has(tombstoneRevision)', replace: 'this.#recordedMs.size > 0' },
    ],
  },
  {
    name: 'gateway-forgets-events-after-a-missed-delete',
    about:
      'A gateway that learns of a delete late does not record the events that it has acknowledged since (P14).',
    edits: [{ file: LATE, find: 'known.deleteTimeMs ?? Infinity', replace: 'Infinity' }],
  },
  {
    name: 'drain-does-not-wait-for-the-gateway',
    about:
      'A stream passes its point of no return before a gateway that accepts its events has heard of the delete (P14).',
    edits: [
      {
        file: 'src/service/node/parseable/session-health.ts',
        find: ' ?? unheardDelete(health, stream)',
        replace: '',
      },
    ],
  },
  {
    name: 'gateway-counts-requests-from-before-the-delete',
    about: 'A stream whose clients had stopped waits for a decision.',
    edits: [{ file: LATE, find: 'known.deleteTimeMs ?? Infinity', replace: '0' }],
  },
  {
    name: 'drain-overtakes-the-record-of-events',
    about: 'Events that are recorded after the last look do not stop the point of no return (P14).',
    edits: [
      { file: 'src/service/catalog/purges/commands.ts', find: 'refusedWhileInUse(before) ??', replace: '' },
    ],
  },
  {
    name: 'undelete-keeps-the-record-of-events',
    about: 'The next delete of the stream waits for a decision about events that it has not received.',
    edits: [{ file: 'src/service/catalog/streams/commands.ts', find: 'lateEvents: undefined,', replace: '' }],
  },
  {
    name: 'gateway-misses-a-discard',
    about: 'The gateway acknowledges events that are certain to be purged.',
    edits: [{ file: LINK, find: 'includePurgeProgress: true', replace: 'includePurgeProgress: false' }],
  },
  {
    name: 'gateway-drops-events-during-a-purge',
    about: 'Clients drop the events that the next stream of the name should get.',
    edits: [{ file: DECIDE, find: 'if (isDue(known, knowledge.clusterTimeMs))', replace: 'if (false)' }],
  },
  {
    name: 'gateway-changes-streams-without-the-catalog',
    about: 'During an outage of Sexton, creates and deletes wait for calls that cannot succeed.',
    edits: [{ file: DECIDE, find: '?? unknown(stream, knowledge) ?? route;', replace: '?? route;' }],
  },
  {
    name: 'gateway-keeps-a-fence-without-the-catalog',
    about: 'A name that was purged shortly before an outage of Sexton accepts no events until its end.',
    edits: [{ file: LINK, find: 'ageMs / 2', replace: '0' }],
  },
  {
    name: 'gateway-ends-a-fence-early-without-the-catalog',
    about:
      'During an outage of Sexton, events re-create a stream that query nodes may still be asked to forget.',
    edits: [{ file: LINK, find: 'ageMs / 2', replace: 'ageMs * 2' }],
  },
  {
    name: 'gateway-does-not-wait-for-events',
    about: 'The gateway reports a stream as drained while events to it are in flight (P3).',
    edits: [{ file: LINK, find: 'begin(streams.map(keyOf), ', replace: 'begin([], ' }],
  },
  {
    name: 'gateway-does-not-wait-for-unchecked-events',
    about:
      'Events that began while the watch was lost do not delay a purge, although the session has lasted (P3).',
    edits: [
      {
        file: LINK,
        find: 'begin(streams.map(keyOf), ',
        replace: 'begin(this.unknownBecause() === undefined ? streams.map(keyOf) : [], ',
      },
    ],
  },
  {
    name: 'helper-follows-the-current-incarnation',
    about:
      'A deleted name is created again with another prefix, and the purge begins although the node holds the stream (P3).',
    edits: [
      {
        file: 'src/addons/parseable/catalog-access.ts',
        find: 'current?.stream.prefix === prefix',
        replace: 'current !== undefined',
      },
    ],
  },
  {
    name: 'follow-ignores-holds',
    about:
      'The helper orders the delete of a held stream that Parseable has lost, and only the catalog refuses it (P13).',
    edits: [
      { file: FOLLOW, find: 'clearOrder(latest, ', replace: 'clearOrder({ ...latest, hold: undefined }, ' },
    ],
  },
  {
    name: 'follow-without-the-audit',
    about: 'The helper deletes a stream that the nodes deny, although the bucket has its metadata (P13).',
    edits: [
      { file: FOLLOW, find: 'if (missed === undefined) {', replace: 'if (false) {' },
      { file: FOLLOW, find: 'missed.objectCount > 0', replace: 'false' },
    ],
  },
  {
    name: 'follow-although-a-node-holds-the-stream',
    about: 'The helper deletes a stream without metadata, although a node still accepts events for it (P13).',
    edits: [
      {
        file: FOLLOW,
        find: 'if ((await node.entryOf(stream, signal)) !== undefined) return `${node.url} holds it`;',
        replace: '',
      },
    ],
  },
];

/** Bugs of the gateway, and of the helper's `--follow-deletes`. */
export const GATEWAY_MUTANTS: readonly Mutant[] = BUGS.map((bug) => ({
  ...bug,
  world: 'gateway',
}));
