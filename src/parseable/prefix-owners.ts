/** Parseable acts on everything below a stream's prefix. The catalog may have those objects under other names. */
import type { Stream } from '../client/index.js';

/** Whether one of the streams owns a key below the prefix. */
export async function ownsPartOf(streams: AsyncIterable<Stream>, prefix: string): Promise<boolean> {
  for await (const stream of streams)
    if (stream.prefix.startsWith(prefix) || prefix.startsWith(stream.prefix)) return true;
  return false;
}
