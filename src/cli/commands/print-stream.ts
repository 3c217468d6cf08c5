/** The answer of a command about one stream. */
import type { Stream } from '../../client/index.js';
import type { OutputFormat } from '../client-options.js';
import type { CliIo } from '../io.js';
import { streamDetails, validatedLine } from '../render/cluster.js';

export function printStream(
  io: CliIo,
  { output, validateOnly }: { readonly output: OutputFormat; readonly validateOnly?: boolean },
  stream: Stream,
): void {
  const asText = validateOnly === true ? validatedLine : streamDetails;
  io.stdout(output === 'json' ? `${JSON.stringify(stream, undefined, 2)}\n` : asText(stream));
}
