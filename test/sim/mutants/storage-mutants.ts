import type { Mutant } from './mutant.js';

export const STORAGE_MUTANTS: readonly Mutant[] = [
  {
    name: 'vote-not-persisted',
    about: 'The term is stored, but not the vote in it (Raft paper, figure 2; liferaft).',
    edits: [
      {
        file: 'src/service/storage/durable-node-storage.ts',
        find: 'const hardState = batch.hardState ?? this.#hardState;',
        replace: 'const hardState = { ...(batch.hardState ?? this.#hardState), votedFor: undefined };',
      },
    ],
  },
  {
    name: 'log-written-without-sync',
    about: 'The log is written without a sync, and a power failure loses acknowledged entries.',
    edits: [
      {
        file: 'src/service/storage/journal/journal.ts',
        find: 'await writeCopies(this.#files, record, this.#identity);',
        replace: 'void writeCopies(this.#files, record, this.#identity);',
      },
    ],
  },
  {
    name: 'journal-record-written-once',
    about:
      'A record has only one copy. A flipped bit in the last one looks like a torn write, and acknowledged entries are lost (S2).',
    edits: [
      {
        file: 'src/service/storage/journal/journal.ts',
        find: 'await Promise.all([write(first, copy), write(second, copy)]);',
        replace: 'await write(first, copy);',
      },
    ],
  },
  {
    name: 'journal-segment-reused-early',
    about: 'A segment is overwritten before its records are durable in the database (S2).',
    edits: [
      {
        file: 'src/service/storage/journal/journal.ts',
        find: 'this.#releasing = this.#deps.release(this.#lastSequence);',
        replace: 'this.#releasing = Promise.resolve();',
      },
    ],
  },
  {
    name: 'commit-index-beyond-its-record',
    about:
      'Each record of a split batch has the commit index of the whole batch. After a crash between them, the node never starts again.',
    edits: [
      {
        file: 'src/service/storage/journal/split-batch.ts',
        find: 'close(Math.min(hardState.commitIndex, entry.index - 1));',
        replace: 'close(hardState.commitIndex);',
      },
      {
        file: 'src/service/storage/journal/replay.ts',
        find: 'if (last === undefined) return false;',
        replace: 'if (last === undefined || lastIndex >= 0) return false;',
      },
    ],
  },
  {
    name: 'journal-copies-side-by-side',
    about:
      'The second copy of a record follows the first. One run of zeros removes both, and acknowledged entries with them (S2).',
    edits: [
      {
        file: 'src/service/storage/journal/layout.ts',
        find: '{ file: other(segment), block: block + fileBlocks / 2 }',
        replace: '{ file: segment, block: block + copyBlocks }',
      },
      {
        file: 'src/service/storage/journal/layout.ts',
        find: '(place.layout === LAYOUT.adjacent ? 2 : 1) * copyBlocks',
        replace: '2 * copyBlocks',
      },
    ],
  },
  {
    name: 'journal-length-not-checked',
    about: 'Journal files that were cut to the same length are accepted (S2).',
    edits: [
      {
        file: 'src/service/storage/journal/scan.ts',
        find: 'if (bytes.length !== fileBytes) {',
        replace: 'if (bytes.length === 0) {',
      },
    ],
  },
  {
    name: 'lost-log-accepted-without-proof',
    about:
      "A node starts without LevelDB's log, although the journal no longer reaches back to the tables (S2).",
    edits: [
      {
        file: 'src/service/storage/journal/scan.ts',
        find: 'const record = this.#records.get(next);',
        replace: 'const record = this.#records.get(next);\n      if (record === undefined) return wanted;',
      },
    ],
  },
  {
    name: 'applied-index-apart-from-its-effects',
    about: 'The applied index is written before its effects, and not with them (etcd 3.5.0 to 3.5.2; C4).',
    edits: [
      {
        file: 'src/service/storage/catalog-space.ts',
        find: 'await write(operations);',
        replace: 'await write(operations.slice(-1));\n    await write(operations);',
      },
    ],
  },
  {
    name: 'answered-before-the-commit',
    about:
      'An entry is applied, and its caller answered, as soon as this node has it on disk (Raft paper, §5.3).',
    edits: [
      {
        file: 'src/service/raft/reported-state.ts',
        find: 'return Math.min(this.#state.commitIndex, this.#state.log.persistedIndex);',
        replace: 'return this.#state.log.persistedIndex;',
      },
    ],
  },
  {
    name: 'applied-writes-missing-in-a-snapshot',
    about: 'A snapshot is taken of the database alone, and says that it has what is applied in memory (C4).',
    edits: [
      {
        file: 'src/service/storage/durable-node-storage.ts',
        find: 'const opened = await this.#inBothLanes(() => {',
        replace: 'const opened = await this.#logLane.run(() => {',
      },
      {
        file: 'src/service/storage/durable-node-storage.ts',
        find: 'const start = this.#log.startAt(view.appliedIndex);',
        replace: 'const start = this.#log.startAt(this.appliedIndex);',
      },
    ],
  },
  {
    name: 'applied-writes-not-read-on-their-way',
    about: 'Reads miss the applied writes that the database is just about to get.',
    edits: [
      {
        file: 'src/service/storage/unstored-catalog.ts',
        find: 'return this.#gathering.get(key) ?? this.#storing.get(key);',
        replace: 'return this.#gathering.get(key);',
      },
    ],
  },
  {
    name: 'request-index-not-rebuilt',
    about:
      'After a restart or a snapshot, a member does not find the requests in its pages, and executes one again.',
    edits: [
      {
        file: 'src/service/storage/history/paged-requests.ts',
        find: 'this.#index.add(hashRequestId(record, 0), number);',
        replace: '',
      },
    ],
  },
  {
    name: 'newest-page-overwritten',
    about: 'After a restart, a member takes its newest page of requests for empty, and overwrites it.',
    edits: [
      {
        file: 'src/service/storage/history/paged-records.ts',
        find: 'if (start > this.#newest) return undefined;',
        replace: 'if (start >= this.#newest) return undefined;',
      },
    ],
  },
  {
    name: 'log-cut-before-its-effects-are-stored',
    about: 'Entries leave the log while the database lacks their effects: a crash takes both.',
    edits: [
      {
        file: 'src/service/storage/durable-node-storage.ts',
        find: 'if (this.#catalog.storedIndex < upTo) await this.#catalogWriter.written();',
        replace: '',
      },
    ],
  },
  {
    name: 'chain-not-checked',
    about: 'Checksums of log entries are not compared when they are read (S1).',
    edits: [
      {
        file: 'src/service/storage/log/block-codec.ts',
        find: 'const isIntact = chain === chainOf(record, last);',
        replace: 'const isIntact = chainOf(record, last) >= 0;',
      },
    ],
  },
  {
    name: 'wiped-disk-votes-again',
    about:
      'A member with an emptied directory continues as the same voter (S6; pitfall of every name@address id).',
    edits: [
      {
        file: 'src/service/node/membership/identity.ts',
        find: 'if (known !== undefined && known !== peer.directoryId) {',
        replace: "if (known !== undefined && known === '') {",
      },
      {
        file: 'src/service/node/membership/bootstrap.ts',
        find: 'if (known === directoryId) return',
        replace: "if (known !== '') return",
      },
      {
        file: 'src/service/node/membership/identity.ts',
        find: '!membership.knownDirectories.has(peer.from)',
        replace: 'false',
      },
      {
        file: 'src/service/node/membership/bootstrap.ts',
        find: 'return id !== undefined && info.knownDirectories.get(each.id) === id;',
        replace: 'return id !== undefined;',
      },
    ],
  },
  {
    name: 'last-record-not-written-again',
    about:
      'A start relies on a journal record that only the page cache may have, because its sync had failed (S2).',
    edits: [
      {
        file: 'src/service/storage/directory/open-node-storage.ts',
        find: 'await Journal.rewriteLast(files, contents);',
        replace: '',
      },
    ],
    world: 'guarded',
  },
];
