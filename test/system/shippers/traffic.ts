/** The running shippers, each with both tunings, and what they have delivered. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Credentials } from '../parseable/parseable-node.js';
import { Background } from '../parseable/program.js';
import { rarely, untilTrue, Wrong } from '../parseable/waiting.js';
import type { World } from '../parseable/world.js';
import { LogFile, numbersOf } from './log-file.js';
import { countRows, selectLines } from './queries.js';
import type { Shipper, Tuning } from './shippers.js';

export interface Sender {
  readonly shipper: Shipper;
  readonly tuning: Tuning;
  readonly route: 'direct' | 'gateway';
  /** The second one is the stream that an incident deletes. */
  readonly streams: readonly string[];
}

/** Fluentd's pause after a long outage is minutes long. */
const ARRIVED_WITHIN_MS = 480_000;
/** Retries arrive out of order, and a query node sees events only after their upload. */
const QUIET_MS = { standalone: 60_000, distributed: 100_000 };
const QUIET_WITHIN_MS = 1_200_000;
const COUNT_EVERY_MS = 15_000;
/** As long as systemd waits before it kills a service. */
const STOPPED_WITHIN_MS = 90_000;

export function sendersOf(
  shippers: readonly Shipper[],
  routes: readonly Sender['route'][],
  hasSecondStream: boolean,
): readonly Sender[] {
  return shippers.flatMap((shipper) =>
    (['default', 'manual'] as const).flatMap((tuning) =>
      routes.map((route) => {
        const name = `${shipper.name}-${tuning}-${route}`.replaceAll('-', '_');
        return { shipper, tuning, route, streams: hasSecondStream ? [name, `${name}_deleted`] : [name] };
      }),
    ),
  );
}

export class Traffic {
  readonly log: LogFile;
  readonly #world: World;
  readonly #senders: readonly Sender[];
  readonly #directory: string;
  readonly #running: { readonly shipper: Shipper; readonly process: Background }[] = [];

  constructor(world: World, senders: readonly Sender[], directory: string) {
    this.#world = world;
    this.#senders = senders;
    this.#directory = directory;
    this.log = new LogFile(join(directory, 'events.txt'));
  }

  async createStreams(): Promise<void> {
    for (const { shipper, streams } of this.#senders)
      for (const stream of streams) {
        const headers = shipper.protocol === 'json' ? {} : { 'x-p-log-source': 'otel-logs' };
        const status = await this.#world.gateway.node.create(stream, headers);
        if (status !== 200) throw new Wrong(`the create of ${stream} got ${status}`);
      }
  }

  /** Resolves when each shipper has delivered the first event. `programs`: the paths, by the name of their variable. */
  async start(programs: Readonly<Record<string, string>>, credentials: Credentials): Promise<void> {
    const { gateway, deployment } = this.#world;
    const urls = { gateway: gateway.node.url, direct: deployment.ingestUrls.at(-1) ?? '' };
    this.log.write();
    for (const { shipper, tuning, route, streams } of this.#senders) {
      const directory = join(this.#directory, streams[0] ?? '');
      const settingsFile = join(directory, shipper.settingsFile);
      mkdirSync(directory);
      const target = { url: new URL(urls[route]), credentials, file: this.log.path, directory, streams };
      writeFileSync(settingsFile, shipper.settings(tuning, target));
      const program = programs[shipper.variable] ?? '';
      const log = join(directory, 'shipper.log');
      const started = new Background(program, shipper.args(settingsFile, directory), process.env, log);
      started.start();
      this.#running.push({ shipper, process: started });
    }
    await this.untilAllHaveArrived();
    this.log.startTrickle();
  }

  /** Resolves when SQL shows every line so far in each shipper's first stream. */
  async untilAllHaveArrived(): Promise<void> {
    for (const { shipper, streams } of this.#senders)
      await untilTrue(`${streams[0]} has all events so far`, rarely(ARRIVED_WITHIN_MS), async () => {
        return (
          new Set(numbersOf(await this.#rows(streams[0] ?? '', shipper.column))).size === this.log.written
        );
      });
  }

  reloadShippers(): void {
    for (const { shipper, process } of this.#running)
      if (shipper.reloadSignal !== undefined) process.signal(shipper.reloadSignal);
  }

  async restartShippers(): Promise<void> {
    this.#assertRunning();
    await Promise.all(this.#running.map(({ process }) => process.stop(STOPPED_WITHIN_MS)));
    for (const { process } of this.#running) process.start();
  }

  /** Writes no more events. Resolves to the numbers in each stream, once all have the last event and no more arrive. */
  async finish(ignored: readonly string[]): Promise<ReadonlyMap<string, readonly number[]>> {
    this.log.stopTrickle();
    const columns = new Map(
      this.#senders.flatMap(({ shipper, streams }) =>
        streams.map((stream) => [stream, shipper.column] as const),
      ),
    );
    for (const stream of ignored) columns.delete(stream);
    const arrived = new Map<string, readonly number[]>();
    const untilMs = performance.now() + ARRIVED_WITHIN_MS;
    let waiting = [...columns];
    do {
      await this.#untilQuiet(waiting.map(([stream]) => stream));
      for (const [stream, column] of waiting)
        arrived.set(stream, numbersOf(await this.#rows(stream, column)));
      waiting = waiting.filter(([stream]) => !arrived.get(stream)?.includes(this.log.written));
    } while (waiting.length > 0 && performance.now() < untilMs);
    return arrived;
  }

  async kill(): Promise<void> {
    this.log.stopTrickle();
    await Promise.all(this.#running.map(({ process }) => process.kill()));
  }

  /** Queries cost much CPU time, so this leaves complete streams alone. */
  async #untilQuiet(streams: readonly string[]): Promise<void> {
    const counts = new Map<string, number>();
    let changedMs = performance.now();
    await untilTrue(
      'no more events arrive',
      { withinMs: QUIET_WITHIN_MS, everyMs: COUNT_EVERY_MS },
      async () => {
        const startMs = performance.now();
        for (const stream of streams.filter((each) => counts.get(each) !== this.log.written)) {
          const count = await countRows(this.#world.deployment, stream);
          if (count !== counts.get(stream)) changedMs = performance.now();
          counts.set(stream, count);
        }
        return startMs - changedMs >= QUIET_MS[this.#world.deployment.kind];
      },
    );
  }

  #rows(stream: string, column: string): Promise<readonly string[]> {
    this.#assertRunning();
    return selectLines(this.#world.deployment, stream, column);
  }

  #assertRunning(): void {
    const ended = this.#running.find(({ process }) => !process.isRunning);
    if (ended !== undefined) throw new Wrong(`a shipper has ended; see ${ended.process.logFile}`);
  }
}
