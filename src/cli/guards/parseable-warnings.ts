/**
 * What Parseable may still do to a stream that a command has just saved. It deletes old days whatever Sexton holds, until the helper has
 * suspended its retention. It also finishes a delete that it has begun.
 */
import type { SextonClient, Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { printable } from '../../shared/text.js';
import type { CliIo } from '../io.js';
import { qualifiedName } from '../terminal/format.js';

/** The change is already in force, and its command must not wait long for a store that is down. */
const PATIENCE_MS = 10_000;

/** A command that waits for the suspension of the retention reports it only if the wait fails. */
export function warnAfterHold(
  io: CliIo,
  client: SextonClient,
  stream: Stream,
  waitsForRetention: boolean,
): Promise<void> {
  return warnOfFindings(io, client, { streams: [stream], waitsForRetention }, (cause) =>
    warn(
      io,
      `could not check whether ${qualifiedName(stream)} has a retention or is being deleted by Parseable (${cause}); beside Parseable, run 'sexton check'. 'sexton status' shows whether the helper has suspended a retention`,
    ),
  );
}

/** Asks only about streams with a prefix of Parseable. Whoever may undelete a stream may also check it. */
export async function warnAfterUndelete(
  io: CliIo,
  client: SextonClient,
  streams: readonly Stream[],
): Promise<void> {
  const { isParseableStream } = await import('../../addons/parseable/field-statistics.js');
  // On a local disk, Parseable does not encode names.
  const exposed = streams.filter(
    (stream) => isParseableStream(stream) || stream.prefix === `${qualifiedName(stream)}/`,
  );
  if (exposed.length === 0) return;
  await warnOfFindings(io, client, { streams: exposed, waitsForRetention: false }, (cause) =>
    warn(
      io,
      `could not check whether Parseable is erasing what was undeleted (${cause}); beside Parseable, run 'sexton check' before you start a node`,
    ),
  );
}

async function warnOfFindings(
  io: CliIo,
  client: SextonClient,
  {
    streams,
    waitsForRetention,
  }: { readonly streams: readonly Stream[]; readonly waitsForRetention: boolean },
  notChecked: (cause: string) => void,
): Promise<void> {
  const signal = AbortSignal.timeout(PATIENCE_MS);
  try {
    for await (const item of client.storage.check({ streams, retentionOnly: true }, { signal })) {
      if (item.kind === 'summary' && !item.complete) notChecked(item.incompleteReasons.join('; '));
      if (item.kind !== 'stream') continue;
      const stream = qualifiedName(item);
      for (const { kind, effect, remedy, files } of item.findings) {
        if (kind === 'RETENTION_ON_HOLD' && !waitsForRetention) warn(io, `${stream}: ${effect} ${remedy}`);
        if (kind === 'DELETE_PENDING')
          warn(
            io,
            `${stream} is NOT SAFE, because ${files.map(({ key }) => key).join(' and ')} exists. ${effect} ${remedy}`,
          );
      }
    }
  } catch (error) {
    if (signal.aborted) notChecked(`no answer within ${PATIENCE_MS / 1_000} s`);
    else if (error instanceof SextonError) notChecked(error.message);
    else throw error;
  }
}

function warn(io: CliIo, text: string): void {
  io.stderr(`warning: ${printable(text)}\n`);
}
