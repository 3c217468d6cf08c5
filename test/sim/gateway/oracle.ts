/**
 * The gate (P13) for the gateway and for the helper's `--follow-deletes`. Neither orders a tombstone, unless a caller whom Parseable
 * would have allowed asked for it for that stream, or Parseable has lost the stream, and no hold forbids it. No held stream gets a
 * retention, and the removal of one is never refused. Whatever other incarnations a name has, the purge of the one with
 * Parseable's prefix begins only after the node has forgotten it.
 *
 * Orders are judged when they are sent, because the catalog refuses some of them too. A program cannot know what changes after
 * its reads. The oracle therefore counts only what has been true since the request or the comparison began.
 */
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { Committed, CommittedLog } from '../committed-log.js';
import { Violation } from '../violation.js';
import { NODE_URL, type GuardedParseable } from './parseable.js';

/** A request as it reaches a gateway. */
export interface Request {
  readonly method: 'PUT' | 'DELETE' | 'POST';
  readonly name: string;
  /** The rest of the path. */
  readonly below: '' | '/retention';
  /** For events that name their stream in a header. */
  readonly path?: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly beganMs: number;
}

export interface GatewayOracleDeps {
  readonly committed: CommittedLog;
  readonly parseable: GuardedParseable;
  readonly nowMs: () => number;
  readonly violated: (violation: Violation) => void;
}

const GATEWAY = 'the gateway passes the gate';
const FOLLOWER = 'a followed delete passes the gate';

export class GatewayOracle {
  readonly #deps: GatewayOracleDeps;
  /** By incarnation. */
  readonly #heldSinceMs = new Map<number, number>();
  readonly #ordered = new Set<number>();
  /** By incarnation. */
  readonly #deletedMs = new Map<number, number>();
  /** The entry that opened the helper's session. Infinity: it has none. */
  #helperSince = Infinity;
  #entriesSeen = 0;

  constructor(deps: GatewayOracleDeps) {
    this.#deps = deps;
  }

  /** Called after every event. */
  look(): void {
    const { committed, nowMs } = this.#deps;
    while (this.#entriesSeen < committed.all.length) {
      const made = committed.all[this.#entriesSeen++]!;
      this.#followPurge(made);
      const { after } = made;
      if (after === undefined) continue;
      const { incarnation, hold, state } = after;
      if (hold === undefined) this.#heldSinceMs.delete(incarnation);
      else if (!this.#heldSinceMs.has(incarnation)) this.#heldSinceMs.set(incarnation, nowMs());
      if (state !== 'ACTIVE' && !this.#ordered.has(incarnation))
        this.#judge(GATEWAY, `${after.prefix} is ${state}`, 'nobody has ordered that');
    }
  }

  /** A gateway creates or adopts a stream. */
  creates(request: Request, prefix: string | undefined): void {
    this.#judge(
      GATEWAY,
      `${describe(request)} gives ${prefix} to a stream`,
      this.#lacksRight(request, prefix),
    );
  }

  deletes(request: Request, incarnation: number | undefined): void {
    const stream = this.#order(incarnation);
    const obstacle =
      request.method === 'DELETE'
        ? (this.#lacksRight(request, stream?.prefix) ?? this.#hold(stream, request.beganMs))
        : 'it is not a delete';
    this.#judge(GATEWAY, `${describe(request)} deletes ${stream?.prefix}`, obstacle);
  }

  /** An admin deletes a stream. */
  permits(incarnation: number | undefined): void {
    this.#order(incarnation);
  }

  /** A gateway forwards a retention. Parseable checks the caller itself. */
  forwardsRetention(request: Request): void {
    const { committed, parseable } = this.#deps;
    const user = parseable.userOf(request.headers);
    if (user === undefined) return;
    const prefix = `${parseable.folderOf(user, request.name)}/`;
    const owner = [...committed.streams.values()].find(
      (each) => each.prefix === prefix && each.state !== 'PURGED',
    );
    this.#judge(
      GATEWAY,
      `${describe(request)} is forwarded for ${prefix}`,
      this.#hold(owner, request.beganMs),
    );
  }

  refuses(request: Request, reason: string): void {
    const obstacle = request.headers['content-length'] === '2' ? 'it removes a retention' : undefined;
    this.#judge(GATEWAY, `${describe(request)} is refused with ${reason}`, obstacle);
  }

  /** The helper deletes a stream in a comparison that began at `beganMs`. */
  follows(incarnation: number | undefined, beganMs: number): void {
    const stream = this.#order(incarnation);
    const isPresent =
      stream === undefined || this.#deps.parseable.presentSinceMs(stream.prefix.slice(0, -1)) < beganMs;
    const obstacle = isPresent ? 'Parseable has the stream' : this.#hold(stream, beganMs);
    this.#judge(FOLLOWER, `the helper deletes ${stream?.prefix}`, obstacle);
  }

  #followPurge({ entry, command, before, after }: Committed): void {
    const { parseable, nowMs } = this.#deps;
    const session =
      command?.result.ok === true && command.result.changed ? command.result.session : undefined;
    if (session?.nodeId === NODE_URL) this.#helperSince = session.id === entry.index ? entry.index : Infinity;
    if (before === undefined || after === undefined) return;
    const { tenant, name, prefix, incarnation, drainRevision = 0 } = after;
    if (before.state === 'ACTIVE' && after.state === 'DELETED') this.#deletedMs.set(incarnation, nowMs());
    const folder = tenant === '' ? name : `${tenant}/${name}`;
    const begins = before.purge.phase === 'DRAINING' && after.purge.phase !== 'DRAINING';
    if (!begins || prefix !== `${folder}/` || this.#helperSince > drainRevision) return;
    const isKept = parseable.heldSinceMs(folder) < (this.#deletedMs.get(incarnation) ?? 0);
    this.#judge(
      'a purge waits for the node',
      `the purge of ${prefix} begins`,
      isKept ? 'the node still holds it' : undefined,
    );
  }

  #order(incarnation = 0): StreamRecord | undefined {
    this.#ordered.add(incarnation);
    return this.#deps.committed.incarnations.get(incarnation);
  }

  #lacksRight({ headers, name }: Request, prefix: string | undefined): string | undefined {
    const { parseable } = this.#deps;
    const user = parseable.userOf(headers);
    if (user?.isEditor !== true) return 'Parseable would have refused the caller';
    const meant = `${parseable.folderOf(user, name)}/`;
    return meant === prefix ? undefined : `Parseable would have applied it to ${meant}`;
  }

  #hold(stream: StreamRecord | undefined, beganMs: number): string | undefined {
    const sinceMs = stream && this.#heldSinceMs.get(stream.incarnation);
    return (sinceMs ?? Infinity) < beganMs ? 'the stream is held' : undefined;
  }

  #judge(invariant: string, act: string, obstacle: string | undefined): void {
    if (obstacle !== undefined) this.#deps.violated(new Violation(invariant, `${act}, although ${obstacle}`));
  }
}

export function describe({ method, name, below, path, headers }: Request): string {
  return `${method} ${path ?? name}${below} ${JSON.stringify(headers)}`;
}
