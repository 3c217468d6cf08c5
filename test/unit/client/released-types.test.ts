/** A program may build the client's objects, as in its own tests. So a field that came after a type's release is optional. */
import { expectTypeOf, it } from 'vitest';
import type { CheckFinding, StreamCheck, UsageTotals } from '../../../src/client/index.js';

it('accepts objects without the fields that came after their release', () => {
  expectTypeOf<Omit<CheckFinding, 'acknowledged'>>().toExtend<CheckFinding>();
  expectTypeOf<Omit<StreamCheck, 'state' | 'damageIds'>>().toExtend<StreamCheck>();
  expectTypeOf<
    Omit<UsageTotals, 'internal' | 'acknowledgedStreams' | 'oversizedStreams'>
  >().toExtend<UsageTotals>();
});
