/** Tests each rule of the ledger: which uploads may begin, how long the lease is valid, when an upload is settled. */
import { describe, expect, it } from 'vitest';
import { IngestLedger, type LedgerUpload } from '../../../../src/client/ingest/ledger.js';
import { KnownStreams } from '../../../../src/client/streams/known-streams.js';
import { bookmark, changed, listing, watchStream } from '../ingest-items.js';

const APP = watchStream();

function ledger(uploadsMax = 10): IngestLedger {
  return new IngestLedger({ openedRevision: 10, uploadDeadlineMs: 1_000, uploadsMax });
}

function ready(uploadsMax = 10): IngestLedger {
  const subject = ledger(uploadsMax);
  subject.renewed(0, 1e6);
  subject.apply(listing(10, APP));
  return subject;
}

function begin(subject: IngestLedger, nowMs: number, incarnation = APP.incarnation): LedgerUpload {
  const admission = subject.begin(incarnation, nowMs);
  if (!admission.admitted) throw new Error(admission.refusal);
  return admission.upload;
}

const refusal = (subject: IngestLedger, nowMs: number, incarnation = APP.incarnation): string => {
  const admission = subject.begin(incarnation, nowMs);
  return admission.admitted ? 'admitted' : admission.refusal;
};

describe('an upload may begin', () => {
  it('when the view has reached the opening revision, the lease is valid, and the stream is ACTIVE', () => {
    const subject = ledger();
    expect(refusal(subject, 0)).toBe('view-behind');
    subject.apply(listing(9, APP));
    expect(refusal(subject, 0)).toBe('view-behind');
    subject.apply(bookmark(10));
    expect(refusal(subject, 0)).toBe('lease-unsure');
    subject.renewed(0, 1_000);
    expect(refusal(subject, 0, 8)).toBe('stream-not-active');
    expect(refusal(subject, 0)).toBe('admitted');
    subject.end();
    expect(refusal(subject, 0)).toBe('session-over');
  });

  it('during the lease, counted from the sending of the request and less a margin for different clock speeds', () => {
    const subject = ready();
    const fresh = ledger();
    fresh.apply(listing(10, APP));
    fresh.renewed(500, 32_000);
    expect(fresh.leaseUntilMs).toBe(31_500);
    expect(refusal(fresh, 31_499)).toBe('admitted');
    expect(refusal(fresh, 31_500)).toBe('lease-unsure');
    fresh.renewed(400, 1_000); // An older answer that arrives late.
    expect(fresh.leaseUntilMs).toBe(31_500);
    expect(refusal(subject, 5)).toBe('admitted');
  });

  it('unless too many are in flight, including uploads that were aborted but have not ended', () => {
    const subject = ready(2);
    const first = begin(subject, 0);
    begin(subject, 0);
    subject.stopped(first);
    expect(refusal(subject, 5_000)).toBe('too-many-uploads');
    subject.finished(first, 'unknown', 5_000);
    expect(refusal(subject, 5_000)).toBe('admitted');
  });
});

describe('an upload is settled', () => {
  it('by a known outcome, otherwise at its deadline; while in flight, only if it was aborted', () => {
    const subject = ready();
    expect(subject.settledFromMs()).toBe(-Infinity);
    const upload = begin(subject, 100);
    expect(subject.settledFromMs()).toBe(Infinity);
    subject.stopped(upload);
    expect(subject.settledFromMs()).toBe(1_100);
    subject.finished(upload, 'unknown', 200);
    expect(subject.settledFromMs()).toBe(1_100);
    subject.finished(begin(subject, 300), 'known', 400);
    expect(subject.settledFromMs()).toBe(1_100);
    subject.finished(begin(subject, 500), 'unknown', 600);
    expect(subject.settledFromMs()).toBe(1_500);
  });
});

describe('the drained revision', () => {
  it('stays below the first tombstone with an unsettled upload, and is reported early when it passes a drain', () => {
    const subject = ready();
    const upload = begin(subject, 0);
    expect(subject.apply(changed(APP, 12, 'DELETED'))).toMatchObject([
      { tombstoneRevision: 12, uploads: [upload] },
    ]);
    subject.apply(bookmark(14));
    expect(subject.drainedRevision(0)).toBe(11);
    subject.reported(11);
    subject.stopped(upload);
    expect(subject.nextSettlingMs()).toBe(1_000);
    // The stream is in its grace period, so the next regular frame reports it.
    expect([subject.reportIsDue(1_000), subject.drainedRevision(1_000)]).toEqual([false, 14]);
    subject.apply(changed(APP, 15, 'PURGING'));
    expect(subject.reportIsDue(1_000)).toBe(true);
    subject.apply(bookmark(15));
    expect(subject.drainedRevision(1_000)).toBe(15);
    subject.reported(15);
    subject.apply(bookmark(20));
    expect(subject.reportIsDue(1_000)).toBe(false); // No purge drains, so the next regular frame reports it.
    subject.awaited(18);
    expect(subject.reportIsDue(1_000)).toBe(true);
  });

  it('is reported early if a stream is missing in a listing, because its purge may already wait', () => {
    const subject = ready();
    subject.apply(listing(20));
    expect(subject.drainedRevision(0)).toBe(20);
    expect(subject.reportIsDue(0)).toBe(true);
  });

  it('is the opening revision until the view has reached it', () => {
    const subject = ledger();
    expect(subject.drainedRevision(0)).toBe(10);
    subject.apply(listing(4, APP));
    expect(subject.drainedRevision(0)).toBe(10);
  });
});

describe('KnownStreams', () => {
  it('finds the ACTIVE incarnation of a name, also after an old one was replaced', () => {
    const view = new KnownStreams();
    view.apply(listing(10, APP, watchStream({ tenant: 't', name: 'app', incarnation: 9 })));
    expect(view.named({ name: 'app' })?.incarnation).toBe(7);
    expect(view.named({ tenant: 't', name: 'app' })?.incarnation).toBe(9);
    view.apply(changed(watchStream({ incarnation: 11 }), 11, 'ACTIVE'));
    expect(view.apply(changed(APP, 12, 'DELETED'))).toHaveLength(1);
    expect(view.named({ name: 'app' })?.incarnation).toBe(11);
    expect(view.size).toBe(2);
  });

  it('ignores events that are older than a listing', () => {
    const view = new KnownStreams();
    view.apply(listing(10, { ...APP, revision: 15 }));
    expect(view.apply(changed(APP, 12, 'DELETED'))).toEqual([]);
    expect(view.stream(7)).toBeDefined();
    expect(view.apply(changed(APP, 16, 'DELETED'))).toHaveLength(1);
  });

  it('uses the lowest revision that a tombstone in a gap can have', () => {
    const view = new KnownStreams();
    view.apply(listing(10, APP));
    view.apply({ kind: 'snapshot', streams: [], revision: 30, first: true, last: false });
    expect(view.stream(7)).toBeDefined(); // The listing takes effect with its last page.
    expect(
      view.apply({ kind: 'snapshot', streams: [], revision: 30, first: false, last: true }),
    ).toMatchObject([{ tombstoneRevision: 11 }]);
    expect(view.revision).toBe(30);
  });

  it('treats an unknown state as not writable', () => {
    const view = new KnownStreams();
    view.apply(listing(10, APP, watchStream({ name: 'odd', incarnation: 9, state: 'UNKNOWN' })));
    expect(view.stream(9)).toBeUndefined();
    expect(view.apply(changed(APP, 12, 'UNKNOWN'))).toHaveLength(1);
  });
});

it('lists the delays that end later than all before them', () => {
  const subject = ledger();
  const streams = [1, 2, 3, 4].map((incarnation) => watchStream({ incarnation, name: `s${incarnation}` }));
  subject.renewed(0, 1e6);
  subject.apply(listing(10, ...streams));
  for (const [incarnation, startMs] of [
    [2, 0],
    [1, 100],
    [4, 200],
  ] as const)
    subject.finished(begin(subject, startMs, incarnation), 'unknown', startMs);
  begin(subject, 300, 3);
  expect(subject.delays(300)).toEqual([]);
  for (const [at, stream] of streams.entries()) subject.apply(changed(stream, 11 + at, 'DELETED'));
  const last = { tombstoneRevision: 14, untilMs: 1_200 };
  expect(subject.delays(300)).toEqual([{ tombstoneRevision: 11, untilMs: 1_100 }, last]);
  expect(subject.delays(1_100)).toEqual([last]);
});
