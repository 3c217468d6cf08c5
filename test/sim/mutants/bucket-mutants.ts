import type { Mutant } from './mutant.js';

const COMPARISON = 'src/service/node/monitoring/bucket-comparison.ts';
const MAJORITY = 'src/service/node/monitoring/bucket-majority.ts';
const TOKENS = 'src/service/purge/store/bucket-tokens.ts';
const WATCH = 'src/service/purge/store/store-watch.ts';

export const BUCKET_MUTANTS: readonly Mutant[] = [
  {
    name: 'doubt-about-the-bucket-ignored',
    about: 'A leader purges whatever the other voters have found (P9).',
    edits: [
      { file: 'src/service/node/engine.ts', find: '() => agreement.bucketDoubt', replace: '() => undefined' },
    ],
    world: 'buckets',
  },
  {
    name: 'majority-overrules-another-bucket',
    about: 'Two members that were left on the old bucket purge it (P9).',
    edits: [{ file: MAJORITY, find: "having('other').length > 0", replace: "having('other').length > 1" }],
    world: 'buckets',
  },
  {
    name: 'purge-continues-in-another-bucket',
    about: 'A running purge continues after the majority has moved (P9).',
    edits: [
      {
        file: 'src/service/purge/pass/prefix-deletion.ts',
        find: 'cluster.bucketDoubt() !== undefined',
        replace: 'false',
      },
    ],
    world: 'buckets',
  },
  {
    name: 'only-the-leader-looks-for-tokens',
    about: 'A leader on a mirror takes it for the original (P9).',
    edits: [
      { file: COMPARISON, find: '[peer?.ownFinding, peer?.report?.finding]', replace: '[peer?.ownFinding]' },
    ],
    world: 'buckets',
  },
  {
    name: 'only-followers-look-for-tokens',
    about: 'A leader purges the original after the majority has moved to its mirror (P9).',
    edits: [
      {
        file: COMPARISON,
        find: '[peer?.ownFinding, peer?.report?.finding]',
        replace: '[peer?.report?.finding]',
      },
    ],
    world: 'buckets',
  },
  {
    name: 'copied-token-counts',
    about: 'A member that starts on a copy is shown a token from before the copy (P9).',
    edits: [
      {
        file: COMPARISON,
        find: '{ process: report.process, lookAtMs: -Infinity }',
        replace: '{ process: report.process, lookAtMs: -Infinity, ownToken: known?.ownToken }',
      },
    ],
    world: 'buckets',
  },
  {
    name: 'awaited-member-agrees',
    about: 'A member that has not compared yet counts as agreeing (P9).',
    edits: [{ file: COMPARISON, find: "return 'awaited';", replace: "return 'untestable';" }],
    world: 'buckets',
  },
  {
    name: 'silent-member-agrees',
    about: 'A member whose reports have stopped still vouches for the bucket (P9).',
    edits: [
      {
        file: MAJORITY,
        find: '!isSilent && relations',
        replace: "(!isSilent || relation === 'same') && relations",
      },
    ],
    world: 'buckets',
  },
  {
    name: 'absent-token-counts-as-unwritten',
    about: 'A member counts as untestable although its token is absent (P9).',
    edits: [{ file: COMPARISON, find: "if (before === 'unwritten')", replace: 'if (false)' }],
    world: 'buckets',
  },
  {
    name: 'full-store-is-never-purged',
    about: 'Members that cannot write a token wait for ever.',
    edits: [{ file: COMPARISON, find: "peer.ownFinding ??= 'unwritten'", replace: 'void peer' }],
    world: 'buckets',
  },
  {
    name: 'dead-voter-on-a-copy-is-forgotten',
    about: 'Two members purge the old bucket as soon as the one that has moved is down (P9).',
    edits: [{ file: MAJORITY, find: "having('other').length > 0", replace: "heard('other').length > 0" }],
    world: 'buckets',
  },
  // The following bugs destroy nothing. They stop purges or raise alarms without a reason.
  {
    name: 'late-token-means-another-bucket',
    about: 'A listing that lags for a moment raises a critical alarm. All purges still finish.',
    edits: [{ file: COMPARISON, find: 'askedMs - sinceMs >= MISSING_AFTER_MS', replace: 'true' }],
  },
  {
    name: 'store-watch-gives-up',
    about: 'MEMBER_WITHOUT_STORE stays after the follower can reach the store again.',
    edits: [
      {
        file: WATCH,
        find: 'if (this.#deps.boundId() !== undefined)',
        replace: 'if (this.#deps.boundId() !== undefined && this.#duty.failure === undefined)',
      },
      { file: WATCH, find: 'this.#hasFoundMarker ? undefined :', replace: 'false ? undefined :' },
    ],
    world: 'buckets',
  },
  {
    name: 'member-without-the-marker-is-compared',
    about: 'One follower without its volume stops all purges.',
    edits: [{ file: TOKENS, find: '        watch.assertMarker(signal),', replace: '' }],
    world: 'buckets',
  },
  {
    name: 'proof-in-an-empty-bucket',
    about: 'A purge lists the empty bucket of a server that has lost its volume, and reports PURGED (P4).',
    edits: [
      {
        file: 'src/service/purge/streams/purge-job.ts',
        find: ', assertSameBucket(attempt.deletion)',
        replace: '',
      },
    ],
    world: 'buckets',
  },
  {
    name: 'replaced-token-is-removed',
    about:
      'The leader looks in vain for the first token of a restarted follower, and stops its purges for a moment.',
    edits: [
      {
        file: TOKENS,
        find: 'await put(keyOf(token));',
        replace:
          'await put(keyOf(token)); await store.deleteObject(keyOf(token.replace(/\\d+$/, (n) => n - 1)), { signal });',
      },
    ],
    world: 'buckets',
  },
  {
    name: 'search-follows-the-newest-token',
    about: 'Tokens that follow each other behind a cache count as one that stays absent.',
    edits: [{ file: COMPARISON, find: 'first !== token &&', replace: 'false &&' }],
    world: 'buckets',
  },
];
