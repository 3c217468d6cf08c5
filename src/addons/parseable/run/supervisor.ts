/** Keeps the parts of `sexton parseable run` running, each as a process. */
import { backoffMs } from '../../../shared/backoff.js';
import type { ChildProgram } from '../../../shared/child-program.js';
import { type Clock, sleep } from '../../../shared/clock.js';
import { EXIT_STATUS } from '../../../shared/fatal.js';
import type { Random } from '../../../shared/random.js';
import { MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';

export type PartName = 'member' | 'helper' | 'gateway';
export type Part = Pick<ChildProgram, 'start' | 'stop' | 'exited' | 'describeEnd'>;

const BACKOFF = { initialMs: 250, maxMs: 15 * SECOND_MS };
/** After a run of this length, the backoff begins again. */
const STEADY_MS = MINUTE_MS;
/** A part validates its settings within this time after the command has started it. */
const STARTING_MS = 30 * SECOND_MS;
/** Longer than the gateway's default wait for requests in flight. */
const STOP_TIMEOUT_MS = 40 * SECOND_MS;

/** They mean a wrong setting at the first start. Later their cause may pass. */
const WRONG_AT_START: ReadonlySet<number> = new Set([
  EXIT_STATUS.REFUSED,
  EXIT_STATUS.DATA_DIRECTORY_LOCKED,
  EXIT_STATUS.PORT_IN_USE,
  EXIT_STATUS.OBJECT_STORE_UNUSABLE,
]);
const WRONG_SETTING: ReadonlySet<number> = new Set([
  EXIT_STATUS.INVALID_INPUT,
  EXIT_STATUS.CONFIG,
  EXIT_STATUS.WRONG_DATA_DIRECTORY,
  EXIT_STATUS.DATA_DIRECTORY_UNUSABLE,
]);
/** A file or a directory may be on a mount that comes late. While the gateway serves, another part therefore tries again. */
const MAY_BE_LATE: ReadonlySet<number> = new Set([
  EXIT_STATUS.INVALID_INPUT,
  EXIT_STATUS.DATA_DIRECTORY_UNUSABLE,
]);
/** A restart would not help, and may hide the cause (`deploy/systemd/sexton.service`), unless the volume was only full or read-only. */
const MEMBER_LOST: ReadonlySet<number> = new Set([
  EXIT_STATUS.STORAGE_DAMAGED,
  EXIT_STATUS.STORAGE_WRITE_FAILED,
  EXIT_STATUS.MEMBER_WIPED,
  EXIT_STATUS.CATALOG_DIVERGED,
  EXIT_STATUS.MEMBER_REMOVED,
  EXIT_STATUS.COMMITTED_ENTRIES_LOST,
  EXIT_STATUS.DISK_SET_BACK,
  EXIT_STATUS.PROGRAM_TOO_OLD,
]);

export interface SupervisorDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly warn: (text: string) => void;
  /** Otherwise clients depend on the gateway, and nobody may be watching: the machine may have restarted. */
  readonly isFirstStart: boolean;
}

export class Supervisor {
  readonly #deps: SupervisorDeps;
  readonly #parts = new Map<PartName, Part>();
  readonly #replaced = new Set<Part>();
  readonly #stop = new AbortController();
  #status: number = EXIT_STATUS.OK;

  constructor(deps: SupervisorDeps) {
    this.#deps = deps;
  }

  /** Aborts when the command must end. */
  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /** The exit status of the command. */
  get status(): number {
    return this.#status;
  }

  /** Runs a part until {@link signal} aborts, or until it fails in a way that needs an operator. It replaces a part of the same name. */
  async keep(name: PartName, part: Part): Promise<void> {
    const { clock, random, warn, isFirstStart } = this.#deps;
    const replaced = this.#parts.get(name);
    if (replaced !== undefined) {
      this.#replaced.add(replaced);
      await replaced.stop(STOP_TIMEOUT_MS);
    }
    this.#parts.set(name, part);
    const isOver = (): boolean => this.signal.aborted || this.#replaced.has(part);
    const firstMs = clock.monotonicMs();
    for (let ends = 1; !isOver(); ends++) {
      const startMs = clock.monotonicMs();
      part.start();
      const info = await part.exited;
      const endMs = clock.monotonicMs();
      if (isOver()) return;
      warn(`the ${name} ${await part.describeEnd(info)}`);
      const status = info.code ?? EXIT_STATUS.ERROR;
      // A locked directory means that another copy of the command is running.
      const isWatched =
        endMs - firstMs < STARTING_MS && (isFirstStart || status === EXIT_STATUS.DATA_DIRECTORY_LOCKED);
      const isWrong = WRONG_SETTING.has(status) || (isWatched && WRONG_AT_START.has(status));
      // An operator who is setting Sexton up sees a wrong setting. Otherwise ingestion comes first.
      const endsCommand = (isWrong && isWatched) || name === 'gateway' || !this.#parts.has('gateway');
      // Without a gateway, the first start has not got far, and an operator is waiting for its result.
      if (info.volume !== undefined && this.#parts.has('gateway')) {
        const until = info.volume === 'full' ? 'there is space' : 'it can be written';
        warn(
          `the volume of --data-dir is ${info.volume}. The ${name} recovers by itself as soon as ${until}`,
        );
      } else if ((isWrong || MEMBER_LOST.has(status)) && (endsCommand || !MAY_BE_LATE.has(status))) {
        this.#status = status;
        if (endsCommand) this.end();
        else warn(`the ${name} stays down until you start this command again; the gateway keeps running`);
        return;
      }
      if (endMs - startMs >= STEADY_MS) ends = 1;
      const waitMs = backoffMs(BACKOFF, ends, random);
      warn(`the ${name} starts again in ${(waitMs / SECOND_MS).toFixed(1)} s`);
      await sleep(clock, waitMs, this.signal);
    }
  }

  /** Restarts nothing from now on. */
  end(): void {
    this.#stop.abort(new Error('the command ends'));
  }

  /**
   * The gateway keeps serving while the helper stops. Only the member outlasts it, because the gateway closes its session there:
   * otherwise purges would wait for that session to expire.
   */
  async stopParts(): Promise<void> {
    this.end();
    const stop = async (name: PartName) => this.#parts.get(name)?.stop(STOP_TIMEOUT_MS);
    await stop('helper');
    await stop('gateway');
    await stop('member');
  }
}
