/** The type check runs these tests: it fails if a marked line compiles. */
import { describe, expectTypeOf, it } from 'vitest';
import type { HandlersOf } from '../../../../../src/service/server/grpc/handlers.js';

type Handler<Name extends keyof All> = All[Name];
type All = HandlersOf<'CloseSession' | 'StartScan' | 'WatchStreams' | 'KeepAlive'>;

describe('the type of a handler', () => {
  it('demands every field of the answer', () => {
    expectTypeOf<Handler<'StartScan'>>(async () => ({ number: 1 })).returns.resolves.not.toBeAny();
    // @ts-expect-error: `number` is missing.
    expectTypeOf<Handler<'StartScan'>>(async () => ({}));
    // @ts-expect-error: a message inside the answer lacks fields.
    expectTypeOf<Handler<'CloseSession'>>(async () => ({ session: { nodeId: 'a' } }));
    // @ts-expect-error: `clusterTime` is missing.
    expectTypeOf<Handler<'WatchStreams'>>((_request, { writer }) => writer.write({ revision: 1 }));
    // @ts-expect-error: the lease is missing.
    expectTypeOf<Handler<'KeepAlive'>>((_call, { writer }) => writer.write({ sequence: 1 }));
  });

  it('knows the fields of the request', () => {
    expectTypeOf<Parameters<Handler<'CloseSession'>>[0]['settled']>().toEqualTypeOf<boolean>();
  });

  it('leaves the answer to the leader only if the row of the method says so', () => {
    expectTypeOf<Handler<'StartScan'>>(async () => undefined);
    // @ts-expect-error: any node answers this method.
    expectTypeOf<Handler<'CreateStream'>>(async () => undefined);
  });
});
