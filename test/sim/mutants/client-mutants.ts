import type { Mutant } from './mutant.js';

/** They need worlds in which calls share streams. */
export const CLIENT_MUTANTS: readonly Mutant[] = [
  {
    name: 'shared-call-without-its-request-id',
    about: 'A call in a shared stream has no request id. A repetition is executed again (T1).',
    edits: [
      {
        file: 'src/client/transport/call-streams.ts',
        find: '?.call(method, codec.requestSerialize(request), settings);',
        replace: "?.call(method, codec.requestSerialize({ ...request, requestId: '' }), settings);",
      },
    ],
    withinSeeds: 100,
  },
  {
    name: 'sent-call-taken-as-unsent',
    about: 'After its stream broke, a call that was sent counts as never sent (X2).',
    edits: [
      {
        file: 'src/client/transport/call-multiplexer.ts',
        find: '({ wasSent }) => (wasSent ? sent : unsent)',
        replace: '({ wasSent }) => (wasSent ? unsent : sent)',
      },
    ],
    withinSeeds: 1_000,
  },
];
