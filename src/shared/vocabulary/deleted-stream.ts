/** What the command line and the status page both say about a deleted stream. */
import { shellWord, streamWord } from '../text.js';

export function approveCommand(stream: {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
}): string {
  return `sexton purge approve ${shellWord(streamWord(stream))} --incarnation ${stream.incarnation}`;
}

export function retryCommand(stream: Parameters<typeof approveCommand>[0]): string {
  return `sexton purge retry ${shellWord(streamWord(stream))} --incarnation ${stream.incarnation}`;
}

/** The grace period that a release will leave. Its clock stands still from the time of the oldest hold. */
export function graceLeftUnderHoldMs(purgeAfterMs: number, oldestHoldMs: number): number {
  return Math.max(0, purgeAfterMs - oldestHoldMs);
}

/** The label before the text of a blocked purge, or ''. METADATA_UNCLEAR also covers causes that are no metadata, such as older files. */
export function blockedLabel(blockedReason: string, lastError: string): string {
  return blockedReason === 'METADATA_UNCLEAR' && lastError !== '' ? '' : blockedReason;
}
