/** For how long each due purge, or each due sweep, has made no progress. `stall-watch.ts` lets the time pass. Pure. */
import type { Incarnation, StreamRecord } from '../catalog/types.js';
import { STALLED_AFTER_MS } from '../../shared/duty.js';
import { HOUR_MS } from '../../shared/time-units.js';
import type { StalledWork } from './purge-status.js';

/** The alarms about sessions judge each node. This limit catches the rest, such as a node that keeps restarting its deadline. */
const NODES_WAIT_MS_MAX = HOUR_MS;

export interface DueWork {
  readonly stream: StreamRecord;
  /** Any change of it is progress. */
  readonly step: string | number;
  /** `turn`: the work is queued, and the progress of any other counts for it. `alarm`: the cause has an alarm of its own. */
  readonly waitsFor: 'nothing' | 'turn' | 'nodes' | 'alarm';
  readonly lastError: string | undefined;
}

interface Idle {
  readonly step: DueWork['step'];
  /** The most pages that one attempt has listed. A retry that lists them again makes no progress. */
  pages: number;
  hasProgressed: boolean;
  ownMs: number;
  nodesMs: number;
}

export class IdleTimes {
  #watched = new Map<Incarnation, Idle>();
  /** The most pages since the last {@link passed}, for work that it has yet to see. Those of the last look do not count for the purge. */
  readonly #justListed = new Map<`${Incarnation} ${StreamRecord['state']}`, number>();
  #hasAnyProgressed = false;
  #stalled: readonly StalledWork[] = [];

  /** As of the last {@link passed}. */
  get stalled(): readonly StalledWork[] {
    return this.#stalled;
  }

  progressed(incarnation: Incarnation): void {
    this.#hasAnyProgressed = true;
    const idle = this.#watched.get(incarnation);
    if (idle !== undefined) idle.hasProgressed = true;
  }

  /** `pages`: of this attempt so far. */
  listed({ incarnation, state }: StreamRecord, pages: number): void {
    const key = `${incarnation} ${state}` as const;
    this.#justListed.set(key, Math.max(pages, this.#justListed.get(key) ?? 0));
    const idle = this.#watched.get(incarnation);
    if (idle === undefined || pages <= idle.pages) return;
    idle.pages = pages;
    this.progressed(incarnation);
  }

  /** Forgets all work that is not in `due`. */
  passed(elapsedMs: number, due: readonly DueWork[]): void {
    const watched = new Map<Incarnation, Idle>();
    const stalled: StalledWork[] = [];
    for (const work of due) {
      const { stream, waitsFor, lastError } = work;
      const idle = this.#after(elapsedMs, work);
      watched.set(stream.incarnation, idle);
      const waitsForNodes = waitsFor === 'nodes';
      const isLate = waitsForNodes ? idle.nodesMs >= NODES_WAIT_MS_MAX : idle.ownMs >= STALLED_AFTER_MS;
      if (isLate && waitsFor !== 'alarm')
        stalled.push({ stream, idleMs: idle.ownMs + idle.nodesMs, waitsForNodes, lastError });
    }
    this.#watched = watched;
    this.#stalled = stalled;
    this.#justListed.clear();
    this.#hasAnyProgressed = false;
  }

  #after(elapsedMs: number, { stream, step, waitsFor }: DueWork): Idle {
    const idle = this.#watched.get(stream.incarnation);
    const pages = this.#justListed.get(`${stream.incarnation} ${stream.state}`) ?? 0;
    const fresh: Idle = { step, pages, hasProgressed: false, ownMs: 0, nodesMs: 0 };
    if (idle?.step !== step) return fresh;
    if (idle.hasProgressed || (waitsFor === 'turn' && this.#hasAnyProgressed))
      return { ...fresh, pages: idle.pages };
    if (waitsFor === 'nodes') idle.nodesMs += elapsedMs;
    else if (waitsFor !== 'alarm') idle.ownMs += elapsedMs;
    return idle;
  }
}
