/** Parseable creates a stream with its first event, and the catalog learns of it minutes later. Commands say so when they find no live stream. */
import type { Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { printable, streamWord } from '../../shared/text.js';
import { qualifiedName } from '../terminal/format.js';

function adoptionAdvice(stream: Pick<Stream, 'tenant' | 'name'>, command: string): string {
  return `If Parseable has a stream of this name, add it to the catalog with 'sexton adopt ${streamWord(stream)} --yes', and repeat the ${command}`;
}

/** Adds that advice to an error which says that the name has no live stream. */
export function withAdoption(
  error: unknown,
  stream: Pick<Stream, 'tenant' | 'name'>,
  command: string,
): unknown {
  if (!(error instanceof SextonError) || 'throwaway' in error.metadata) return error;
  if (error.reason !== 'STREAM_NOT_FOUND' && error.metadata['state'] !== 'PURGED') return error;
  return new SextonError(error.reason, `${error.rawMessage}. ${adoptionAdvice(stream, command)}`, {
    metadata: error.metadata,
    cause: error,
  });
}

export function hasDefaultPrefix({ prefix, incarnation }: Stream): boolean {
  return prefix.endsWith(`/${incarnation}/`);
}

/** For a command that has found `stream` PURGED already. */
export function purgedBeforeNote(stream: Stream): string {
  const advice = hasDefaultPrefix(stream) ? '' : `. ${adoptionAdvice(stream, 'delete')}`;
  return `${printable(`note: ${qualifiedName(stream)} was purged before this command, which has removed nothing${advice}`)}\n`;
}
