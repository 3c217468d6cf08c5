/**
 * Checks that a Parseable node uses the store that Sexton purges. A copy of a store has the same deployment id and the same
 * marker, so only the location distinguishes it from the original.
 *
 *   store       the node reports                 the leader reports
 *   directory   an absolute path                 local directory PATH
 *   S3, GCS     ENDPOINT/BUCKET                  s3://BUCKET at ENDPOINT, or s3://BUCKET at AWS REGION
 *   Azure       ENDPOINT, without a container    azure://CONTAINER at ENDPOINT
 */
import { stat } from 'node:fs/promises';
import type { SextonClient } from '../../client/index.js';
import type { Clock } from '../../shared/clock.js';
import { quoted } from '../../shared/text.js';
import { HUNG_AFTER_MS, threadShares } from '../../shared/thread-share.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import { NodeProblem } from './parseable-node.js';

/** The nodes share one answer of the leader for this long. */
const ANSWER_VALID_MS = 1_000;

/** A bucket of AWS is the same at all of these hosts. */
const AWS_HOST =
  /(^|\.)s3(-fips|-accelerate|-[a-z]+-[a-z]+-\d)?(\.dualstack)?(\.[a-z0-9-]+)?(\.vpce)?\.amazonaws\.(com|com\.cn|eu)$/;

export interface StoreCheckDeps {
  readonly client: Pick<SextonClient, 'leaderStatus'>;
  readonly clock: Clock;
}

export class StoreCheck {
  readonly #deps: StoreCheckDeps;
  readonly #sameStores: readonly string[];
  /** By the two paths. A later check joins one that hangs. */
  readonly #comparing = new Map<string, Promise<boolean>>();
  #last: { readonly askedMs: number; readonly description: Promise<string> } | undefined;

  /** `sameStores`: pairs `NODE_LOCATION=SEXTON_LOCATION` that an operator has declared to be one store. */
  constructor(sameStores: readonly string[], deps: StoreCheckDeps) {
    this.#sameStores = sameStores;
    this.#deps = deps;
  }

  /**
   * Says how the store of a node differs from Sexton's, in words that follow the name of the node. Undefined: the stores are
   * the same, or the node reports none. Rejects with SextonError if the leader does not answer, and with NodeProblem if a
   * directory does not.
   */
  async difference(reported: string, signal: AbortSignal): Promise<string | undefined> {
    if (reported === '') return undefined;
    const description = await this.#description(signal);
    const { location, isBucket } = locationOf(description);
    const pair = `${reported}=${location}`;
    if (this.#sameStores.includes(pair) || (await this.#isSame(reported, location, isBucket, signal)))
      return undefined;
    return (
      `stores its data in ${reported}, but Sexton purges ${description}. Correct Sexton's --object-store, but first undelete any ` +
      `streams that you deleted as a trial, because their purges then begin at once. Only if these are two ` +
      `names of one store, as with a container, and neither is a copy, start the helper with --same-store ${quoted(pair)}`
    );
  }

  async #isSame(one: string, other: string, isBucket: boolean, signal: AbortSignal): Promise<boolean> {
    if (one === other) return true;
    if (!one.startsWith('/') || !other.startsWith('/')) return isSameUrl(one, other, isBucket);
    const error = (): Error =>
      new NodeProblem(
        `its store cannot be checked, because ${one} or ${other} does not answer; check the mounts`,
      );
    const key = JSON.stringify([one, other]);
    const compared =
      this.#comparing.get(key) ?? isSameDirectory(one, other).finally(() => this.#comparing.delete(key));
    this.#comparing.set(key, compared);
    return withTimeLimit({ clock: this.#deps.clock, limitMs: HUNG_AFTER_MS, error, signal }, () => compared);
  }

  #description(signal: AbortSignal): Promise<string> {
    const { client, clock } = this.#deps;
    const askedMs = clock.monotonicMs();
    if (this.#last === undefined || askedMs - this.#last.askedMs >= ANSWER_VALID_MS) {
      const description = client.leaderStatus({ signal }).then(({ objectStore }) => objectStore.description);
      this.#last = { askedMs, description };
    }
    return this.#last.description;
  }
}

/** Writes Sexton's store as a node would report it. */
function locationOf(description: string): { readonly location: string; readonly isBucket: boolean } {
  const [, scheme, bucket, endpoint] = /^(s3|azure):\/\/(\S+) at (.+)$/.exec(description) ?? [];
  if (endpoint === undefined)
    return { location: description.replace(/^local directory /, ''), isBucket: false };
  if (scheme === 'azure') return { location: endpoint, isBucket: false };
  const url = endpoint.replace(/^AWS (.+)$/, 'https://s3.$1.amazonaws.com').replace(/\/+$/, '');
  return { location: `${url}/${bucket}`, isBucket: true };
}

function isSameUrl(one: string, other: string, isBucket: boolean): boolean {
  if (!URL.canParse(one) || !URL.canParse(other)) return false;
  return normalUrl(new URL(one), isBucket) === normalUrl(new URL(other), isBucket);
}

/** Removes what does not change the store: the scheme, extra slashes, and the bucket's name in the host. */
function normalUrl({ hostname, port, pathname }: URL, isBucket: boolean): string {
  const path = pathname.split('/').filter((part) => part !== '');
  const bucketLabel = `${path.at(-1)}.`;
  let host = isBucket && hostname.startsWith(bucketLabel) ? hostname.slice(bucketLabel.length) : hostname;
  if (AWS_HOST.test(hostname)) host = 's3.amazonaws.com';
  else if (host === '127.0.0.1' || host === '[::1]') host = 'localhost';
  return [`${host}:${port}`, ...path].join('/');
}

/** Two paths on this machine may lead to one directory, through a symbolic link or a mount. */
async function isSameDirectory(...paths: readonly [string, string]): Promise<boolean> {
  const [one, other] = await Promise.allSettled(
    paths.map((path) => threadShares.bucket.run(() => stat(path, { bigint: true }))),
  );
  // A path that this machine cannot reach proves nothing, and the caller reports both paths.
  if (one?.status !== 'fulfilled' || other?.status !== 'fulfilled') return false;
  return one.value.dev === other.value.dev && one.value.ino === other.value.ino;
}
