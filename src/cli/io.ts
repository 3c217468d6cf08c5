/**
 * The parts of the process that a command may use. They are arguments, so that tests can run commands without a
 * process.
 */
import type { Command } from 'commander';

export interface CliIo {
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /**
   * Resolves when the reader of stdout has caught up. Long listings wait for it; otherwise memory would grow without
   * limit.
   */
  readonly drained: () => Promise<void>;
  /** Writes bytes unchanged to stdout. Resolves when more can be written. */
  readonly stdoutBytes: (bytes: Uint8Array) => Promise<void>;
  /** The command that runs, with its flags. `runCli` sets it. */
  command?: Command;
  readonly env: NodeJS.ProcessEnv;
  /** stdout is a terminal. Colours and in-place updates are used only there. */
  readonly isTerminal: boolean;
  /** stderr is a terminal. Progress is shown only there. */
  readonly isErrorTerminal: boolean;
  /** The size of the terminal, which may change while a command runs. */
  readonly columns: number;
  readonly rows: number;
  /**
   * Asks a question on the terminal, and resolves with the answer; '' = none. Undefined: there is no terminal with somebody who
   * could answer.
   */
  readonly ask: ((question: string) => Promise<string>) | undefined;
  /** Aborted when the process must stop; stop-signal.ts lists the causes. */
  readonly interrupt: AbortSignal;
}

/** The maximum width of a table; 0 = no limit, for pipes and files. */
export function tableColumns(io: CliIo): number {
  return io.isTerminal ? io.columns : 0;
}
