/** A cluster of processes on this machine, of Sexton or of its peer. */
import type { Target } from './bench-client.js';

export interface Member {
  readonly id: number;
  /** `host:port` for clients. */
  readonly endpoint: string;
  /** Undefined while the process does not run. */
  readonly pid: number | undefined;
  start(): void;
  /** SIGKILL. */
  kill(): Promise<void>;
}

export interface System {
  readonly name: string;
  /** For a client in another process. */
  readonly target: Target;
  readonly members: readonly Member[];
  leader(): Promise<Member>;
  /** Resolves when every member has everything that is committed. */
  caughtUp(): Promise<void>;
}

/** The process ids of the members that run. */
export function pidsOf(system: System): number[] {
  return system.members.map(({ pid }) => pid).filter((pid) => pid !== undefined);
}

export function startAll(system: System): void {
  for (const member of system.members) member.start();
}

export async function killAll(system: System): Promise<void> {
  await Promise.all(system.members.map((member) => member.kill()));
}
