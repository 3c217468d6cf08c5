/** Finding the blockers costs an audit of the bucket. A node therefore keeps a list that is too long for one answer, and hands it out in pages. */
import type { ResponseOf } from '../../../rpc/methods.js';
import { invalidArgument } from '../../../shared/errors.js';
import { type Random, randomHexId } from '../../../shared/random.js';

/** With the rest of the answer, it stays below gRPC's default limit of 4 MiB. */
const PAGE_BYTES_MAX = 2 * 2 ** 20;
/** Tags and lengths. */
const BLOCKER_OVERHEAD_BYTES = 16;
/** As many as there can be audits at once. */
const LISTS_MAX = 2;

type Page = Pick<ResponseOf<'FinishRecovery'>, 'objections' | 'nextPageToken'>;
type Blockers = Page['objections'];

export class BlockerPages {
  readonly #random: Random;
  /** Oldest first. */
  readonly #lists = new Map<string, Blockers>();

  constructor(random: Random) {
    this.#random = random;
  }

  first(blockers: Blockers): Page {
    const end = endOfPage(blockers, 0);
    if (end === blockers.length) return { objections: blockers, nextPageToken: '' };
    const id = randomHexId(this.#random);
    this.#lists.set(id, blockers);
    for (const oldest of [...this.#lists.keys()].slice(0, -LISTS_MAX)) this.#lists.delete(oldest);
    return { objections: blockers.slice(0, end), nextPageToken: `${id}-${end}` };
  }

  /** The last page frees the list. Throws INVALID_ARGUMENT. */
  next(pageToken: string): Page {
    const [, id = '', digits] = /^([0-9a-f]+)-(\d+)$/.exec(pageToken) ?? [];
    const blockers = this.#lists.get(id);
    if (blockers === undefined)
      throw invalidArgument('page_token', 'names no list that this node has; call again without it');
    const begin = Number(digits);
    const end = endOfPage(blockers, begin);
    const isLast = end >= blockers.length;
    if (isLast) this.#lists.delete(id);
    return { objections: blockers.slice(begin, end), nextPageToken: isLast ? '' : `${id}-${end}` };
  }
}

function endOfPage(blockers: Blockers, begin: number): number {
  let [end, bytes] = [begin, 0];
  for (let next = blockers[end]; next !== undefined && bytes < PAGE_BYTES_MAX; next = blockers[++end])
    bytes += Buffer.byteLength(next.name + next.message + next.command) + BLOCKER_OVERHEAD_BYTES;
  return end;
}
