/**
 * Generates deleted streams and the contents of their prefixes. Each listing has a theme, which puts an object on the edge of one rule:
 * exactly on it, or one millisecond or one object to either side. Every other listing mixes in more themes and circumstances.
 * The margins are written out here, so that a change of the product's constants changes the decisions and not the listings.
 */
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../../src/shared/time-units.js';
import { seededRandom, VIRTUAL_EPOCH_MS } from '../../../../support/clocks.js';

/** `confirming`: the nodes have answered for an empty prefix. `refilled`: the purge starts over after the prefix was empty. */
export const STAGES = ['grace', 'look', 'purge', 'confirming', 'refilled', 'sweep'] as const;
export type Stage = (typeof STAGES)[number];

interface Entry {
  readonly key: string;
  /** By the store's clock. */
  readonly storedMs: number;
  readonly form: 'object' | 'link' | 'old version' | 'upload' | 'upload of unknown age';
  readonly body: string;
}

const OTHERS_PREFIXES = ['app/.old/', 'web/date=2026-01-01/', 'pstats/'];
const ODD_PREFIXES = ['t/app/', 'app/7/', 'a/b/c/', ...OTHERS_PREFIXES];
const STREAM_JSONS = ['.stream/.stream.json', '.stream/.ingestor.a.stream.json', '.stream.json'];
const RECURRING_KEYS = ['.stream/.schema', '.schema', 'date=2026-01-01/manifest.json', 'x/manifest.json'];
const FOREIGN_KEYS = [
  '.parseable.json',
  'x/.parseable.json',
  'x/.stream/.stream.json',
  'date=2026-01-01/.stream/.stream.json',
  'c-20260101T000000Z.backup',
];
const ODD_KEYS = [
  ...[
    'notes.txt',
    'a/1',
    'a/2',
    'b/1',
    'c/1',
    'x/',
    'overview',
    '.stream/x/y',
    'date=2026-01-01.bak/a.parquet',
  ],
  ...['.DS_Store', '.parseable.json', 'a.parquet', 'export/a.parquet', 'sexton-repair.txt'].map(
    (name) => `date=2026-01-01/${name}`,
  ),
];

export class Listing {
  readonly entries: Entry[] = [];
  readonly stage: Stage;
  /** -1, 0 or 1: the distance from the edge. */
  readonly step: number;
  /** Undefined: a default prefix. */
  readonly chosenPrefix: string | undefined;
  readonly prefix: string;
  readonly clockOffsetMs: number | undefined;
  readonly aheadMs: number;
  readonly createdMs: number;
  readonly deletedMs: number;
  readonly realDeletedMs: number;
  readonly postponedMs: number;
  readonly discard: 'no' | 'new writes' | 'dot folders too';
  readonly hasSession: boolean;
  readonly pageKeys: number;
  deadlineMs: number;
  beganMs: number;
  nowMs: number;
  isRestored: boolean;
  readonly #random: { next(): number };
  readonly #isMixed: boolean;

  constructor(stage: Stage, theme: Theme, seed: number) {
    this.#random = seededRandom((seed * THEME_NAMES.length + THEME_NAMES.indexOf(theme)) * 7_919);
    this.#isMixed = seed % 2 === 1;
    this.stage = stage;
    this.step = (seed % 3) - 1;
    const usualPrefix = theme === 'prefix of others' ? OTHERS_PREFIXES[this.step + 1] : 'app/';
    this.chosenPrefix = this.usually<string | undefined>(
      this.usually(usualPrefix, ...ODD_PREFIXES),
      undefined,
    );
    this.prefix = this.chosenPrefix ?? 'app/11/';
    this.clockOffsetMs =
      theme === 'store clock' ? -MINUTE_MS + this.step : this.usually(250, undefined, -7_000, 2 * HOUR_MS);
    this.aheadMs = this.usually(0, 3_000, 2 * HOUR_MS);
    this.deletedMs = VIRTUAL_EPOCH_MS + 30 * DAY_MS + this.step;
    this.realDeletedMs = this.deletedMs - this.usually(0, 10 * MINUTE_MS);
    this.createdMs = this.deletedMs - this.usually(10 * DAY_MS, 0, 1);
    this.deadlineMs = this.deletedMs + this.usually(DAY_MS, 0);
    this.postponedMs = this.usually(0, HOUR_MS);
    this.beganMs = this.deadlineMs + this.postponedMs;
    this.nowMs = stage === 'grace' ? this.deletedMs + 3 * HOUR_MS : this.beganMs + DAY_MS;
    this.discard =
      !this.#isMixed && seed % 12 >= 6
        ? 'dot folders too'
        : this.usually('no', 'new writes', 'dot folders too');
    this.isRestored = this.usually(false, true);
    this.hasSession = this.usually(false, true);
    // What a purge deletes before it stops depends on the order of its parallel requests, unless it has only one page.
    this.pageKeys = stage === 'look' ? this.usually(1_000, 2, 5) : 1_000;
    THEMES[theme](this);
    while (this.#isMixed && this.#random.next() < 0.55) THEMES[this.pick(THEME_NAMES)](this);
  }

  get purgedMs(): number {
    return this.beganMs + MINUTE_MS;
  }

  pick<T>(values: readonly T[]): T {
    return values[Math.floor(this.#random.next() * values.length)] as T;
  }

  usually<const T>(usual: T, ...others: T[]): T {
    return this.#isMixed && this.#random.next() < 0.25 ? this.pick(others) : usual;
  }

  put(relative: string, realMs = this.realDeletedMs, more: Partial<Entry> = {}): void {
    this.entries.push({
      key: this.prefix + relative,
      storedMs: realMs + (this.clockOffsetMs ?? 0) + this.aheadMs,
      form: this.usually('object', 'object', 'old version', 'upload'),
      body: 'x',
      ...more,
    });
  }

  putEvents(eventsMs: number, realMs: number, more: Partial<Entry> = {}): void {
    const folder = new Date(eventsMs).toISOString().replace(/(.+)T(..):(..).*/, 'date=$1/hour=$2/minute=$3');
    this.put(`${folder}/n${this.entries.length}.data.01HZZZZZZZ0000000000000000.parquet`, realMs, more);
  }

  putMetadata(createdMs: number, realMs = this.nowMs, firstEventMs = createdMs): void {
    const body = JSON.stringify({
      'created-at': new Date(createdMs),
      'first-event-at': new Date(firstEventMs),
    });
    this.put(this.pick(STREAM_JSONS), realMs, { body });
  }

  putMany(count: number, realMs: number): void {
    for (let at = 0; at < count; at++) this.put(`part-${at}`, realMs, { form: 'object' });
  }
}

const THEMES = {
  'own stream'(it: Listing): void {
    it.putMetadata(it.createdMs, it.createdMs);
    it.putEvents(it.createdMs, it.realDeletedMs);
  },
  'minute of the events': (it: Listing): void =>
    it.putEvents(it.realDeletedMs - it.step + MINUTE_MS, it.nowMs),
  'events dated ahead': (it: Listing): void => it.putEvents(it.nowMs, it.realDeletedMs + MINUTE_MS + it.step),
  'number of late objects': (it: Listing): void => it.putMany(10 + it.step, it.nowMs),
  'time of late objects': (it: Listing): void => it.putMany(10, it.realDeletedMs + HOUR_MS + it.step),
  'tenth object'(it: Listing): void {
    it.putMany(9, it.nowMs);
    it.put(it.step === 0 ? 'x/' : it.pick(RECURRING_KEYS), it.nowMs);
  },
  'late node'(it: Listing): void {
    for (let at = 0; at < 10; at++) it.putEvents(it.createdMs, it.nowMs);
    it.put(it.usually(RECURRING_KEYS[it.step + 1] ?? '', ...ODD_KEYS), it.nowMs);
  },
  'written before the delete'(it: Listing): void {
    it.put(it.usually('old', ...RECURRING_KEYS), it.realDeletedMs - HOUR_MS + it.step);
  },
  'created after the delete': (it: Listing): void => it.putMetadata(it.deletedMs + 5_000 + it.step),
  'created at the delete': (it: Listing): void => it.putMetadata(it.deletedMs + it.step),
  'created before the delete'(it: Listing): void {
    it.beganMs = it.deletedMs;
    it.putMetadata(it.deletedMs - 5_000 + it.step);
  },
  'early purge'(it: Listing): void {
    it.nowMs = it.beganMs = it.deletedMs + 10_000 + it.step;
    it.putMetadata(it.stage === 'look' ? it.nowMs : it.deletedMs);
  },
  'first event': (it: Listing): void => it.putMetadata(it.createdMs, it.nowMs, it.purgedMs + 5_000 + it.step),
  'unreadable metadata': (it: Listing): void =>
    it.put(it.pick(STREAM_JSONS), it.realDeletedMs - 5_000 + it.step),
  'two incarnations'(it: Listing): void {
    it.putMetadata(it.purgedMs);
    it.putEvents(it.createdMs, 0, { storedMs: it.purgedMs - 5_000 + it.step });
  },
  // A sweep keeps old data anyway. Only a recurring key, such as a manifest, shows the next two rules there.
  'dot folder': (it: Listing): void =>
    it.put(it.usually('.git/manifest.json', 'x/.y/a', '2025/.y/a'), it.createdMs - 5_000 + it.step),
  'numbered folder'(it: Listing): void {
    const realMs = it.createdMs - it.aheadMs - HOUR_MS + it.step;
    it.put(
      it.usually('2025/manifest.json', '1/a', 'x1/a'),
      realMs,
      it.usually<Partial<Entry>>({}, { storedMs: 0 }),
    );
  },
  'lost undelete'(it: Listing): void {
    it.isRestored = true;
    it.putEvents(it.createdMs, it.realDeletedMs + 5_000 + it.step);
  },
  'upload after a lost undelete'(it: Listing): void {
    it.isRestored = true;
    it.put('big', it.realDeletedMs + 5_000 + it.step, {
      form: it.usually('upload', 'upload of unknown age'),
    });
  },
  'lost successor'(it: Listing): void {
    it.isRestored = true;
    it.putEvents(it.createdMs, it.deadlineMs + 5_000 + it.step);
  },
  'older than a lost successor'(it: Listing): void {
    it.isRestored = true;
    it.put('new', it.nowMs);
    it.put('old', it.deadlineMs + 5_000 + it.step);
  },
  'prefix of others': (it: Listing): void => it.put('a'),
  'data of others': (it: Listing): void => it.put(it.pick(FOREIGN_KEYS)),
  link: (it: Listing): void => it.put('link', it.realDeletedMs, { form: 'link' }),
  'stray objects'(it: Listing): void {
    it.putMetadata(it.createdMs, it.createdMs);
    for (let at = 0; at < 5 + 4 * it.step; at++) it.put(it.pick(ODD_KEYS));
  },
  'no grace period'(it: Listing): void {
    it.deadlineMs = it.deletedMs;
    it.nowMs = it.deletedMs + MINUTE_MS + it.step;
  },
  'store clock'(it: Listing): void {
    it.nowMs = it.deadlineMs + it.postponedMs;
  },
};
export type Theme = keyof typeof THEMES;
export const THEME_NAMES = Object.keys(THEMES) as Theme[];
