/** What a check yields. The items here differ from their messages; the other ones are generated. */
import type {
  CheckFinding,
  CheckHeader,
  CheckLeftOut,
  CheckProgress,
  HiddenFiles,
  StreamCheck,
} from '../../generated/plain-types.js';
import type { CheckStreamsResponse__Output } from '../../generated/sexton/v1/CheckStreamsResponse.js';
import {
  toCheckFinding,
  toCheckHeader,
  toCheckLeftOut,
  toCheckProgress,
  toHiddenFiles,
  toStreamCheck,
} from '../../generated/to-plain.js';
import { orEmpty } from '../../rpc/plain-values.js';

/** A purged stream whose values the writer still keeps outside its prefix. */
export interface PurgedStreamCheck {
  readonly kind: 'purgedStream';
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
  readonly findings: readonly CheckFinding[];
}

/** The last item of a check. */
export interface CheckSummary extends Omit<CheckProgress, 'kind'> {
  readonly kind: 'summary';
  /** False: a listing or a read failed, and the absence of a finding proves nothing. */
  readonly complete: boolean;
  readonly incompleteReasons: readonly string[];
  readonly damagedStreams: number;
  /** Findings of each severity. */
  readonly damageCount: number;
  readonly noticeCount: number;
  readonly leftOut: CheckLeftOut;
}

/** A header, then results and progress, then a summary. */
export type CheckItem =
  | CheckHeader
  | HiddenFiles
  | StreamCheck
  | PurgedStreamCheck
  | CheckProgress
  | CheckSummary;

/** Returns undefined for a message that only a newer server knows. */
export function toCheckItem(message: CheckStreamsResponse__Output): CheckItem | undefined {
  const { header, hiddenFiles, stream, purgedStream, progress, summary } = message;
  if (header) return toCheckHeader(header);
  if (hiddenFiles) return toHiddenFiles(hiddenFiles);
  if (stream) return toStreamCheck(stream);
  if (purgedStream) {
    const { tenant, name, incarnation, finding } = purgedStream;
    const findings = finding ? [toCheckFinding(finding)] : [];
    return { kind: 'purgedStream', tenant, name, incarnation, findings };
  }
  if (progress) return toCheckProgress(progress);
  if (!summary) return undefined;
  const { progress: lastProgress, leftOut, ...verdict } = summary;
  const { kind: _progress, ...counts } = toCheckProgress(orEmpty(lastProgress));
  return { kind: 'summary', ...verdict, leftOut: toCheckLeftOut(orEmpty(leftOut)), ...counts };
}
