/** The kinds of worlds. Each name is also a flag of `npm run sim`, which runs only that kind. */
export const WORLD_KINDS = {
  cluster: 'a cluster with clients and ingest nodes',
  parseable: 'a cluster beside an unpatched Parseable',
  guarded: 'hostile principals, guards and restores',
  absences: 'purges during which a helper, a node or the leader is away',
  recovery: 'a catalog that goes back in time',
  protections: 'holds and undeletes, and a rollback or restore at any moment',
  history: 'decisions of people, also in a rollback window and a recovery',
  gateway: "Parseable's gateway and its callers",
  throwaway: 'deletes of throwaway streams that race with holds, and a catalog that goes back',
  scenes: 'stories about the last look before a purge',
  disks: 'stories about disks that are slow or hang',
  relay: 'stories about held and late keep-alives',
  buckets: 'stories about members on different buckets',
  watchers: 'stories about programs that watch a member which dies or is rolled back',
} as const;

export type WorldKind = keyof typeof WORLD_KINDS;
