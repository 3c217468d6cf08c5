/** One member under a fleet, and what a scene can do to it. */
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import type { MemberProcess } from '../../../src/addons/demo/local-cluster.js';
import { errorText } from '../../../src/shared/error-text.js';
import { pemPath } from '../../support/tls/files.js';
import type { Build } from '../systems/builds.js';
import { withProgram } from '../../support/with-program.js';
import type { Stage } from './stage.js';

/** As in the systemd unit. */
const STOP_TIMEOUT_MS = 60_000;
const PROBE_TIMEOUT_MS = 5_000;
const READY = 'status 200';

export class Member {
  readonly id: number;
  readonly #stage: Stage;
  readonly #template: MemberProcess;
  #process: MemberProcess;
  #shouldRun = false;

  constructor(stage: Stage, template: MemberProcess) {
    this.id = template.id;
    this.#stage = stage;
    this.#template = template;
    this.#process = template;
    stage.cleanup.add(() => this.kill());
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  start({ program }: Build): void {
    this.#stage.throwIfEnded();
    const accessLog = join(this.#stage.directory, `access-${this.id}.log`);
    this.#process = withProgram(this.#template, program, [`--access-log=${accessLog}`]);
    this.#shouldRun = true;
    this.#process.start();
    this.#stage.inBackground(this.#failOnCrash());
  }

  async kill(): Promise<void> {
    this.#shouldRun = false;
    await this.#process.kill();
  }

  async stop(): Promise<void> {
    this.#shouldRun = false;
    const end = await this.#process.stop(STOP_TIMEOUT_MS);
    if (end.code !== 0) this.#stage.say(`member ${this.id} ${await this.#process.describeEnd(end)}`);
  }

  async freeze(durationMs: number): Promise<void> {
    this.#process.signal('SIGSTOP');
    await this.#stage.sleep(durationMs);
    this.#process.signal('SIGCONT');
  }

  /** Resolves when `/readyz` succeeds, and reports each change of its answer. */
  async ready(): Promise<void> {
    let previous = '';
    await this.#stage.until(async () => {
      const answer = await this.#probe();
      if (answer !== previous) this.#stage.say(`/readyz of member ${this.id}: ${answer}`);
      previous = answer;
      return answer === READY;
    });
  }

  #probe(): Promise<string> {
    const { host, httpPort } = this.#process.options;
    const options = { ca: readFileSync(pemPath('authority')), signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) };
    return new Promise((resolve) => {
      get(`https://${host}:${httpPort}/readyz`, options)
        .on('response', (response) => resolve(`status ${response.resume().statusCode}`))
        .on('error', (error) => resolve(errorText(error)));
    });
  }

  async #failOnCrash(): Promise<void> {
    const end = await this.#process.exited;
    if (this.#shouldRun) throw new Error(`member ${this.id} ${await this.#process.describeEnd(end)}`);
  }
}
