/** The machines of the writers: one for each form. Each has a spool of files, which outlasts its processes. */
import { ProcessScope } from '../process-scope.js';
import type { Stage } from '../scenes/stage.js';
import { SimulatedClock } from '../simulated-clock.js';
import { WRITER_FORMS, type SpooledFile } from './writer-forms.js';

export class Writers {
  readonly #stage: Stage;
  readonly #onDiscarded: (host: string, file: SpooledFile) => void;
  readonly #machines = WRITER_FORMS.map((form) => ({ form, files: new Set<SpooledFile>() }));
  readonly #kills: (() => void)[] = [];
  #files = 0;
  #starts = 0;

  constructor(stage: Stage, onDiscarded: (host: string, file: SpooledFile) => void) {
    this.#stage = stage;
    this.#onDiscarded = onDiscarded;
  }

  /** Gives each writer a file for this name. */
  hand(streamName: string): void {
    for (const { files } of this.#machines) files.add({ streamName, fileName: `file-${++this.#files}.log` });
  }

  /** Without a name: for any stream. */
  hasWaiting(name?: string): boolean {
    return this.#machines.some(({ files }) =>
      [...files].some(({ streamName }) => streamName === (name ?? streamName)),
    );
  }

  /** Does nothing if they are running. */
  start(): void {
    if (this.#kills.length > 0) return;
    const stage = this.#stage;
    this.#starts++;
    for (const { form, files } of this.#machines) {
      const { host, principal } = form;
      const label = `${host}.${this.#starts}`;
      const scope = new ProcessScope(label);
      const transport = stage.transport(host, scope, principal);
      transport.onKeepAliveRefused = ({ message }) =>
        stage.trace.write(host, `keep-alive refused: ${message}`);
      this.#kills.push(() => {
        scope.kill();
        transport.die();
      });
      form
        .run({
          host,
          endpoints: stage.endpoints,
          transport,
          clock: new SimulatedClock(stage.scheduler, scope),
          random: stage.random.fork(label),
          uploader: stage.bucket.uploader(scope, host),
          spool: {
            waiting: () => [...files],
            stored: (file) => void files.delete(file),
            discard: (file) => {
              files.delete(file);
              this.#onDiscarded(host, file);
            },
          },
          note: (text) => stage.trace.write(host, text),
        })
        .catch((error: unknown) => stage.loop.surprised(error));
    }
  }

  kill(): void {
    for (const kill of this.#kills.splice(0)) kill();
  }
}
