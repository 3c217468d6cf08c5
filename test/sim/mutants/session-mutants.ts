import type { Mutant } from './mutant.js';

export const SESSION_MUTANTS: readonly Mutant[] = [
  {
    name: 'session-barrier-skipped',
    about: 'A purge begins immediately after its drain, although sessions may still upload (P3).',
    edits: [
      {
        file: 'src/service/node/leader/session-barrier.ts',
        find: '    if (this.#isFree(incarnation, wanted)) {',
        replace: '    if (incarnation > 0) {',
      },
    ],
  },
  {
    name: 'tombstone-taken-for-the-drain',
    about:
      'A purge begins when a helper has seen the tombstone, although its node still holds the stream (P3).',
    edits: [
      {
        file: 'src/service/node/leader/session-group.ts',
        find: 'this.#countsDeletes ? purge.tombstoneRevision : purge.drainRevision',
        replace: 'purge.tombstoneRevision',
      },
    ],
    world: 'parseable',
  },
  {
    name: 'expired-session-forgotten-at-once',
    about:
      'Uploads that a session allowed before it expired are not waited for (P3; thesis §6.3 has no such uploads).',
    edits: [
      {
        file: 'src/service/catalog/sessions/commands.ts',
        find: 'const settledAfterMs = nowMs + leaseLeftMs + before.uploadDeadlineMs;',
        replace: 'const settledAfterMs = nowMs;',
      },
      {
        file: 'src/service/node/leader/session-leases.ts',
        find: 'leaseOverMs(record, known, nowMs)) + record.uploadDeadlineMs',
        replace: 'leaseOverMs(record, known, nowMs))',
      },
    ],
  },
  {
    name: 'unknown-upload-taken-as-settled',
    about: 'A failed upload counts as not applied, although the store may still apply it (P3).',
    edits: [
      {
        file: 'src/client/ingest/ledger.ts',
        find: "    if (outcome === 'unknown') period.unknownUntilMs",
        replace: "    if (outcome === 'never') period.unknownUntilMs",
      },
    ],
  },
  {
    name: 'lease-that-is-not-sure',
    about: 'An upload begins although the lease may have expired while the node was paused (P3).',
    edits: [
      {
        file: 'src/client/ingest/ledger.ts',
        find: "    if (!this.leaseIsSure(leaseNowMs)) return { admitted: false, refusal: 'lease-unsure' };",
        replace: '',
      },
    ],
  },
  {
    name: 'refusal-by-a-deposed-leader',
    about: 'A leader that was deposed refuses a session without confirming its leadership (P3).',
    edits: [
      {
        file: 'src/service/node/leader/session-service.ts',
        find: '    await this.#rounds.answer();\n    return judge();',
        replace: '    return judge();',
      },
    ],
    world: 'relay',
  },
  {
    name: 'own-create-not-seen',
    about:
      'A session knows the stream that its client has created only when the watch shows it. The first file is discarded.',
    edits: [
      {
        file: 'src/client/ingest/ingest-session.ts',
        find: 'return this.#unseen.named(name) ?? this.#ledger.view.named(name);',
        replace: 'return this.#ledger.view.named(name);',
      },
    ],
  },
  {
    name: 'not-seen-taken-for-deleted',
    about: 'A session answers from its view, which may be behind, that a file may be discarded.',
    edits: [
      {
        file: 'src/client/ingest/ingest-session.ts',
        find: "      return stream.state === 'ACTIVE' ? stream : undefined;",
        replace: '      return this.#ledger.view.named(stream);',
      },
    ],
  },
  {
    name: 'old-tombstone-discards',
    about:
      'A tombstone that the watch shows late discards a file that arrived after the name was ACTIVE again.',
    edits: [
      {
        file: 'src/client/ingest/ingest-session.ts',
        find: 'throw present === undefined ? reason : revivedError(reason, present);',
        replace: 'throw reason;',
      },
    ],
  },
];
