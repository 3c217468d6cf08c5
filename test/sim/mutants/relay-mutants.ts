import type { Mutant } from './mutant.js';

const CALL = 'src/service/server/sessions/keep-alive-call.ts';
const RELAY = 'src/service/server/sessions/keep-alive-relay.ts';
const WIRE = 'src/service/server/sessions/relay-call.ts';
const SERVICE = 'src/service/node/leader/session-service.ts';

export const RELAY_MUTANTS: readonly Mutant[] = [
  {
    name: 'member-grants-a-lease',
    about: 'A member without a leader repeats its last answer instead of holding the frame (P3).',
    edits: [
      {
        file: RELAY,
        find: 'held.answer.resolve(outcome);',
        replace: 'held.answer.resolve((this[held.received.frame.sessionId] = outcome));',
      },
      {
        file: RELAY,
        find: '      else if (received.receivedMs > oldestMs)',
        replace: `      else if (!cluster.leaderHint() && this[received.frame.sessionId] && received.frame.takenUp.length > 0)
        answer.resolve({ ...this[received.frame.sessionId], sequence: received.frame.sequence });
      else if (received.receivedMs > oldestMs)`,
      },
    ],
    world: 'relay',
  },
  {
    name: 'lease-without-a-round',
    about: 'A leader that was deposed without noticing grants a lease (P3).',
    edits: [
      {
        file: SERVICE,
        find: '    await this.#rounds.answer();\n    // The session may',
        replace: '    // The session may',
      },
    ],
    world: 'relay',
  },
  {
    name: 'held-time-ignored',
    about: 'A frame that a member has held replaces a newer report (P3).',
    edits: [{ file: WIRE, find: 'heldMs: heldMs + transitMs,', replace: 'heldMs: transitMs,' }],
    world: 'relay',
  },
  {
    name: 'transit-time-ignored',
    about: 'A frame in a late batch replaces a newer report (P3).',
    edits: [{ file: WIRE, find: 'heldMs: heldMs + transitMs,', replace: 'heldMs,' }],
    world: 'relay',
  },
  {
    name: 'report-from-before-the-election',
    about: 'A new leader acts on a held report, although its predecessor has acknowledged a newer one (P3).',
    edits: [{ file: SERVICE, find: 'if (receivedMs < this.#sinceMs) {', replace: 'if (false) {' }],
    world: 'relay',
  },
  {
    name: 'answers-of-a-batch-mixed-up',
    about: 'A holder gets the answer to the frame of another one.',
    edits: [{ file: WIRE, find: 'answers.map(fromAnswer)', replace: 'answers.map(fromAnswer).reverse()' }],
    world: 'relay',
  },
  {
    name: 'relayed-frame-without-its-owner',
    about: 'A principal reports for the session of another one through a follower.',
    edits: [{ file: WIRE, find: 'by: owner,', replace: 'by: undefined,' }],
    world: 'relay',
  },
  {
    name: 'relayed-frame-without-its-scope',
    about: 'A limited principal loses its session at a follower, because its limits seem to have grown.',
    edits: [{ file: WIRE, find: 'scope: isLimited ?', replace: 'scope: false ?' }],
    world: 'relay',
  },
  {
    name: 'batch-waits-for-a-deposed-leader',
    about: 'Frames stay with a frozen leader although its successor is known.',
    edits: [{ file: RELAY, find: 'if (receiver !== leader?.id) batch.abort();', replace: 'void receiver;' }],
    world: 'relay',
  },
  {
    name: 'failed-batch-ends-its-calls',
    about: 'A change of leader makes the whole fleet reconnect.',
    edits: [{ file: RELAY, find: '!ASK_AGAIN.has(outcome.reason)', replace: 'true' }],
    world: 'relay',
  },
  {
    name: 'objection-not-repeated',
    about: 'A new leader hears of an objection only with the next regular frame (P14).',
    edits: [{ file: CALL, find: "frame.objection === '' ?", replace: 'true ?' }],
    world: 'relay',
  },
];
