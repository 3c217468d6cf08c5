/** CPU time and peak memory of programs that may be restarted. It takes samples, because the figures of a process end with it. */
import { cpuSecondsOf, residentMiB } from '../suite/processes.js';

interface Program {
  readonly pid?: number | undefined;
}

/** Elsewhere than on Linux, all figures are undefined. */
export class Usage {
  readonly #programs: () => readonly Program[];
  readonly #beganMs = performance.now();
  readonly #cpuSecondsByPid = new Map<number, number>();
  readonly #usedSeconds = new Map<Program, number>();
  #peakMiB: number | undefined;

  constructor(programs: () => readonly Program[]) {
    this.#programs = programs;
    this.sample();
    // The time that the processes have used until now does not count.
    this.#usedSeconds.clear();
  }

  get peakMiB(): number | undefined {
    return this.#peakMiB;
  }

  get busiestPercent(): number | undefined {
    return this.#percentOfCore(Math.max(...this.#usedSeconds.values()));
  }

  get totalPercent(): number | undefined {
    return this.#percentOfCore([...this.#usedSeconds.values()].reduce((sum, each) => sum + each, 0));
  }

  sample(): void {
    for (const program of this.#programs()) {
      const { pid } = program;
      if (pid === undefined) continue;
      const cpuSeconds = cpuSecondsOf([pid]);
      if (cpuSeconds === undefined) continue;
      const addedSeconds = cpuSeconds - (this.#cpuSecondsByPid.get(pid) ?? 0);
      this.#cpuSecondsByPid.set(pid, cpuSeconds);
      this.#usedSeconds.set(program, (this.#usedSeconds.get(program) ?? 0) + addedSeconds);
      this.#peakMiB = Math.max(this.#peakMiB ?? 0, residentMiB(pid) ?? 0);
    }
  }

  #percentOfCore(cpuSeconds: number): number | undefined {
    return this.#usedSeconds.size === 0
      ? undefined
      : (cpuSeconds * 100_000) / (performance.now() - this.#beganMs);
  }
}
