import { MISTAKES } from '../../support/simple-session-mistakes.js';
import type { Mutant } from './mutant.js';

const WATCH = 'src/client/streams/watch.ts';

/** The first two need worlds in which calls share streams. */
export const CLIENT_MUTANTS: readonly Mutant[] = [
  {
    name: 'shared-call-without-its-request-id',
    about: 'A call in a shared stream has no request id. A repetition is executed again.',
    edits: [
      {
        file: 'src/client/transport/call-streams.ts',
        find: '?.call(method, codec.requestSerialize(request), settings);',
        replace: "?.call(method, codec.requestSerialize({ ...request, requestId: '' }), settings);",
      },
    ],
  },
  {
    name: 'sent-call-taken-as-unsent',
    about: 'After its stream broke, a call that was sent counts as never sent.',
    edits: [
      {
        file: 'src/client/transport/call-multiplexer.ts',
        find: '({ wasSent }) => (wasSent ? sent : unsent)',
        replace: '({ wasSent }) => (wasSent ? unsent : sent)',
      },
    ],
  },
  {
    name: 'watch-stays-on-a-cut-off-node',
    about:
      'A node that is cut off keeps its watches. Their sessions never see a tombstone, and hold up every purge.',
    edits: [
      {
        file: 'src/service/node/calls/freshness.ts',
        find: 'return this.#checks - this.#confirmedCheck <= MISSED_CHECKS_MAX;',
        replace: 'return true;',
      },
    ],
  },
  {
    name: 'watch-resumes-without-a-listing',
    about: 'After a rollback of the disks, a gateway keeps hiding a stream whose delete is lost.',
    edits: [
      {
        file: WATCH,
        find: 'listsWhenServed = options.listsAfterDisconnect === true;',
        replace: 'listsWhenServed = false;',
      },
    ],
    world: 'watchers',
  },
  {
    name: 'watch-forgets-the-failed-member',
    about: 'After each listing, the watch of a gateway returns to the dead member, and then lists again.',
    edits: [{ file: WATCH, find: 'working = endpoint;', replace: 'reconnector.reset();' }],
    world: 'watchers',
  },
  {
    name: 'simple-writer-pins-after-the-read',
    about:
      'A report overtakes a late read, and the upload follows the purge (proto/INGEST_CLIENT.md, rule 4).',
    edits: MISTAKES.pinAfterTheRead,
  },
  {
    name: 'simple-writer-reads-locally',
    about:
      'A writer uploads or discards by the state of a node that is behind (proto/INGEST_CLIENT.md, rule 3).',
    edits: MISTAKES.localRead,
  },
  {
    name: 'simple-writer-omits-for-writer',
    about:
      'During a recovery, a writer discards the data of a lost stream (proto/INGEST_CLIENT.md, rule 16).',
    edits: MISTAKES.noForWriter,
    world: 'recovery',
  },
];
