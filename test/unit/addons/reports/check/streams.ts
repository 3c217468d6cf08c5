/** A catalog and a bucket with Parseable streams that stand still, and checks and repairs over both. */
import type { StreamRecord } from '../../../../../src/service/catalog/types.js';
import { CheckBudget } from '../../../../../src/addons/reports/check/budget.js';
import { checkStream } from '../../../../../src/addons/reports/check/check-stream.js';
import {
  check,
  type CheckRequest,
  type CheckRunDeps,
} from '../../../../../src/addons/reports/check/check.js';
import type { CheckItem, CheckMemo, StreamCheck } from '../../../../../src/addons/reports/check/findings.js';
import { openCheck } from '../../../../../src/addons/reports/check/open.js';
import type { CheckDeps } from '../../../../../src/addons/reports/check/options.js';
import { IN_PROCESS_PARSER } from '../../../../../src/addons/reports/check/parse-file.js';
import { LiveBucket, type Request } from '../../../../sim/live/bucket.js';
import * as files from '../../../../sim/live/files.js';
import { NOW_MS, OLD_MS } from '../../../service/audit/bucket.js';
import { World } from '../../../service/audit/world.js';

export const { signal } = new AbortController();

export class Streams {
  readonly world = new World();
  readonly bucket: LiveBucket;
  budget = new CheckBudget(IN_PROCESS_PARSER);
  readonly requests: Request[] = [];

  constructor(versioning: 'never' | 'enabled' = 'never') {
    this.bucket = new LiveBucket(() => NOW_MS, versioning);
    this.bucket.around = (request, serve) => {
      this.requests.push(request);
      return serve();
    };
  }

  get deps(): CheckRunDeps {
    return { ...this.world.deps, store: this.bucket.store, budget: this.budget };
  }

  put(key: string, content: Uint8Array | number): void {
    this.bucket.put(key, content, OLD_MS);
  }

  /** A sound stream with one node, and one file of 10 rows and 100 bytes for each day. */
  create(name: string, days: readonly string[], policy?: files.Policy, tenant = ''): StreamRecord {
    const prefix = tenant === '' ? `${name}/` : `${tenant}/${name}/`;
    const entries = days.map((day) => {
      const key = files.dataKey(prefix, day, 'first');
      const manifest = files.manifestKey(prefix, day, 'pod', 'a');
      this.put(key, 100);
      this.put(manifest, files.zstdFrame(files.manifestJson([{ key, rows: 10, sizeBytes: 100 }])));
      return { manifest, events: 10 };
    });
    this.put(files.snapshotKey(prefix), files.snapshotJson([], policy));
    this.put(files.snapshotKey(prefix, 'a'), files.snapshotJson(entries));
    return this.world.create(name, prefix, tenant);
  }

  /** Like retention while the node is down: the entry stays. */
  removeDay({ prefix }: StreamRecord, day: string): void {
    for (const key of this.bucket.keys(`${prefix}date=${day}/`)) this.bucket.remove(key);
  }

  async checkOne(
    stream: StreamRecord,
    more: Partial<CheckDeps> = {},
    previous?: CheckMemo,
  ): Promise<StreamCheck> {
    const deps = await openCheck(this.deps, signal);
    this.requests.length = 0;
    return checkStream({ ...deps, ...more }, stream, previous);
  }

  async check(fields: Partial<CheckRequest> = {}, more: Partial<CheckRunDeps> = {}): Promise<CheckItem[]> {
    const request = { streams: [], mayRead: () => true, listFiles: false, settleMs: undefined, ...fields };
    const items: CheckItem[] = [];
    for await (const item of check({ ...this.deps, ...more }, request, signal)) items.push(item);
    return items;
  }
}
