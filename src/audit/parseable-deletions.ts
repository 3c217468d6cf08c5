/**
 * Streams that Parseable itself is deleting. Newer versions write a marker before they delete, and remove it at the
 * end: `.tombstones/<stream>/<marker>`, or `.tombstones/<tenant>/<stream>/<marker>`. The names are encoded by
 * Parseable, or plain on a local directory. The tenant without a name may be called `DEFAULT_TENANT`. The marker's own
 * name differs between versions and is ignored.
 *
 * Such a stream still looks complete for a while. If it were adopted as ACTIVE, the catalog would own a stream that
 * Parseable empties.
 */
import { isTenantName, streamNameOf } from './layout.js';
import { ListingFailed, type Lister } from './lister.js';

const MARKERS = '.tombstones/';
const NO_TENANT = 'DEFAULT_TENANT';
/** The markers are kept in memory. A deployment normally has only a few. */
const DELETIONS_MAX = 100_000;

export class ParseableDeletions {
  readonly #markers = new Map<string, string>();

  /** Throws ListingFailed, also when there are too many markers. */
  static async read(lister: Lister): Promise<ParseableDeletions> {
    const deletions = new ParseableDeletions();
    for await (const objects of lister.objects(MARKERS)) {
      for (const { key, current } of objects) {
        const stream = current ? streamOf(key.slice(MARKERS.length, key.lastIndexOf('/') + 1)) : undefined;
        if (stream !== undefined) deletions.#markers.set(stream, key);
        if (deletions.#markers.size > DELETIONS_MAX)
          throw new ListingFailed(
            MARKERS,
            `it contains more than ${DELETIONS_MAX} markers of deletions in progress`,
          );
      }
    }
    return deletions;
  }

  /** Names the marker; undefined: Parseable is not deleting the stream with this prefix. */
  noteOn(prefix: string): string | undefined {
    const stream = streamOf(prefix);
    const marker = stream === undefined ? undefined : this.#markers.get(stream);
    return marker === undefined
      ? undefined
      : `Parseable's own deletion of it is in progress: ${JSON.stringify(marker)}`;
  }
}

/** The key of a stream, from `stream/` or `tenant/stream/`, encoded or plain. */
function streamOf(prefix: string): string | undefined {
  const segments = prefix.slice(0, -1).split('/');
  const name = streamNameOf(segments.pop() ?? '');
  const tenant = segments.pop() ?? NO_TENANT;
  if (name === undefined || segments.length > 0 || (tenant !== NO_TENANT && !isTenantName(tenant)))
    return undefined;
  return `${tenant}/${name}`;
}
