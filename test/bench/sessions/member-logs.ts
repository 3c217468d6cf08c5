/** Reads elections and expired sessions from the members' logs, because an overloaded cluster does not answer questions. */
import { closeSync, openSync, readFileSync } from 'node:fs';

export interface LoggedFacts {
  /** The winner of the latest election. */
  readonly leaderId: number | undefined;
  readonly elections: number;
  readonly expiredSessions: number;
}

interface LogLine {
  readonly event?: string;
  readonly msg?: string;
  readonly role?: string;
  readonly term?: number;
}

export class MemberLogs {
  readonly #logs: { readonly id: number; readonly descriptor: number; unfinishedLine: string }[];
  readonly #leaderIdByTerm = new Map<number, number>();
  #expiredSessions = 0;

  constructor(members: readonly { readonly id: number; readonly logFile: string }[]) {
    this.#logs = members.map(({ id, logFile }) => ({
      id,
      descriptor: openSync(logFile, 'a+'),
      unfinishedLine: '',
    }));
  }

  /** The counts begin with the start of the cluster. */
  read(): LoggedFacts {
    for (const log of this.#logs) {
      // A descriptor keeps its position. This therefore reads only what is new.
      const lines = (log.unfinishedLine + readFileSync(log.descriptor, 'utf8')).split('\n');
      log.unfinishedLine = lines.pop() ?? '';
      for (const line of lines.filter((text) => /"(leader|session\.expired)"/.test(text))) {
        const { event, msg, role, term = 0 } = JSON.parse(line) as LogLine;
        if (event === 'session.expired') this.#expiredSessions += 1;
        if (msg === 'role' && role === 'leader') this.#leaderIdByTerm.set(term, log.id);
      }
    }
    return {
      leaderId: this.#leaderIdByTerm.get(Math.max(...this.#leaderIdByTerm.keys())),
      elections: this.#leaderIdByTerm.size,
      expiredSessions: this.#expiredSessions,
    };
  }

  close(): void {
    for (const { descriptor } of this.#logs.splice(0)) closeSync(descriptor);
  }
}
