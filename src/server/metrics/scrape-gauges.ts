/** Positions and sizes. They are read at each scrape instead of being kept up to date all the time. */
import { Gauge, type Registry } from 'prom-client';
import { PURGING_PHASES, SESSION_STATES, STREAM_STATES } from '../../catalog/types.js';
import type { AlarmView } from '../../node/api/alarm.js';
import type { DiskSpace } from '../../node/api/cluster-api.js';
import type { NodeGauges } from '../../node/api/node-metrics.js';
import type { MemberId } from '../../shared/ids.js';
import { LinkGauges } from '../cluster/link-gauges.js';
import { StoreGauges } from '../purges/store-gauges.js';
import { AlarmGauges } from './alarm-gauges.js';

export class ScrapeGauges {
  readonly #hasLeader: Gauge;
  readonly #isLeader: Gauge;
  readonly #term: Gauge;
  readonly #commitIndex: Gauge;
  readonly #appliedIndex: Gauge;
  readonly #lastIndex: Gauge;
  readonly #featureLevel: Gauge;
  readonly #pending: Gauge;
  readonly #watches: Gauge;
  readonly #streams: Gauge<'state'>;
  readonly #purges: Gauge<'phase'>;
  readonly #purgesPaused: Gauge;
  readonly #oldestPending: Gauge;
  readonly #storage: Gauge;
  readonly #diskFree: Gauge;
  readonly #diskSize: Gauge;
  readonly #peerTrailing: Gauge<'peer'>;
  readonly #digestMismatches: Gauge;
  readonly #lostEntries: Gauge;
  readonly #alarms: AlarmGauges;
  readonly #links: LinkGauges;
  readonly #store: StoreGauges;
  readonly #sessions: Gauge<'state'>;
  readonly #sessionLag: Gauge;
  readonly #sessionsAwaited: Gauge;
  readonly #purgesDraining: Gauge;
  readonly #clientsStillSending: Gauge;
  readonly #rebornStreams: Gauge;

  constructor(registry: Registry) {
    const registers = [registry];
    const gauge = (name: string, help: string): Gauge =>
      new Gauge({ name: `sexton_${name}`, help, registers });
    this.#hasLeader = gauge('has_leader', '1 when this node knows a leader.');
    this.#isLeader = gauge('is_leader', '1 when this node leads.');
    this.#term = gauge('term', 'Raft term of this node.');
    this.#commitIndex = gauge('commit_index', 'Highest log index that this node knows to be committed.');
    this.#appliedIndex = gauge('applied_index', 'Highest log index that this node’s catalog contains.');
    this.#lastIndex = gauge('last_log_index', 'Highest log index in this node’s log.');
    this.#featureLevel = gauge(
      'feature_level',
      'Level of the features that the cluster uses; programs that do not know it are refused.',
    );
    this.#pending = gauge('proposals_pending', 'Calls on this node that wait for their entry to be applied.');
    this.#watches = gauge('watches_open', 'Watches open on this node.');
    this.#purgesPaused = gauge('purges_paused', '1 when the whole cluster’s purges are paused.');
    this.#oldestPending = gauge(
      'purge_oldest_pending_age_seconds',
      'Time since the oldest pending grace period ended; leader only.',
    );
    this.#storage = gauge('storage_size_bytes', 'Approximate size of log and state on disk.');
    this.#diskFree = gauge('disk_free_bytes', 'Free space on the disk of the data directory.');
    this.#diskSize = gauge('disk_size_bytes', 'Size of the disk of the data directory.');
    this.#digestMismatches = gauge(
      'digest_mismatch_members',
      'Members with a different state than the leader at the same index; reported by the leader and by the member.',
    );
    this.#lostEntries = gauge(
      'lost_entries_members',
      'Members that hold committed entries which others have lost; reported by the leader and by the member.',
    );
    this.#sessionLag = gauge(
      'session_lag_revisions',
      'Current revision minus drained revision, for the open session that is furthest behind; leader only.',
    );
    this.#sessionsAwaited = gauge('sessions_awaited', 'Sessions that delay at least one purge; leader only.');
    this.#purgesDraining = gauge(
      'purges_draining',
      'Purges past the point of no return that wait for sessions; leader only.',
    );
    this.#clientsStillSending = gauge(
      'purges_clients_still_sending',
      'Purges that wait because clients still send to the deleted stream; leader only.',
    );
    this.#rebornStreams = gauge(
      'streams_reborn',
      'Streams that a writer created again below a purged prefix, as seen by this leader; adopted ones count for one hour.',
    );
    this.#sessions = new Gauge({
      name: 'sexton_sessions',
      help: 'Sessions of ingest nodes by state; EXPIRED ones delay purges until the deadline of their last upload has passed.',
      labelNames: ['state'],
      registers,
    });
    this.#streams = new Gauge({
      name: 'sexton_streams',
      help: 'Streams by state; PURGED counts only records that are still kept.',
      labelNames: ['state'],
      registers,
    });
    this.#purges = new Gauge({
      name: 'sexton_purges',
      help: 'PURGING streams by committed phase.',
      labelNames: ['phase'],
      registers,
    });
    this.#alarms = new AlarmGauges(registry);
    this.#links = new LinkGauges(registry);
    this.#store = new StoreGauges(registry);
    this.#peerTrailing = new Gauge({
      name: 'sexton_peer_trailing_entries',
      help: 'Number of entries that a peer is behind this leader; leader only.',
      labelNames: ['peer'],
      registers,
    });
  }

  async read({ memberId, gauges, alarms, storageSizeBytes, diskSpace }: ScrapeSources): Promise<void> {
    const now = gauges();
    this.#readCore(now, memberId);
    this.#readCatalog(now);
    this.#links.read(now.links);
    this.#store.read(now.purge, now.summary);
    this.#storage.set(await storageSizeBytes().catch(() => NaN));
    const space = await diskSpace().catch(() => undefined);
    this.#diskFree.set(space?.freeBytes ?? NaN);
    this.#diskSize.set(space?.totalBytes ?? NaN);
    this.#alarms.read(await alarms(space));
  }

  #readCore({ core, ...node }: NodeGauges, memberId: MemberId): void {
    this.#featureLevel.set(node.featureLevel ?? NaN);
    this.#pending.set(node.pendingProposals);
    this.#watches.set(node.openWatches);
    this.#digestMismatches.set(node.digestMismatches);
    this.#lostEntries.set(node.lostEntriesMembers);
    this.#peerTrailing.reset();
    this.#hasLeader.set(core?.leader !== undefined ? 1 : 0);
    this.#isLeader.set(core?.leader === memberId ? 1 : 0);
    this.#term.set(core?.term ?? NaN);
    this.#commitIndex.set(core?.commitIndex ?? NaN);
    this.#appliedIndex.set(core?.appliedIndex ?? NaN);
    this.#lastIndex.set(core?.lastIndex ?? NaN);
    for (const peer of core?.peers ?? []) {
      this.#peerTrailing.set(
        { peer: String(peer.id) },
        Math.max(0, (core?.lastIndex ?? 0) - peer.matchIndex),
      );
    }
  }

  #readCatalog({ summary, sessions, purge }: NodeGauges): void {
    for (const state of STREAM_STATES) {
      this.#streams.set({ state: state.toLowerCase() }, summary?.streams[state] ?? NaN);
    }
    for (const phase of PURGING_PHASES) {
      this.#purges.set({ phase: phase.toLowerCase() }, summary?.purges[phase] ?? NaN);
    }
    for (const state of SESSION_STATES) {
      this.#sessions.set({ state: state.toLowerCase() }, summary?.sessions[state] ?? NaN);
    }
    this.#sessionLag.set(sessions?.lagMax ?? NaN);
    this.#sessionsAwaited.set(sessions?.awaited ?? NaN);
    this.#purgesDraining.set(sessions?.waitingPurges ?? NaN);
    this.#clientsStillSending.set(sessions?.stillSentTo ?? NaN);
    this.#rebornStreams.set(purge?.rebornStreams.length ?? NaN);
    this.#purgesPaused.set(summary === undefined ? NaN : Number(summary.purgesPaused));
    this.#oldestPending.set((purge?.oldestPendingAgeMs ?? 0) / 1000);
  }
}

/** Read at each scrape. All of these are cheap, and none may wait for another node. */
export interface ScrapeSources {
  readonly memberId: MemberId;
  readonly gauges: () => NodeGauges;
  /** The alarms that this node knows of, given the space on its disk if that could be read. */
  readonly alarms: (space: DiskSpace | undefined) => Promise<readonly AlarmView[]>;
  readonly storageSizeBytes: () => Promise<number>;
  readonly diskSpace: () => Promise<DiskSpace>;
}
