/** P10: the number that orders the catalog against the generation files of its backups (`service/backup/witnesses.ts`). */
import { GENERATION_KEY } from '../keys.js';
import { Layout, varint } from '../layout.js';
import { type ExecutionContext, type Outcome, unchanged } from '../outcome.js';
import type { CatalogReader, RaiseGeneration } from '../types.js';

export const GENERATION = new Layout<{ readonly generation: number }>('generation', 1, {
  generation: varint,
});

/** Undefined: the members have not reached its level, or have only just reached it. */
export function readGeneration(reader: CatalogReader): number | undefined {
  const bytes = reader.get(GENERATION_KEY);
  return bytes && GENERATION.decode(bytes).generation;
}

/** The revision stays, or each backup would call for the next one. */
export function raiseGeneration({ reader }: ExecutionContext, { generation }: RaiseGeneration): Outcome {
  if (generation <= (readGeneration(reader) ?? 0)) return unchanged(undefined);
  const write = { key: GENERATION_KEY, value: GENERATION.encode({ generation }) };
  return { kind: 'clusterRecordChanged', write, keepsRevision: true };
}
