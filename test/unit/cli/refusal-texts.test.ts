/** Released programs read these facts from today's refusals, so the words must stay. */
import { expect, it } from 'vitest';
import { requirePermission } from '../../../src/service/access/roles.js';
import {
  describeName,
  etagMismatch,
  needsAdmin,
  refuseStream,
  streamExists,
  streamHeld,
} from '../../../src/service/catalog/refusals.js';
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import { errorText } from '../../../src/shared/error-text.js';
import { neededRole, refusedStream } from '../../../src/cli/refusal-texts.js';
import { ACME_INGEST } from '../../sim/guards/principals.js';

const stream = { tenant: 'acme', name: 'web', incarnation: 1, state: 'ACTIVE', revision: 1 } as StreamRecord;

it.each([
  streamExists(stream),
  etagMismatch(stream),
  streamHeld(stream, { reason: 'case 19', timeMs: 0 }),
  refuseStream('PURGE_STARTED', stream, 'is being purged'),
])('finds the stream in $reason', ({ message }) => {
  expect(refusedStream(message)).toBe('acme/web');
  expect(message).toContain(describeName(stream));
  expect(message).not.toContain(describeName({ tenant: '', name: 'web' }));
});

it('finds the role that the policy or a method asks for', () => {
  expect.assertions(2);
  expect(neededRole(needsAdmin('a resume').message)).toBe('admin');
  try {
    requirePermission(ACME_INGEST, 'administer', 'SetPolicy');
  } catch (error) {
    expect(neededRole(errorText(error))).toBe('admin');
  }
});
