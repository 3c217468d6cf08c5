/**
 * The contract of every object store under faults. Each fault was once met on one kind of store, and is tried on all that can have it.
 * A subject must decide on every fault, so that a new one reaches every store.
 */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ObjectStore } from '../../../../src/service/objectstore/object-store.js';

export type Fault =
  | 'outage'
  | 'bucketGone'
  | 'deletesDenied'
  | 'newObjectsRetained'
  | 'signedDeletesForbidden'
  | 'conditionsIgnored'
  | 'createOnlyIgnored'
  | 'keptConnectionClosed'
  | 'emptyBatchAnswer'
  | 'keysChanged'
  | 'etagsOmitted'
  | 'versionsOmitted'
  | 'prefixIgnored'
  | 'positionRepeated';

export interface FaultyStore {
  readonly store: ObjectStore;
  /** Writes an object without the store. */
  readonly put: (key: string, writtenMs?: number) => void;
  /** Every key that takes space, found without the store. */
  readonly keys: () => string[];
  readonly close: () => Promise<void> | void;
}

/** Switches each fault on. Undefined: this kind of store cannot have it. */
export type Faults<S> = Readonly<Record<Fault, ((subject: S) => void) | undefined>>;

const call = { signal: new AbortController().signal };

export function faultContract<S extends FaultyStore>(
  name: string,
  open: () => Promise<S>,
  faults: Faults<S>,
): void {
  describe(`object store under faults: ${name}`, () => {
    let subject: S;
    let store: ObjectStore;
    beforeEach(async () => {
      subject = await open();
      ({ store } = subject);
    });
    afterEach(() => subject.close());

    const under = (fault: Fault, title: string, test: (begin: () => void) => Promise<void>): void => {
      const begin = faults[fault];
      // oxlint-disable-next-line vitest/expect-expect -- The assertions are in `test`.
      if (begin !== undefined) it(`${fault}: ${title}`, () => test(() => begin(subject)));
    };
    const list = () => store.listObjects({ prefix: 'web/' }, call);
    /** The outcome for the key, or the kind of the failure. */
    const remove = async (key: string): Promise<unknown> => {
      try {
        const [outcome] = await (await store.prepareDelete([{ key }], call)).send(call);
        return outcome?.kind === 'failed' ? outcome.error.kind : outcome?.kind;
      } catch (error) {
        return (error as { kind?: string }).kind;
      }
    };

    it('removes the scratch objects of a killed probe, and nothing else', async () => {
      const oldMs = Date.now() - 11 * 60_000;
      for (const key of ['.sexton/probe/killed/a', '.sexton/scan/a', 'web/a']) subject.put(key, oldMs);
      subject.put('.sexton/probe/running/a');
      await store.probe(call);
      expect(subject.keys().sort()).toEqual(['.sexton/probe/running/a', '.sexton/scan/a', 'web/a']);
    });

    for (const [fault, kind] of [
      ['outage', 'TRANSIENT'],
      ['bucketGone', 'NO_SUCH_BUCKET'],
    ] as const)
      under(fault, `every request fails as ${kind}, and nothing looks absent`, async (begin) => {
        await store.probe(call);
        begin();
        for (const request of [list, () => store.getObject('web/a', call), () => store.probe(call)])
          await expect(request()).rejects.toMatchObject({ kind });
        expect(await remove('web/a')).toBe(kind);
      });

    under(
      'deletesDenied',
      'the probe names a remedy, and its attempts do not pile up objects',
      async (begin) => {
        begin();
        const counts = [];
        for (let attempt = 0; attempt < 3; attempt++) {
          await expect(store.probe(call)).rejects.toMatchObject({
            kind: 'ACCESS_DENIED',
            remedy: expect.any(String),
          });
          counts.push(subject.keys().length);
        }
        expect(counts[2]).toBe(counts[0]);
      },
    );

    under(
      'newObjectsRetained',
      'the probe passes with a limit, and later ones store nothing',
      async (begin) => {
        begin();
        await store.probe(call);
        const kept = subject.keys();
        const { limits, requestExpiry } = await store.probe(call);
        expect(limits?.join()).toMatch(/Object Lock|immutability/);
        expect([requestExpiry, subject.keys()]).toEqual([true, kept]);
      },
    );

    under('signedDeletesForbidden', 'deletes work without an expiry', async (begin) => {
      begin();
      expect(await store.probe(call)).toMatchObject({ requestExpiry: false });
      subject.put('web/a');
      expect([await remove('web/a'), subject.keys()]).toEqual(['deleted', []]);
    });

    under(
      'signedDeletesForbidden',
      'an expiry that a probe has promised is never given up',
      async (begin) => {
        expect(await store.probe(call)).toMatchObject({ requestExpiry: true });
        begin();
        await expect(store.probe(call)).rejects.toMatchObject({ name: 'ObjectStoreError' });
        subject.put('web/a');
        await remove('web/a');
        expect(subject.keys()).toEqual(['web/a']);
      },
    );

    for (const fault of ['conditionsIgnored', 'etagsOmitted'] as const)
      under(fault, 'the probe claims no conditions', async (begin) => {
        begin();
        expect(await store.probe(call)).toMatchObject({ conditionalDelete: false });
        expect(subject.keys()).toEqual([]);
      });

    under('createOnlyIgnored', 'the probe does not claim it', async (begin) => {
      begin();
      expect(await store.probe(call)).toMatchObject({ conditionalCreate: false });
    });

    under('keptConnectionClosed', 'the request is sent again', async (begin) => {
      subject.put('web/a');
      await list();
      begin();
      expect((await list()).items).toHaveLength(1);
    });

    under('emptyBatchAnswer', 'no key counts as deleted', async (begin) => {
      await store.probe(call);
      subject.put('web/a');
      begin();
      expect(['unaccounted', 'TRANSIENT']).toContain(await remove('web/a'));
    });

    for (const fault of ['keysChanged', 'versionsOmitted'] as const)
      under(fault, 'the probe refuses the store, and leaves no current object', async (begin) => {
        begin();
        await expect(store.probe(call)).rejects.toMatchObject({
          kind: 'UNSUPPORTED',
          code: 'ListingUntrusted',
        });
        expect((await store.listObjects({ prefix: '' }, call)).items).toEqual([]);
      });

    under('prefixIgnored', 'the page is rejected', async (begin) => {
      subject.put('zoo/a');
      begin();
      await expect(list()).rejects.toThrow('outside the requested prefix');
    });

    under('positionRepeated', 'the listing ends with an error', async (begin) => {
      begin();
      const { next: page = '' } = await list();
      await expect(store.listObjects({ prefix: 'web/', page }, call)).rejects.toThrow('does not advance');
    });
  });
}
