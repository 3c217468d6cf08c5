/** Which entries get a span. `server/traced-call.test.ts` follows a trace through a cluster. */
import { expect, it } from 'vitest';
import { ENTRY_TRACES_MAX, EntryTraces } from '../../../../../src/service/node/driver/entry-traces.js';
import { Tracer } from '../../../../../src/shared/tracing.js';
import { RecordedSpans } from '../../../../support/recorded-spans.js';

const SPAN = `00-${'a'.repeat(32)}-${'b'.repeat(16)}`;
const TRACE = { index: 7, term: 2, traceparent: `${SPAN}-01` };

it.each([
  ['is traced', [TRACE], 1],
  ['is not sampled', [{ ...TRACE, traceparent: `${SPAN}-00` }], 0],
  ['replaces a traced one of an earlier leader', [{ ...TRACE, term: 1 }], 0],
  ['lies too far back', [TRACE, { ...TRACE, index: 7 + ENTRY_TRACES_MAX }], 0],
])('counts the spans of an entry that %s', (_what, remembered, count) => {
  const traces = new EntryTraces(new Tracer(new RecordedSpans().api), 1);
  for (const trace of remembered) traces.remember(trace);
  expect(traces.startAppends([{ index: 7, term: 2, payload: { kind: 'noop' } }])).toHaveLength(count);
});
