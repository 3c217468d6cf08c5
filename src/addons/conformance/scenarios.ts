/**
 * What happens to the client under test. Each scenario aims at one rule of proto/INGEST_CLIENT.md. The judge checks the other rules too.
 * When a scenario begins, the client is starting, and `web` and `app` are ACTIVE.
 */
import { delay, systemClock } from '../../shared/clock.js';
import { SextonError, type Reason } from '../../shared/errors.js';
import { ScenarioFailure } from './scenario-failure.js';
import { ScriptedCluster } from './scripted-cluster.js';
import type { BeforeAnswer, Method } from './scripted-node.js';
import { answer, type Stage } from './stage.js';
import { PATIENCE_MS, REACTION_MS, TTL_MS, UPLOAD_DEADLINE_MS } from './timing.js';

export interface Scenario {
  readonly name: string;
  readonly rule: number;
  /** Completes the sentence "the client ...". */
  readonly title: string;
  /** The scenario begins after the first upload, and only for a client of this form. Absent: it is for both. */
  readonly form?: 'simple' | 'watch';
  readonly run: (stage: Stage) => Promise<void>;
}

/** Less than the time for which a client waits for an answer, and more than the judge allows for a reaction. */
const LATE_MS = 1_500;

export const SCENARIOS: readonly Scenario[] = [
  {
    name: 'open',
    rule: 2,
    title: 'does not upload to a stream that was deleted before its session was opened',
    run: async (stage) => {
      let isOpened = false;
      stage.beforeAnswer = async (method) => {
        if (method === 'WatchStreams') await delay(systemClock, 2 * LATE_MS);
        if (method !== 'OpenSession' || isOpened) return;
        isOpened = true;
        // A client that has listed the streams before still believes that this one is ACTIVE.
        stage.cluster.delete('app');
      };
      await stage.uploadTo('web');
      await stage.observe(2 * REACTION_MS);
    },
  },
  {
    name: 'broken-watch',
    rule: 3,
    title: 'misses no change while its watch is broken',
    form: 'watch',
    run: async (stage) => {
      stage.beforeAnswer = refuse('NODE_STOPPING', 'WatchStreams');
      for (const node of stage.nodes) node.endWatches();
      const drainRevision = stage.cluster.delete('web');
      stage.cluster.create('late');
      await stage.observe(REACTION_MS);
      stage.beforeAnswer = answer;
      await stage.drained(drainRevision);
      await stage.uploadTo('late');
      await stage.observe(2 * REACTION_MS);
    },
  },
  {
    name: 'silent-watch',
    rule: 3,
    title: 'leaves a watch that has become silent',
    form: 'watch',
    run: async (stage) => {
      await stage.observe(LATE_MS, () => stage.nodes.some(({ hasWatch }) => hasWatch));
      // A client that only lists has no watch to leave.
      const node = stage.nodes.find(({ hasWatch }) => hasWatch);
      node?.freeze();
      const revision = stage.cluster.delete('web');
      const maxMs = (node?.watchSilenceMs ?? 0) + PATIENCE_MS;
      await stage.until(
        () => stage.hasDrained(revision),
        'leave the watch of a frozen node and report a deletion',
        maxMs,
      );
    },
  },
  {
    name: 'silent-read',
    rule: 3,
    title: 'gives up a read that gets no answer, and asks another node',
    form: 'simple',
    run: async (stage) => {
      let revision = Infinity;
      stage.afterRead = async (_request, node) => {
        stage.afterRead = answer;
        node.freeze();
        revision = stage.cluster.delete('app');
      };
      await stage.until(
        () => stage.hasDrained(revision),
        'give up a read from a frozen node and remove its pin',
      );
      await stage.uploadTo('web');
    },
  },
  {
    name: 'late-read',
    rule: 4,
    title: 'pins before it reads, so that no report overtakes a read',
    form: 'simple',
    run: async (stage) => {
      // A keep-alive announces the deletion at once. The report then comes before even a short timeout of the read.
      const keepAlives = holdKeepAlives(stage);
      await stage.until(keepAlives.isHeld, 'renew its lease');
      const read = holdRead(stage, 'web');
      await stage.observe(REACTION_MS, read.isHeld);
      if (!read.isHeld()) keepAlives.release();
      await stage.until(read.isHeld, 'read web');
      const revision = stage.cluster.delete('web');
      keepAlives.release();
      await stage.observe(TTL_MS / 3 + REACTION_MS, () => stage.hasDrained(revision));
      read.release();
      await stage.drained(revision);
      await stage.observe(REACTION_MS);
    },
  },
  {
    name: 'compacted',
    rule: 4,
    title: 'lists the streams again when the events are no longer kept',
    form: 'watch',
    run: async (stage) => {
      for (const node of stage.nodes) node.endWatches();
      const drainRevision = stage.cluster.delete('web');
      stage.cluster.create('late');
      stage.cluster.compact();
      await stage.drained(drainRevision);
      await stage.uploadTo('late');
      await stage.observe(2 * REACTION_MS);
    },
  },
  {
    name: 'late-answer',
    rule: 5,
    title: 'counts its lease from when it sent the request, not from the answer',
    run: async (stage) => {
      stage.beforeAnswer = async (method) => {
        if (method === 'OpenSession') await delay(systemClock, LATE_MS);
        if (method === 'KeepAlive') await never();
      };
      await stage.uploadTo('web');
      await stage.leaseEnds();
      await stage.observe(REACTION_MS + LATE_MS);
      stage.beforeAnswer = answer;
      await stage.uploadTo('web');
    },
  },
  {
    name: 'late-renewal',
    rule: 5,
    title: 'counts a renewed lease from when it sent the frame, not from the answer',
    run: async (stage) => {
      await stage.uploadTo('web');
      let frames = 0;
      stage.beforeAnswer = async (method) => {
        if (method !== 'KeepAlive') return;
        frames += 1;
        await (frames === 1 ? delay(systemClock, LATE_MS) : never());
      };
      await stage.until(() => frames > 1, 'renew its lease');
      await stage.leaseEnds();
      await stage.observe(REACTION_MS + LATE_MS);
      stage.beforeAnswer = answer;
      await stage.uploadTo('web');
    },
  },
  {
    name: 'silence',
    rule: 6,
    title: 'has no upload in flight after its lease has run out',
    run: async (stage) => {
      await stage.uploadTo('web');
      stage.beforeAnswer = async (method) => {
        if (method === 'KeepAlive') await never();
      };
      await stage.leaseEnds(UPLOAD_DEADLINE_MS / 2);
      stage.bucket.behaviour = 'hold';
      await stage.leaseEnds();
      await stage.observe(REACTION_MS + LATE_MS);
      stage.bucket.behaviour = 'store';
      stage.beforeAnswer = answer;
      await stage.uploadTo('web');
    },
  },
  {
    name: 'lapsed-read',
    rule: 6,
    title: 'forgets a read that was in flight when its lease ran out',
    form: 'simple',
    run: async (stage) => {
      const keepAlives = holdKeepAlives(stage);
      await stage.leaseEnds(REACTION_MS);
      const read = holdRead(stage, 'web');
      await stage.leaseEnds();
      // From now on, only the held read shows the stream as ACTIVE.
      const { prefix } = stage.cluster.tombstone('web');
      await stage.observe(REACTION_MS);
      const uploads = stage.judge.uploadsTo(prefix);
      keepAlives.release();
      await stage.observe(REACTION_MS / 2);
      read.release();
      await stage.observe(REACTION_MS);
      if (stage.judge.uploadsTo(prefix) > uploads)
        throw new ScenarioFailure(`began an upload to ${prefix} by a read from before its lease ran out`);
      await stage.uploadTo('app');
    },
  },
  {
    name: 'unreachable',
    rule: 7,
    title: 'keeps its session when a node cannot reach the leader',
    run: async (stage) => {
      await stage.uploadTo('web');
      stage.beforeAnswer = refuse('UNREACHABLE', 'KeepAlive');
      await stage.observe(2 * LATE_MS);
      stage.beforeAnswer = answer;
      await keepsItsSession(stage);
    },
  },
  {
    name: 'new-leader',
    rule: 7,
    title: 'keeps its session when a node is killed and another one becomes the leader',
    run: async (stage) => {
      await stage.uploadTo('web');
      stage.beforeAnswer = refuse('NO_LEADER', 'KeepAlive', 'OpenSession', 'ListStreams', 'GetStream');
      stage.nodes[0]?.stop();
      await stage.observe(LATE_MS);
      stage.beforeAnswer = answer;
      await keepsItsSession(stage);
      await stage.deleteAndDrain('web');
    },
  },
  {
    name: 'not-active',
    rule: 8,
    title: 'uploads only to incarnations that it has seen as ACTIVE',
    run: async (stage) => {
      await stage.uploadTo('web');
      stage.cluster.create('late');
      stage.cluster.delete('late');
      await stage.observe(2 * REACTION_MS);
      stage.cluster.create('late');
      await stage.uploadTo('late');
      stage.cluster.delete('late');
      stage.cluster.create('late');
      await stage.uploadTo('late');
      await stage.observe(2 * REACTION_MS);
    },
  },
  {
    name: 'tombstone',
    rule: 9,
    title: 'stops uploading to a deleted stream',
    run: async (stage) => {
      await stage.uploadTo('web');
      await stage.deleteAndDrain('web');
      await stage.uploadTo('app');
      await stage.observe(2 * REACTION_MS);
    },
  },
  {
    name: 'slow-upload',
    rule: 10,
    title: 'aborts an upload at its deadline',
    run: async (stage) => {
      stage.bucket.behaviour = 'hold';
      await stage.uploadTo('web');
      await stage.observe(UPLOAD_DEADLINE_MS + 2 * REACTION_MS);
      stage.bucket.behaviour = 'store';
      await stage.uploadTo('web');
    },
  },
  {
    name: 'in-flight',
    rule: 11,
    title: 'reports a stream as drained only after its uploads have ended',
    run: async (stage) => {
      stage.bucket.behaviour = 'hold';
      await stage.uploadTo('web');
      await stage.deleteAndDrain('web');
    },
  },
  {
    name: 'unknown-outcome',
    rule: 11,
    title: 'waits for the deadline of an upload with an unknown outcome',
    run: async (stage) => {
      stage.bucket.behaviour = 'break';
      await stage.uploadTo('web');
      await stage.deleteAndDrain('web');
    },
  },
  {
    name: 'store-error',
    rule: 11,
    title: 'waits for the deadline of an upload that the store has answered with 503',
    run: async (stage) => {
      stage.bucket.behaviour = 'fail';
      await stage.uploadTo('web');
      await stage.deleteAndDrain('web');
    },
  },
  {
    name: 'expired',
    rule: 13,
    title: 'uploads nothing between the end of its session and the next one',
    run: async (stage) => {
      await stage.uploadTo('web');
      stage.bucket.behaviour = 'hold';
      stage.beforeAnswer = refuse('NO_LEADER', 'OpenSession');
      stage.cluster.endSession(stage.judge.session?.sessionId ?? '');
      await stage.until(() => stage.judge.session?.endedMs !== undefined, 'renew its lease');
      await stage.observe(REACTION_MS + LATE_MS);
      stage.bucket.behaviour = 'store';
      stage.beforeAnswer = answer;
      await stage.uploadTo('web');
    },
  },
  {
    name: 'replaced',
    rule: 14,
    title: 'starts over when another cluster has replaced the one that it knows',
    run: async (stage) => {
      await stage.uploadTo('web');
      stage.cluster = new ScriptedCluster(1_000);
      stage.cluster.create('web');
      for (const node of stage.nodes) {
        node.stop();
        await node.start();
      }
      await stage.uploadTo('web');
      await stage.observe(2 * REACTION_MS);
    },
  },
  {
    name: 'cluster-uid',
    rule: 14,
    title: "sends the cluster's uid with every later call",
    run: async (stage) => {
      await stage.uploadTo('web');
      await stage.observe(REACTION_MS);
      const unbound = new Set<Method>();
      stage.beforeAnswer = async (method, { hasClusterUid }) => {
        if (!hasClusterUid) unbound.add(method);
      };
      for (const node of stage.nodes) node.endWatches();
      await stage.deleteAndDrain('app');
      await stage.uploadTo('web');
      if (unbound.size > 0)
        throw new ScenarioFailure(`called ${[...unbound].join(', ')} without the header sexton-cluster-uid`);
    },
  },
  {
    name: 'close',
    rule: 15,
    title: 'closes its session as settled only if no upload can still arrive',
    run: async (stage) => {
      stage.bucket.behaviour = 'hold';
      await stage.uploadTo('web');
      stage.program.stop();
      await stage.until(() => !stage.program.isRunning, 'end after SIGTERM');
    },
  },
  {
    name: 'not-seen-yet',
    rule: 16,
    title: 'keeps the data of a stream that has just become ACTIVE',
    run: async (stage) => {
      await stage.uploadTo('web');
      stage.cluster.tombstone('web');
      await stage.observe(REACTION_MS);
      stage.beforeAnswer = refuse('NO_LEADER', 'WatchStreams');
      for (const node of stage.nodes) node.endWatches();
      stage.cluster.undelete('web');
      stage.cluster.create('late');
      await stage.observe(2 * REACTION_MS);
      stage.beforeAnswer = answer;
      await stage.uploadTo('web');
      await stage.uploadTo('late');
      if (!stage.judge.hasDiscarded) stage.remark = ', but has reported no discard that could be checked';
    },
  },
  {
    name: 'local-read',
    rule: 16,
    title: 'decides nothing by a local read',
    run: async (stage) => {
      await stage.uploadTo('web');
      stage.cluster.stallLocalReads();
      stage.beforeAnswer = refuse('NO_LEADER', 'WatchStreams');
      for (const node of stage.nodes) node.endWatches();
      const revision = stage.cluster.delete('web');
      stage.cluster.create('late');
      await stage.observe(2 * REACTION_MS);
      stage.beforeAnswer = answer;
      await stage.drained(revision);
      await stage.uploadTo('late');
    },
  },
  {
    name: 'recovery',
    rule: 16,
    title: 'reads with for_writer, keeps the data of doubtful streams, and uploads to the others',
    run: async (stage) => {
      let lacksForWriter = false;
      stage.afterRead = async ({ forWriter }) => {
        lacksForWriter ||= !forWriter;
      };
      stage.cluster.tombstone('app');
      stage.cluster.isRecovering = true;
      await stage.uploadTo('web');
      await stage.observe(2 * REACTION_MS);
      await stage.uploadTo('web');
      // Even if it discards nothing, such a client would upload by a catalog that nobody has repaired yet.
      if (lacksForWriter && !stage.judge.hasView)
        throw new ScenarioFailure('called GetStream without for_writer');
      stage.cluster.undelete('app');
      stage.cluster.create('late');
      await stage.uploadTo('app');
      await stage.uploadTo('late');
    },
  },
];

/** Answers that wait until the scenario releases them. */
interface Held {
  readonly isHeld: () => boolean;
  readonly release: () => void;
}

function holdKeepAlives(stage: Stage): Held {
  const released = Promise.withResolvers<void>();
  let isHeld = false;
  stage.beforeAnswer = async (method) => {
    if (method !== 'KeepAlive') return;
    isHeld = true;
    await released.promise;
  };
  return { isHeld: () => isHeld, release: released.resolve };
}

/** Holds the answer to the next read of this name, after it was computed. */
function holdRead(stage: Stage, name: string): Held {
  const released = Promise.withResolvers<void>();
  let isHeld = false;
  stage.afterRead = async (request) => {
    if (isHeld || request.name !== name) return;
    isHeld = true;
    await released.promise;
  };
  return { isHeld: () => isHeld, release: released.resolve };
}

async function keepsItsSession(stage: Stage): Promise<void> {
  await stage.renewal();
  if (stage.cluster.sessionsOpened > 1)
    throw new ScenarioFailure('the client opened another session, although the first one was still valid');
  await stage.uploadTo('web');
}

/** These methods are refused; the others are answered. */
function refuse(reason: Reason, ...methods: readonly Method[]): BeforeAnswer {
  return async (method) => {
    if (methods.includes(method)) throw new SextonError(reason, 'the scenario refuses this call for a while');
  };
}

const never = (): Promise<never> => new Promise(() => undefined);
