/** Takes machines away and brings them back, and knows who has been away since when. */
import { Machine } from '../machine.js';
import type { Helper } from '../parseable/helper.js';
import type { ParseableNode } from '../parseable/node.js';
import type { Stage } from '../scenes/stage.js';
import type { Absence } from './plan.js';

export type Absentee = Helper | ParseableNode | Machine;

export class Absentees {
  readonly #stage: Stage;
  readonly #hosts: readonly string[];
  readonly #away = new Map<Absentee, { readonly how: Absence['how']; readonly sinceMs: number }>();

  /** `hosts`: all hosts of the network. */
  constructor(stage: Stage, hosts: readonly string[]) {
    this.#stage = stage;
    this.#hosts = hosts;
  }

  get all(): readonly Absentee[] {
    return [...this.#away.keys()];
  }

  has(who: Absentee): boolean {
    return this.#away.has(who);
  }

  /** 0: it is there. */
  awayMs(who: Absentee): number {
    const { nowMs } = this.#stage.scheduler;
    return nowMs - (this.#away.get(who)?.sinceMs ?? nowMs);
  }

  leave(who: Absentee, how: Absence['how']): void {
    this.#stage.note(`${who.host} is ${how}`);
    this.#away.set(who, { how, sinceMs: this.#stage.scheduler.nowMs });
    if (how === 'cut off') this.#rewire();
    else if (how === 'frozen') who.pause();
    else if (who instanceof Machine) who.crash('process');
    else who.kill();
  }

  comeBack(who: Absentee): void {
    const { how } = this.#away.get(who)!;
    this.#stage.note(`${who.host} is back`);
    this.#away.delete(who);
    if (how === 'cut off') this.#rewire();
    else if (how === 'frozen') who.resume();
    else who.start();
  }

  /** A machine that is cut off still reaches the bucket. */
  #rewire(): void {
    const { network } = this.#stage;
    network.healAll();
    for (const [{ host }, { how }] of this.#away) {
      if (how !== 'cut off') continue;
      for (const other of this.#hosts) {
        network.cut(host, other);
        network.cut(other, host);
      }
    }
  }
}
