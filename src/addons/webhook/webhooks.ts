/** The two webhooks of a member. Each has its own URL and its own retries, so a failure of one does not delay the other. */
import type { ProcessAlarm } from '../../service/node/api/alarm.js';
import type { SextonNode } from '../../service/node/node.js';
import type { Clock } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import { joinNotes } from '../../shared/text.js';
import type { Topic } from './message.js';
import { NoticeNews, type NoticeNewsDeps } from './notice-news.js';
import { observe } from './observe.js';
import { WebhookUrl } from './webhook-url.js';
import { alarmsAsNews, Webhook, type WebhookDeps } from './webhook.js';

/** The values of the flags, which are secrets. Undefined: none. */
export interface WebhookSettings {
  readonly alarmWebhook: string | undefined;
  readonly noticeWebhook: string | undefined;
}

type Urls = ReadonlyMap<Topic, WebhookUrl>;
type Deps = Omit<WebhookDeps, 'topic' | 'url'>;

/** Throws INVALID_ARGUMENT. */
export function openUrls(
  settings: WebhookSettings,
  deps: { readonly clock: Clock; readonly logger: Logger },
): Urls {
  const urls = new Map<Topic, WebhookUrl>();
  try {
    for (const topic of ['alarm', 'notice'] as const) {
      const setting = settings[`${topic}Webhook`];
      if (setting !== undefined) urls.set(topic, new WebhookUrl(topic, setting, deps));
    }
    return urls;
  } catch (error) {
    closeUrls(urls);
    throw error;
  }
}

export function closeUrls(urls: Urls): void {
  for (const url of urls.values()) url.close();
}

export class Webhooks {
  readonly #deps: Deps;
  readonly #webhooks = new Map<Topic, Webhook>();

  constructor(urls: Urls, deps: Deps) {
    this.#deps = deps;
    for (const [topic, url] of urls) this.#webhooks.set(topic, new Webhook({ ...deps, topic, url }));
  }

  start(node: SextonNode, forNotices: Pick<NoticeNewsDeps, 'clock' | 'willFree'>): void {
    const { sender, clock } = this.#deps;
    const [alarms, notices] = [this.#webhooks.get('alarm'), this.#webhooks.get('notice')];
    void alarms?.run(alarmsAsNews(sender, clock, () => observe(node, notices?.alarms() ?? [])));
    const news = new NoticeNews({ ...forNotices, sender, node });
    void notices?.run(() => news.look());
  }

  alarms(): readonly ProcessAlarm[] {
    return [...this.#webhooks.values()].flatMap((webhook) => webhook.alarms());
  }

  /** `failure` is empty if every receiver has accepted its message. */
  async test(): Promise<{ readonly configured: boolean; readonly failure: string }> {
    const failures = await Promise.all(
      Array.from(this.#webhooks, async ([topic, webhook]) => {
        const cause = await webhook.test();
        return cause && `for ${topic}s, ${cause}`;
      }),
    );
    return { configured: failures.length > 0, failure: joinNotes(failures) ?? '' };
  }
}
