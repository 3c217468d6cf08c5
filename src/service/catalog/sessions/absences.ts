/** The missing parts that the leader has last recorded. An alarm about one must not end because another member leads. */
import { ABSENCES_FIELDS } from '../field-codec.js';
import { ABSENCES_KEY } from '../keys.js';
import { Layout } from '../layout.js';
import type { Outcome } from '../outcome.js';
import type { Absences, CatalogReader, RecordAbsences } from '../types.js';

export const ABSENCES = new Layout<Absences>('absences', 1, ABSENCES_FIELDS);

export function readAbsences(reader: CatalogReader): Absences {
  const bytes = reader.get(ABSENCES_KEY);
  return bytes === undefined ? { gateway: 'NONE', silent: [], troubled: [] } : ABSENCES.decode(bytes);
}

export function recordAbsences(command: RecordAbsences): Outcome {
  return { kind: 'clusterRecordChanged', write: { key: ABSENCES_KEY, value: ABSENCES.encode(command) } };
}
