/** The interface for metrics of audits. The server connects it to its registry. */
import type { FindingKind } from './findings.js';

/** Called after each audit of the whole bucket. */
export interface AuditMetrics {
  auditFinished(result: {
    readonly complete: boolean;
    readonly elapsedMs: number;
    readonly endMs: number;
    /** Contains the kinds that were found. */
    readonly byKind: ReadonlyMap<FindingKind, { readonly objects: number; readonly bytes: number }>;
  }): void;
}
