/** Posts alarms or notices to one URL, with pauses and retries. It has a loop of its own, and nothing waits for it. */
import type { ProcessAlarm } from '../../service/node/api/alarm.js';
import { type Clock, sleep } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';
import { AlarmNews } from './alarm-news.js';
import type { Observation } from './faults.js';
import { alarmMessage, type Sender, testMessage, type Topic, type WebhookMessage } from './message.js';
import type { Post, PostFailure } from './post.js';
import type { WebhookUrl } from './webhook-url.js';

const LOOK_EVERY_MS = 10 * SECOND_MS;
/** The least time between two messages. */
const PAUSE_MS = MINUTE_MS;
/** The wait doubles after each failure. A refusal is retried too, because somebody may correct the file or the receiver. */
const RETRY_FIRST_MS = 10 * SECOND_MS;
const RETRY_MS_MAX = HOUR_MS;
/** About a day. An alarm that lasts then comes with the next reminder. */
const ATTEMPTS_MAX = 32;
/** A member that no longer leads has nothing to send, so no success would end its alarm. */
const FAILURE_SHOWN_MS = DAY_MS;

/** A message that is due. */
export interface News {
  readonly message: WebhookMessage;
  /** Called when the receiver has accepted it, or the last attempt has failed. */
  posted(): void;
}

/** Undefined: no message is due. */
export type LookForNews = () => Promise<News | undefined>;

/** What was posted is only in memory, so a restarted member repeats the alarms that last. */
export function alarmsAsNews(sender: Sender, clock: Clock, observe: () => Promise<Observation>): LookForNews {
  const news = new AlarmNews(sender.memberId);
  return async () => {
    const items = news.observe(await observe(), clock.monotonicMs());
    if (items.length === 0) return undefined;
    return {
      message: alarmMessage(sender, items, clock.wallMs()),
      posted: () => news.posted(items, clock.monotonicMs()),
    };
  };
}

export interface WebhookDeps {
  readonly topic: Topic;
  readonly sender: Sender;
  readonly url: Pick<WebhookUrl, 'current' | 'refusal'>;
  readonly post: Post;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Fires when the process stops. */
  readonly signal: AbortSignal;
}

export class Webhook {
  readonly #deps: WebhookDeps;
  #failure: { readonly cause: string; readonly atMs: number } | undefined;
  #failedAttempts = 0;
  #quietUntilMs = -Infinity;
  #testing: Promise<string | undefined> | undefined;

  constructor(deps: WebhookDeps) {
    this.#deps = deps;
  }

  alarms(): readonly ProcessAlarm[] {
    const { topic, url, clock } = this.#deps;
    const alarms: ProcessAlarm[] = [];
    if (url.refusal !== undefined) alarms.push({ kind: 'FILE_REFUSED', message: url.refusal });
    if (this.#failure !== undefined && clock.monotonicMs() - this.#failure.atMs < FAILURE_SHOWN_MS)
      alarms.push({
        kind: 'WEBHOOK_FAILED',
        message: `the last message to the webhook for ${topic}s has failed: ${this.#failure.cause}`,
      });
    return alarms;
  }

  /** Resolves to the cause of a failure. Concurrent callers share one message. */
  test(): Promise<string | undefined> {
    const { sender, topic, clock } = this.#deps;
    this.#testing ??= this.#send(testMessage(sender, topic, clock.wallMs())).then((failure) => {
      this.#testing = undefined;
      // The receiver has been repaired, so the news need not wait for its next retry.
      if (failure === undefined && this.#failedAttempts > 0) this.#quietUntilMs = -Infinity;
      return failure?.cause;
    });
    return this.#testing;
  }

  /** Runs until the process stops. Never rejects. */
  async run(look: LookForNews): Promise<void> {
    const { topic, clock, logger, signal } = this.#deps;
    while (!signal.aborted) {
      try {
        const news = await look();
        if (news === undefined) this.#failedAttempts = 0;
        else if (clock.monotonicMs() >= this.#quietUntilMs) await this.#deliver(news);
      } catch (err) {
        if (!signal.aborted) logger.warn({ err }, `could not read the ${topic}s for the webhook; will retry`);
      }
      await sleep(clock, LOOK_EVERY_MS, signal);
    }
  }

  async #deliver(news: News): Promise<void> {
    const { clock } = this.#deps;
    const failure = await this.#send(news.message);
    const nowMs = clock.monotonicMs();
    if (failure !== undefined && ++this.#failedAttempts < ATTEMPTS_MAX) {
      const waitMs = Math.max(RETRY_FIRST_MS * 2 ** (this.#failedAttempts - 1), failure.retryAfterMs ?? 0);
      this.#quietUntilMs = nowMs + Math.min(waitMs, RETRY_MS_MAX);
      return;
    }
    news.posted();
    this.#failedAttempts = 0;
    this.#quietUntilMs = nowMs + PAUSE_MS;
  }

  async #send(message: WebhookMessage): Promise<PostFailure | undefined> {
    const { topic, url, post, clock, logger, signal } = this.#deps;
    const failure = await post(url.current, message, signal);
    if (signal.aborted) return failure && { cause: 'the member stops' };
    this.#failure = failure && { cause: failure.cause, atMs: clock.monotonicMs() };
    if (failure === undefined)
      logger.info({ event: 'webhook.posted', topic, alarms: message.alarms.length }, 'posted to the webhook');
    else
      logger.warn({ event: 'webhook.failed', topic, cause: failure.cause }, 'could not post to the webhook');
    return failure;
  }
}
