/** The status of the cluster and of this node, from the core, the storage and the purger. */
import { readRecovery } from '../../catalog/cluster/recovery.js';
import { NEWEST_LEVEL } from '../../catalog/features.js';
import { readGuards } from '../../catalog/guards/state.js';
import { isNameActive, readStreamByIncarnation, readSummary } from '../../catalog/queries.js';
import type { Incarnation, StreamRecord } from '../../catalog/types.js';
import type { PurgeStatus, PurgeStopKind, RecreatedStream } from '../../purge/purge-status.js';
import { quorumSize } from '../../raft/quorum.js';
import type { CoreStatus, LogIndex, Member, MemberId } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import { counted, inQuotes, qualifiedName, shellWord, streamWord } from '../../../shared/text.js';
import { retryCommand } from '../../../shared/vocabulary/deleted-stream.js';
import { deleterText } from '../../../shared/vocabulary/deleter.js';
import { senderText } from '../../../shared/vocabulary/late-events.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { Transport } from '../../transport/transport.js';
import type { AlarmView, ProcessAlarm } from '../api/alarm.js';
import type { DiskSpace, LeaderView, LinkView, NodeView, PeerView } from '../api/cluster-api.js';
import { electionTimeoutMs, type NodeOptions } from '../api/options.js';
import type { Engine } from '../engine.js';
import { atCurrentAddresses } from '../membership/addresses.js';
import type { DiskTrouble } from '../monitoring/member-disks.js';
import { fromReport, ownAlarms } from '../monitoring/own-alarms.js';
import {
  guardAlarms,
  clockAlarms,
  followerStoreAlarms,
  linkAlarms,
  markerAlarms,
  slowDiskAlarm,
  storeWriteAlarms,
  timeAlarms,
  type TimeView,
} from './alarms.js';
import { type Contact, contactOf } from './contact.js';
import { extendedPurgeAlarms } from './extended-purges.js';
import type { PendingPurges } from './pending-purges.js';
import { recoveryAlarms, undecidedDeleteAlarms } from './recovery-alarms.js';
import { unreachableText } from './unreachable-text.js';

/** Time for a new leader to apply earlier entries and to probe the bucket for the first time. */
const NEW_LEADER_MS = 10_000;

export interface ViewSources {
  readonly clock: Clock;
  readonly options: NodeOptions;
  readonly storage: NodeStorage;
  readonly transport: Pick<Transport, 'refusals' | 'outageOf'>;
  readonly engine: Engine;
  readonly version: string;
  readonly purgeStatus: () => PurgeStatus;
  readonly objectStoreDescription: string;
  readonly processAlarms?: () => readonly ProcessAlarm[];
  readonly serviceAlarms?: () => readonly AlarmView[];
  readonly storeProblem?: () => string | undefined;
  readonly recoveryNote?: () => string | undefined;
}

/** What this node can report without asking another. */
export interface OwnAlarmSources extends Omit<ViewSources, 'engine'> {
  /** Undefined: not in a cluster yet. */
  readonly engine: Engine | undefined;
}

export interface NodeViewSources extends OwnAlarmSources {
  readonly startedMs: number;
  readonly removed: boolean;
  /** Free space for the data directory. Undefined: no file system. */
  readonly diskSpace: (() => Promise<DiskSpace>) | undefined;
}

export function leaderView(sources: ViewSources, pending: PendingPurges | undefined): LeaderView {
  const { options, engine, storage } = sources;
  const status = engine.core.status();
  const voters = new Set(status.configuration.voters.map((member) => member.id));
  const httpAddresses = engine.reports.httpAddresses();
  const links = engine.reports.links();
  const linkTo = (id: MemberId): LinkView | undefined =>
    links.find(({ from, to }) => from === options.memberId && to === id);
  const peers = engine.membership.members().map((member): PeerView => {
    const role = voters.has(member.id) ? ('voter' as const) : ('learner' as const);
    const digestEqualIndex = engine.digests.equalUpTo(member.id);
    const reported = {
      appliedIndex: engine.reports.appliedIndexOf(member.id),
      httpAddress: httpAddresses.get(member.id),
      alarmsReported: member.id === options.memberId || engine.reports.alarmsOf(member.id) !== undefined,
    };
    if (member.id === options.memberId)
      return {
        ...ownView(member, role, status.persistedIndex, status.lastIndex),
        ...reported,
        digestEqualIndex,
      };
    const peer = status.peers.find((each) => each.id === member.id);
    const matchIndex = peer?.matchIndex ?? 0;
    const link = linkTo(member.id);
    // The core counts an election as contact with every member, even with one that has long been dead.
    const isDown = matchIndex === 0 && link?.state === 'silent';
    const answeredMs = peer === undefined ? undefined : peer.lastContactTicks * options.tickMs;
    const snapshot = engine.snapshotSender.progressOf(member.id);
    return {
      id: member.id,
      address: member.address,
      role,
      ...reported,
      progress: peer?.progress ?? 'probe',
      matchIndex,
      trailingEntries: status.lastIndex - matchIndex,
      lastContactMs: isDown ? link.lastHeardMs : answeredMs,
      reachable: !isDown && peer?.recentlyActive === true,
      directoryId: member.directoryId,
      promotionObstacle: role === 'learner' ? engine.membership.whyCannotServe(member.id) : undefined,
      digestEqualIndex,
      clock: engine.reports.currentClockOf(member.id),
      ...(snapshot === undefined ? {} : { snapshot }),
    };
  });
  const summary = readSummary(storage.catalog);
  const purge = sources.purgeStatus();
  const { sessions } = engine.leadership;
  const stillSentTo = sessions?.totals().stillSentTo ?? [];
  const leaderSinceMs = engine.leadership.leaderSinceMs ?? 0;
  const facts: AlarmFacts = {
    voters: peers.filter(({ role }) => role === 'voter'),
    learners: peers.filter(({ role }) => role === 'learner'),
    contactWith: (peer) =>
      contactOf({
        peer,
        link: linkTo(peer.id),
        standstillMs: engine.reports.standstillMsOf(peer.id),
        electionTimeoutMs: electionTimeoutMs(options),
      }),
    canStore: ({ id }) => engine.disks.canStore(id),
    transport: sources.transport,
    disks: engine.disks.troubles(),
    storeProblem: sources.storeProblem?.(),
    mayHandOver:
      engine.membership.successors().some((id) => !engine.reports.storeProblems().has(id)) &&
      engine.agreement.bucketDoubt?.isShown !== true,
    isNewLeader: Math.abs(engine.clusterClock.wallMs() - leaderSinceMs) < NEW_LEADER_MS,
    blockedPurges: summary.purges.BLOCKED + purge.blockedChecks,
    blockedAfterBegin: pending?.blocked ?? [],
    stillSentTo,
    recordOf: (incarnation) => readStreamByIncarnation(storage.catalog, incarnation),
    purge,
  };
  const { ownOffsetMs, committedAheadMs } = engine.clusterClock;
  const nowMs = engine.clusterClock.wallMs() - committedAheadMs;
  const time: TimeView = { leaderId: options.memberId, ownOffsetMs, committedAheadMs, nowMs };
  return {
    clusterId: options.clusterId,
    leaderId: options.memberId,
    leaderAddress: engine.membership.addressOf(options.memberId) ?? options.address,
    term: status.term,
    commitIndex: status.commitIndex,
    appliedIndex: engine.applier.appliedIndex,
    leaderSinceMs,
    peers,
    links,
    summary,
    recovery: readRecovery(storage.catalog),
    nowMs: engine.clusterClock.wallMs(),
    digestIndex: storage.appliedIndex,
    purge,
    nextPurge: pending && { stream: pending.stream, streamCount: pending.streamCount },
    clientsStillSending: stillSentTo.length,
    objectStore: sources.objectStoreDescription,
    membershipChangePending: engine.core.configurationIndex > status.commitIndex,
    featureLevel: engine.featureLevels.level,
    featureLevelMax: NEWEST_LEVEL,
    featureLevelWaitsFor:
      engine.featureLevels.level < NEWEST_LEVEL ? engine.reports.membersBelow(NEWEST_LEVEL) : [],
    alarms: withMemberAlarms(sources, [
      ...engine.lostEntries.alarms,
      ...engine.digests.alarms,
      ...recoveryAlarms(summary, sources.recoveryNote?.(), sessions?.absentWriters()),
      // A new leader may still be measuring the other clocks.
      ...(facts.isNewLeader && ownOffsetMs === undefined ? [] : timeAlarms(time, options.clockOffsetAlarmMs)),
      ...guardAlarms(readGuards(storage.catalog), pending, (stream) => isNameActive(storage.catalog, stream)),
      ...alarms(facts),
      // If the leader fails too, the cause is not with a follower.
      ...(purge.stopKind === 'storage' || purge.stopKind === 'foreignMarker'
        ? []
        : [
            ...storeWriteAlarms(purge.store?.capabilities),
            ...followerStoreAlarms(engine.reports.storeProblems()),
          ]),
      ...(sessions?.nodes.alarms() ?? []),
      ...(sessions?.refusalAlarms() ?? []),
      ...(sessions?.overdueAlarms(purge) ?? []),
      ...undecidedDeleteAlarms(summary, pending?.undecided, nowMs),
      ...extendedPurgeAlarms(pending?.extended ?? [], nowMs),
      ...engine.agreement.alarms,
      ...engine.instability.restartAlarms,
      ...linkAlarms(links, options.memberId, (id) => engine.reports.hasSettled(id)),
      ...clockAlarms(peers, purge.store?.capabilities, options.clockOffsetAlarmMs, time),
      ...(sources.serviceAlarms?.() ?? []),
    ]),
  };
}

/** Adds the alarms of every member about itself, except those that the leader has `found` too. */
function withMemberAlarms(sources: ViewSources, found: readonly AlarmView[]): readonly AlarmView[] {
  const { membership, reports } = sources.engine;
  const reported = membership
    .members()
    .flatMap(({ id }) => (reports.alarmsOf(id) ?? []).map((alarm) => fromReport(id, alarm)));
  // Both sides find these two, in different words. Any other alarm with another message has another cause.
  const isMutual = (kind: string): boolean => kind === 'COMMITTED_ENTRIES_LOST' || kind === 'DIGEST_MISMATCH';
  const isNew = ({ kind, memberId, message }: AlarmView): boolean =>
    !found.some(
      (each) =>
        each.kind === kind && each.memberId === memberId && (isMutual(kind) || each.message === message),
    );
  return [...found, ...[...alarmsOfNode(sources), ...reported].filter(isNew)];
}

/** A core that steps down forgets its peers at once, and the leader's services end only in a later event-loop iteration. */
export function speaksForCluster({ core, leadership }: Engine): boolean {
  return core.role === 'leader' && leadership.isServing;
}

/** For metrics and the log. A leader shows the alarms of the whole cluster, any other member only its own. */
export function knownAlarms(
  sources: OwnAlarmSources,
  pending: PendingPurges | undefined,
): readonly AlarmView[] {
  const { engine } = sources;
  return engine !== undefined && speaksForCluster(engine)
    ? leaderView({ ...sources, engine }, pending).alarms
    : alarmsOfNode(sources);
}

function alarmsOfNode({ engine, options, processAlarms }: OwnAlarmSources): readonly AlarmView[] {
  const found = engine && [
    ...engine.lostEntries.alarms,
    ...engine.digests.alarms,
    ...engine.disks.troubles().map(slowDiskAlarm),
    ...engine.instability.electionAlarms,
  ];
  return ownAlarms(options.memberId, found ?? [], processAlarms?.());
}

function ownView(
  member: Member,
  role: 'voter' | 'learner',
  persistedIndex: LogIndex,
  lastIndex: LogIndex,
): Omit<PeerView, 'digestEqualIndex' | 'alarmsReported'> {
  return {
    id: member.id,
    address: member.address,
    role,
    progress: 'leader',
    matchIndex: persistedIndex,
    trailingEntries: lastIndex - persistedIndex,
    lastContactMs: 0,
    reachable: true,
    directoryId: member.directoryId,
    promotionObstacle: undefined,
    clock: undefined,
  };
}

const STOP_ALARM = {
  storage: 'STORAGE_NOT_READY',
  foreignMarker: 'FOREIGN_MARKER',
  paused: 'PURGES_STOPPED',
  stateInDoubt: 'PURGES_STOPPED',
  starting: 'PURGES_STOPPED',
} as const satisfies Record<Exclude<PurgeStopKind, 'restored'>, AlarmView['kind']>;

/** The reason for a pause may name any stream, so the alarm leaves it out. */
const PAUSED =
  "all purges are paused (see the line 'purges' of 'sexton status'). When they may continue, run 'sexton purge resume --all'";

/** Followers report their problems later than the leader, so their silence proves nothing yet. */
const HAND_OVER = ". If only the leader's mount or settings are wrong, run 'sexton leader transfer'";

/** So many streams that have failed their last look get an alarm of their own. The others are counted. */
const HELD_BACK_ALARMS_MAX = 10;

interface AlarmFacts {
  readonly voters: readonly PeerView[];
  readonly learners: readonly PeerView[];
  readonly contactWith: (peer: PeerView) => Contact;
  readonly canStore: (peer: PeerView) => boolean;
  readonly transport: ViewSources['transport'];
  readonly disks: readonly DiskTrouble[];
  readonly isNewLeader: boolean;
  readonly storeProblem: string | undefined;
  /** Another voter can serve, and has the same bucket as far as is known. */
  readonly mayHandOver: boolean;
  readonly blockedPurges: number;
  /** Those of {@link blockedPurges} that have begun. With a long queue, this list lags behind that number. */
  readonly blockedAfterBegin: readonly Incarnation[];
  readonly stillSentTo: readonly Incarnation[];
  readonly recordOf: (incarnation: Incarnation) => StreamRecord | undefined;
  readonly purge: PurgeStatus;
}

/** Conditions that need an operator, worst first. */
function alarms(facts: AlarmFacts): AlarmView[] {
  const { voters, learners, contactWith, disks, isNewLeader, stillSentTo, purge } = facts;
  const isAway = (voter: PeerView): boolean => ['stuck', 'silent'].includes(contactWith(voter));
  const canStore = (voter: PeerView): boolean => contactWith(voter) === 'answers' && facts.canStore(voter);
  const found: AlarmView[] = [];
  const add = (
    kind: AlarmView['kind'],
    memberId: MemberId | undefined,
    message: string,
    subjects?: readonly Incarnation[],
  ): void => {
    found.push({
      kind,
      memberId,
      message,
      raisedMs: undefined,
      ...(subjects && { subjects }),
    });
  };
  const away = voters.filter(isAway);
  const working = voters.filter(canStore).length;
  const needed = quorumSize(voters.length);
  // A single member is a choice. Whoever runs more expects the cluster to survive the loss of one.
  if (working < needed || (working === needed && voters.length + learners.length > 1)) {
    const effect =
      working < needed
        ? 'too few members can store, and writes fail'
        : 'one more lost member stops all writes';
    const lost = voters.flatMap((voter) => {
      if (isAway(voter)) return `member ${voter.id} is unreachable`;
      return canStore(voter) ? [] : `member ${voter.id} cannot store new writes`;
    });
    const cause = lost.length > 0 ? lost.join(' and ') : `the cluster has ${counted(voters.length, 'voter')}`;
    add(
      'NO_FAULT_TOLERANCE',
      undefined,
      `no fault tolerance left: ${cause}, so ${effect}${missingVoterText(facts)}`,
    );
  }
  found.push(...disks.map(slowDiskAlarm));
  for (const voter of away)
    add('MEMBER_UNREACHABLE', voter.id, unreachableText(voter, contactWith(voter), facts.transport));
  for (const voter of voters) {
    const { id, matchIndex, trailingEntries, progress } = voter;
    const isStalled = disks.some((disk) => disk.memberId === id && disk.isStalled);
    if (canStore(voter) || isAway(voter) || isStalled) continue;
    // Until the member has answered this leader, the distance is the last index, which a restore raises by a trillion.
    const distance =
      matchIndex > 0 && trailingEntries > 0 ? `${counted(trailingEntries, 'entry', 'entries')} ` : '';
    const gap = progress === 'snapshot' ? 'needs a snapshot' : `is ${distance}behind`;
    add('MEMBER_BEHIND', id, `member ${id} ${gap}, and cannot store new writes until it has caught up`);
  }
  // Every leader passes through `starting`: it is an alarm only when it lasts.
  if (
    purge.stopKind !== undefined &&
    purge.stopKind !== 'restored' &&
    !(purge.stopKind === 'starting' && isNewLeader)
  ) {
    const cause = purge.stopKind === 'paused' ? PAUSED : purge.notReadyReason;
    const isOwnStore =
      facts.mayHandOver && (purge.stopKind === 'storage' || purge.stopKind === 'foreignMarker');
    add(STOP_ALARM[purge.stopKind], undefined, `nothing is purged: ${cause}${isOwnStore ? HAND_OVER : ''}`);
  }
  // The purger waits for the backups, which are often on the same server, and cannot report the store meanwhile.
  if (purge.stopKind === 'starting' && !isNewLeader && facts.storeProblem !== undefined)
    add('STORAGE_NOT_READY', undefined, `nothing is purged: ${facts.storeProblem}`);
  const heldBack = [...purge.heldBack].filter(([, { blockedReason }]) => blockedReason !== 'NONE');
  const named = heldBack.slice(0, HELD_BACK_ALARMS_MAX);
  for (const [incarnation, { tenant, name, lastError }] of named) {
    const stream = qualifiedName({ tenant, name });
    const deleter = deleterText(facts.recordOf(incarnation) ?? {});
    const subject = deleter === '' ? stream : `${stream}, deleted by ${senderText(deleter)},`;
    add('PURGE_BLOCKED', undefined, `stream ${subject} stays DELETED, and is not purged: ${lastError}`, [
      incarnation,
    ]);
  }
  const blockedPurges = facts.blockedPurges - named.length;
  if (blockedPurges > 0) {
    const unnamed = [
      ...heldBack.slice(named.length).map(([incarnation]) => incarnation),
      ...facts.blockedAfterBegin,
    ];
    const only = onlyStream(unnamed, facts);
    const remedy =
      only === undefined
        ? "'sexton purge list --phase BLOCKED' shows them, and with the name of a stream also the cause and the remedy"
        : `${inQuotes(`sexton purge list ${shellWord(streamWord(only))}`)} has the cause and the remedy`;
    add(
      'PURGE_BLOCKED',
      undefined,
      `${blockedPurges} ${blockedPurges === 1 ? 'purge is blocked and needs' : 'purges are blocked and need'} an operator: ${remedy}`,
      [...heldBack.map(([incarnation]) => incarnation), ...facts.blockedAfterBegin],
    );
  }
  if (stillSentTo.length > 0) {
    const only = onlyStream(stillSentTo, facts);
    const retry = only === undefined ? 'sexton purge retry NAME' : retryCommand(only);
    add(
      'CLIENTS_STILL_SENDING',
      undefined,
      `${counted(stillSentTo.length, 'purge waits', 'purges wait')} because clients still send to deleted streams, or a node has restarted twice. Stop the clients ` +
        `('sexton purge list' names the nodes), or discard what they send with ${inQuotes(`${retry} --discard-new-writes`)}. ` +
        'This alarm ends one upload deadline after the last event',
      stillSentTo,
    );
  }
  for (const recreated of purge.rebornStreams) add('STREAM_REBORN', undefined, recreatedText(recreated));
  return [...found, ...markerAlarms(purge)];
}

/** The commands of an alarm name its stream if there is only one. */
function onlyStream(
  [first, second]: readonly Incarnation[],
  { recordOf }: AlarmFacts,
): StreamRecord | undefined {
  return first === undefined || second !== undefined ? undefined : recordOf(first);
}

function missingVoterText({ voters, learners }: AlarmFacts): string {
  const learner = learners.find(({ promotionObstacle }) => promotionObstacle === undefined) ?? learners[0];
  if (learner === undefined)
    return voters.length === 2
      ? ". Add a third voter: put its host into HOSTS and run 'sexton cluster apply', or by hand run 'sexton member add --address HOST:PORT'"
      : '';
  return learner.promotionObstacle === undefined
    ? `. Member ${learner.id} is a learner, and does not vote until you run 'sexton member promote ${learner.id}'`
    : `. Member ${learner.id} is a learner that cannot vote yet: ${learner.promotionObstacle}`;
}

function recreatedText({
  tenant,
  name,
  prefix,
  createdTimeMs,
  adoptedAs,
  obstacle,
}: RecreatedStream): string {
  const stream = qualifiedName({ tenant, name });
  if (createdTimeMs === undefined)
    return `stream ${stream} was purged, and ${prefix} has objects again (from a writer, a copy, or drives of the store that were unavailable during the purge), which Sexton keeps: ${obstacle}`;
  const when = ` at ${new Date(createdTimeMs).toISOString()}`;
  const what = `stream ${stream} was purged, and its writer has created it again below ${prefix}${when}, outside Sexton (or the writer's clock was ahead of Sexton's, and this is the deleted stream)`;
  return adoptedAs === undefined
    ? `${what}: nothing below it is deleted; ${obstacle}`
    : `${what}: it has been adopted as incarnation ${adoptedAs}; stop its clients before you delete it again. This alarm ends within an hour`;
}

export async function nodeView(sources: NodeViewSources): Promise<NodeView> {
  const { options, engine, storage } = sources;
  const space = await sources.diskSpace?.();
  const dataBytes = await storage.approximateSizeBytes();
  // No `await` from here on: the digest, the revision and the indexes must describe one moment.
  const { digest, revision } = readSummary(storage.catalog);
  const core = engine?.core.status() ?? coreBefore(sources);
  return {
    removed: sources.removed,
    joining: engine === undefined,
    clusterId: options.clusterId,
    memberId: options.memberId,
    directoryId: storage.identity.directoryId,
    address: options.address,
    version: sources.version,
    startedMs: sources.startedMs,
    core: { ...core, configuration: atCurrentAddresses(core.configuration, options.initialMembers) },
    httpAddresses: engine?.reports.httpAddresses(),
    firstLogIndex: storage.log.start.index + 1,
    snapshotIndex: storage.log.start.index,
    dataBytes,
    diskFreeBytes: space?.freeBytes,
    eventLoopLagMs: engine?.ticker.lagMs ?? 0,
    diskSyncP50Ms: engine?.diskSyncs.quantile(0.5),
    diskSyncP99Ms: engine?.diskSyncs.quantile(0.99),
    residentMemoryBytes: process.memoryUsage.rss(),
    openWatches: engine?.watches.openCount ?? 0,
    pendingProposals: engine?.proposals.pendingCount ?? 0,
    digest,
    digestIndex: storage.appliedIndex,
    revision,
    links: engine?.reports.ownLinks() ?? [],
    alarms: alarmsOfNode(sources),
  };
}

/** Before a node takes part, it knows only the contents of its directory. */
function coreBefore({ options, storage }: NodeViewSources): CoreStatus {
  const { term, votedFor } = storage.hardState;
  const { configuration } = storage.snapshotMeta;
  const { appliedIndex } = storage;
  const { lastIndex } = storage.log;
  return {
    id: options.memberId,
    role: 'follower',
    term,
    votedFor,
    leader: undefined,
    commitIndex: appliedIndex,
    appliedIndex,
    persistedIndex: lastIndex,
    lastIndex,
    configuration,
    transferTarget: undefined,
    uncommittedBytes: 0,
    peers: [],
  };
}
