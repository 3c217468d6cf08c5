/**
 * Posts alarms to a webhook, for operators who have no Prometheus. It has a loop of its own, and nothing waits for it.
 * What it has posted is only in memory, so a new leader repeats the alarms that last.
 */
import type { ProcessAlarm } from '../../service/node/api/alarm.js';
import { type Clock, sleep } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';
import { AlarmNews, type NewsItem, type Observation } from './alarm-news.js';
import { alarmMessage, type Sender, testMessage, type WebhookMessage } from './message.js';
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

export interface WebhookDeps {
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
  readonly #news: AlarmNews;
  #failure: { readonly cause: string; readonly atMs: number } | undefined;
  #failedAttempts = 0;
  #quietUntilMs = -Infinity;
  #testing: Promise<string | undefined> | undefined;

  constructor(deps: WebhookDeps) {
    this.#deps = deps;
    this.#news = new AlarmNews(deps.sender.memberId);
  }

  alarms(): readonly ProcessAlarm[] {
    const { url, clock } = this.#deps;
    const alarms: ProcessAlarm[] = [];
    if (url.refusal !== undefined) alarms.push({ kind: 'FILE_REFUSED', message: url.refusal });
    if (this.#failure !== undefined && clock.monotonicMs() - this.#failure.atMs < FAILURE_SHOWN_MS)
      alarms.push({
        kind: 'WEBHOOK_FAILED',
        message: `the last message to the webhook has failed: ${this.#failure.cause}`,
      });
    return alarms;
  }

  /** Resolves to the cause of a failure. Concurrent callers share one message. */
  test(): Promise<string | undefined> {
    const { sender, clock } = this.#deps;
    this.#testing ??= this.#send(testMessage(sender, clock.wallMs())).then((failure) => {
      this.#testing = undefined;
      // The receiver has been repaired, so alarms need not wait for their next retry.
      if (failure === undefined && this.#failedAttempts > 0) this.#quietUntilMs = -Infinity;
      return failure?.cause;
    });
    return this.#testing;
  }

  /** Runs until the process stops. Never rejects. */
  async run(observe: () => Promise<Observation>): Promise<void> {
    const { clock, logger, signal } = this.#deps;
    while (!signal.aborted) {
      try {
        const items = this.#news.observe(await observe(), clock.monotonicMs());
        if (items.length === 0) this.#failedAttempts = 0;
        else if (clock.monotonicMs() >= this.#quietUntilMs) await this.#deliver(items);
      } catch (err) {
        if (!signal.aborted) logger.warn({ err }, 'could not read the alarms for the webhook; will retry');
      }
      await sleep(clock, LOOK_EVERY_MS, signal);
    }
  }

  async #deliver(items: readonly NewsItem[]): Promise<void> {
    const { sender, clock } = this.#deps;
    const failure = await this.#send(alarmMessage(sender, items, clock.wallMs()));
    const nowMs = clock.monotonicMs();
    if (failure !== undefined && ++this.#failedAttempts < ATTEMPTS_MAX) {
      const waitMs = Math.max(RETRY_FIRST_MS * 2 ** (this.#failedAttempts - 1), failure.retryAfterMs ?? 0);
      this.#quietUntilMs = nowMs + Math.min(waitMs, RETRY_MS_MAX);
      return;
    }
    this.#news.posted(items, nowMs);
    this.#failedAttempts = 0;
    this.#quietUntilMs = nowMs + PAUSE_MS;
  }

  async #send(message: WebhookMessage): Promise<PostFailure | undefined> {
    const { url, post, clock, logger, signal } = this.#deps;
    const failure = await post(url.current, message, signal);
    if (signal.aborted) return failure && { cause: 'the member stops' };
    this.#failure = failure && { cause: failure.cause, atMs: clock.monotonicMs() };
    if (failure === undefined)
      logger.info({ event: 'webhook.posted', alarms: message.alarms.length }, 'posted to the webhook');
    else logger.warn({ event: 'webhook.failed', cause: failure.cause }, 'could not post to the webhook');
    return failure;
  }
}
