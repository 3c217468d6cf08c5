/** The steps of the operator after an incident. The world chooses their order. */
import type { Stream } from '../../../src/client/types.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { Stage } from '../scenes/stage.js';
import { bucketOwner } from './incidents.js';
import { isRecoveryAlarm } from './oracle.js';
import { SHORT_GRACE_MS, type OwnedStream, type Owners } from './owners.js';

/** A leader has read and marked the backups after this time. */
const EVIDENCE_WITHIN_MS = 10_000;

export class RecoveryOperator {
  readonly #stage: Stage;
  readonly #owners: Owners;
  #hasResumed = false;
  #hasEndedOutage = false;

  constructor(stage: Stage, owners: Owners) {
    this.#stage = stage;
    this.#owners = owners;
  }

  async noticeAlarm(): Promise<void> {
    const stage = this.#stage;
    await stage.until(
      async () => (await stage.client.leaderStatus()).alarms.some(isRecoveryAlarm),
      'an alarm about the outdated catalog',
    );
  }

  async resume(): Promise<void> {
    this.#stage.note('resume');
    this.#hasResumed = true;
    await this.#stage.client.resumePurges('cluster');
  }

  /** A leader that finds evidence after the resume stops the writers again. The operator then resumes once more. */
  async endOutage(): Promise<void> {
    const stage = this.#stage;
    await this.resume();
    await stage.wait(EVIDENCE_WITHIN_MS);
    const { alarms } = await stage.client.leaderStatus();
    if (alarms.some(({ kind }) => kind === 'PURGES_PAUSED_AFTER_RESTORE')) await this.resume();
    this.#hasEndedOutage = true;
  }

  /** Tries everything but the finish to get the inherited purges going. The oracle judges the effects. */
  async push(): Promise<void> {
    const { client, random } = this.#stage;
    await this.resume();
    for (const { name, incarnation, state, etag } of (await this.#owners.records()).values()) {
      if (state === 'ACTIVE') continue;
      const target = { name, incarnation };
      const call = random.pick<() => Promise<unknown>>([
        () => client.resumePurges(target),
        () => client.retryPurge(target),
        () => client.guards.endGracePeriod({ ...target, etag }),
        () => client.deleteStream({ ...target, gracePeriodMs: 0 }),
      ]);
      await call().catch((error: unknown) => {
        if (!(error instanceof SextonError) || error.reason === 'INTERNAL') throw error;
        this.#stage.note(`refused: ${error.message}`);
      });
    }
  }

  /** The streams that have objects, but no record. */
  async unknownStreams(): Promise<readonly OwnedStream[]> {
    const records = await this.#owners.records();
    return this.#owners.streams.filter(
      ({ prefix }) => !records.has(prefix) && this.#stage.bucket.countUnder(prefix) > 0,
    );
  }

  /** Repeats the lost undeletes, holds and deletes of the streams that the catalog knows. */
  async repeatChanges(): Promise<void> {
    this.#stage.note('repeat the lost changes');
    const { streams } = this.#owners;
    const records = await this.#owners.records();
    for (const stream of streams) {
      const record = records.get(stream.prefix);
      if (record === undefined) continue;
      // Since the resume, the writers have stored the files of the next incarnation here.
      if (this.#hasResumed && record.state === 'ACTIVE' && this.#hasSuccessor(stream))
        await this.#owners.deleteByMistake(stream);
      await this.#repeat(stream, record);
    }
  }

  async adoptLostStreams(): Promise<void> {
    const stage = this.#stage;
    stage.note('adopt the lost streams');
    await stage.until(
      () => bucketOwner(stage) === stage.member.deps.settings.clusterId,
      'the take-over of the bucket',
    );
    for (const stream of await this.unknownStreams()) {
      const isTaken = (await stage.client.listIncarnations(stream)).some(({ state }) => state === 'ACTIVE');
      const name = isTaken || this.#hasSuccessor(stream) ? `${stream.name}-other` : stream.name;
      const adopted = await stage.client.adoptStream({
        name,
        prefix: stream.prefix,
        as: 'ACTIVE',
        execute: true,
      });
      // The adopted stream is newer than the resume, but a lost delete of its name would hit live data all the same.
      if (this.#hasEndedOutage && /^created-\d+$/.test(name) && stage.random.chance(0.3)) {
        await this.#owners.write(name);
        await this.#owners.deleteByMistake(stream);
      }
      await this.#repeat(stream, adopted.stream);
    }
  }

  async #repeat(stream: OwnedStream, { name, state, hold }: Stream): Promise<void> {
    const { wish } = stream;
    if (wish === 'live' && state !== 'ACTIVE') await this.#owners.undelete(stream);
    if (wish === 'held' && hold === undefined) await this.#owners.hold(stream);
    if (wish === 'deleted' && state === 'ACTIVE') await this.#owners.delete(stream, SHORT_GRACE_MS, name);
  }

  #hasSuccessor(stream: OwnedStream): boolean {
    return this.#owners.streams.findLast(({ name }) => name === stream.name) !== stream;
  }
}
