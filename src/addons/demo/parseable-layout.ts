/**
 * Generates objects in the layout of a Parseable ingest node: metadata in `<stream>/.stream/`, one manifest per day,
 * and one parquet file per minute with a ULID at the end of its name. The metadata contains the creation time of the
 * stream. The other objects have short dummy contents, because only their names and sizes matter.
 */
import { MINUTE_MS } from '../../shared/time-units.js';
const CROCKFORD = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const INGEST_NODES = ['ingestor-a', 'ingestor-b'] as const;
const NODE_IDS: Readonly<Record<(typeof INGEST_NODES)[number], string>> = {
  'ingestor-a': '0a1b2c3d4e5f6a7',
  'ingestor-b': '7f6e5d4c3b2a190',
};

export interface LayoutObject {
  readonly key: string;
  readonly body: string;
}

/** Returns a ULID for a time. It uses a counter instead of random digits, because names only have to be unique. */
function ulid(timeMs: number, counter: number): string {
  return base32(timeMs, 10) + base32(counter, 16);
}

function base32(value: number, digits: number): string {
  return value
    .toString(32)
    .padStart(digits, '0')
    .replaceAll(/./g, (digit) => CROCKFORD.charAt(parseInt(digit, 32)));
}

function two(value: number): string {
  return String(value).padStart(2, '0');
}

/** Yields exactly `count` objects below `<stream>/`: from `startMs` on, one file per minute for each ingest node. */
export function* parseableObjects(
  stream: string,
  count: number,
  startMs: number,
): Generator<LayoutObject, void, undefined> {
  // The creation time distinguishes two incarnations of a stream below the same prefix (P12).
  const created = { version: 'v7', schema_version: 'v1', 'created-at': new Date(startMs).toISOString() };
  const metadata: LayoutObject[] = [
    {
      key: `${stream}/.stream/.stream.json`,
      body: JSON.stringify({ ...created, stream_type: 'UserDefined' }),
    },
    { key: `${stream}/.stream/.schema`, body: '{"fields":[],"metadata":{}}' },
    ...INGEST_NODES.map((node) => ({
      key: `${stream}/.stream/.ingestor.${NODE_IDS[node]}.stream.json`,
      body: JSON.stringify(created),
    })),
  ];
  let left = count;
  for (const object of metadata.slice(0, count)) {
    yield object;
    left--;
  }
  let day = '';
  for (let minute = 0; left > 0; minute++) {
    const time = new Date(startMs + minute * MINUTE_MS);
    const date = `date=${time.getUTCFullYear()}-${two(time.getUTCMonth() + 1)}-${two(time.getUTCDate())}`;
    for (const node of INGEST_NODES) {
      if (left === 0) return;
      if (date !== day) {
        day = date;
        left--;
        yield {
          key: `${stream}/${date}/ingestor.${node}.${NODE_IDS[node]}.manifest.json`,
          body: '{"version":"v1","files":[]}',
        };
        if (left === 0) return;
      }
      left--;
      yield {
        key:
          `${stream}/${date}/hour=${two(time.getUTCHours())}/minute=${two(time.getUTCMinutes())}/` +
          `${node}${NODE_IDS[node]}.data.${ulid(time.getTime(), left)}.parquet`,
        body: `PAR1 ${stream} ${node} ${left} PAR1`,
      };
    }
  }
}
