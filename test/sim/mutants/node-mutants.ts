import type { Mutant } from './mutant.js';

export const NODE_MUTANTS: readonly Mutant[] = [
  {
    name: 'call-ahead-of-the-floor',
    about: 'A call is proposed before the first leader has raised the feature level (S9).',
    edits: [
      {
        file: 'src/service/node/calls/command-calls.ts',
        find: 'await this.#awaitFloor(options);',
        replace: 'void 0;',
      },
    ],
  },
  {
    name: 'acknowledged-before-the-fsync',
    about: 'Entries count as durable when their write begins (NATS JetStream, Jepsen 2025).',
    edits: [
      {
        file: 'src/service/node/driver/log-writer.ts',
        find: 'await this.#deps.storage.appendLog(batch);',
        replace: 'void this.#deps.storage.appendLog(batch);',
      },
    ],
  },
  {
    name: 'unknown-outcome-told-as-failure',
    about:
      'After a change of leader, a proposal is reported as not proposed (hashicorp/raft ErrLeadershipLost).',
    edits: [
      {
        file: 'src/service/node/driver/proposals.ts',
        find: "pending.reject(unknownOutcome('the leader changed'));",
        replace: 'pending.reject(noLeader());',
      },
      {
        file: 'src/service/node/driver/proposals.ts',
        find: "pending.reject(unknownOutcome('the deadline passed'));",
        replace: 'pending.reject(noLeader());',
      },
    ],
  },
  {
    name: 'read-before-it-is-applied',
    about: 'A read is served when its index is confirmed, but not applied yet (etcd #20418).',
    edits: [
      {
        file: 'src/service/node/driver/reads.ts',
        find: 'if (this.#deps.appliedIndex() >= index) {',
        replace: 'if (index >= 0) {',
      },
    ],
  },
  {
    name: 'held-entries-applied-after-a-snapshot',
    about: 'A follower installs a snapshot while committed entries wait to be applied (etcd #18055).',
    edits: [
      {
        file: 'src/service/node/driver/apply-pacer.ts',
        find: 'this.flush();\n    return this.#deps.applier.idle();',
        replace: 'return this.#deps.applier.idle();',
      },
    ],
  },
  {
    name: 'stamped-by-the-own-clock',
    about: "Entries get the time of the leader's machine, and one clock is wrong by hours (C3).",
    edits: [
      {
        file: 'src/service/node/time/cluster-clock.ts',
        find: 'const timeMs = agreedTimeMs({ knownMs, members: members.length, heldMs });',
        replace: 'const timeMs = heldMs === 0 ? undefined : ownMs;',
      },
    ],
  },
];
