/** A cluster that `sexton cluster` manages on the hosts of a site, and a writer that uses it all the time. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { onTestFinished } from 'vitest';
import type { LeaderStatus } from '../../../src/client/index.js';
import { PROGRAM } from '../integration/processes.js';
import type { Host } from './host.js';
import { SUDO_USER } from './image.js';
import { type Site, startSite, STORE } from './site.js';
import { Writer } from './writer.js';

const KILLER = pathToFileURL(join(import.meta.dirname, 'kill-at-step.js')).href;
const KILLS_MAX = 60;

export class Cluster {
  readonly site: Site;
  readonly directory: string;

  private constructor(site: Site) {
    this.site = site;
    this.directory = join(site.operator.directory, '.config', 'sexton', 'cluster');
  }

  /** Its members will be on the first three hosts. The second one is reached through sudo. */
  static async init(name: string, hostCount: number): Promise<Cluster> {
    const cluster = new Cluster(await startSite(name, hostCount));
    await cluster.sexton(
      'cluster',
      'init',
      'sexton-1',
      `${SUDO_USER}@sexton-2`,
      'sexton-3',
      '--object-store',
      STORE,
    );
    return cluster;
  }

  startWriter(): Writer {
    const writer = new Writer(
      this.directory,
      this.site.hosts.map(({ name }) => name),
    );
    onTestFinished(() => writer[Symbol.asyncDispose]());
    return writer;
  }

  /** Returns stdout. Throws unless the command succeeds. */
  async sexton(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.site.operator.start(process.execPath, [PROGRAM, ...args]).ran;
    assert.equal(code, 0, `sexton ${args.join(' ')}\n${stdout}${stderr}`);
    return stdout;
  }

  /**
   * Kills `sexton cluster` before its first step, repeats it and kills it before the next one, and so on until it succeeds.
   * Throws if any attempt fails by itself. Returns the steps.
   */
  async killBeforeEachStep(...args: string[]): Promise<readonly string[]> {
    const startMs = performance.now();
    const passed: string[] = [];
    while (passed.length < KILLS_MAX) {
      const { code, stdout, stderr } = await this.site.operator.start(
        process.execPath,
        ['--import', KILLER, PROGRAM, 'cluster', ...args],
        {
          SEXTON_TEST_PASSED: JSON.stringify(passed),
          SEXTON_TEST_KILL_DELAY_MS: process.env['SEXTON_TEST_KILL_DELAY_MS'],
        },
      ).ran;
      const step = /^killed at: (.*)$/m.exec(stderr)?.[1];
      if (step === undefined) {
        assert.equal(code, 0, `${args.join(' ')}, after a kill at ${passed.at(-1)}\n${stdout}${stderr}`);
        console.log(
          `${args.join(' ')}: ${passed.length} kills in ${Math.round((performance.now() - startMs) / 1000)} s`,
        );
        return passed;
      }
      passed.push(step);
    }
    throw new Error(`${args.join(' ')} does not end:\n${passed.join('\n')}`);
  }

  editSettings(edit: (text: string) => string): void {
    const path = join(this.directory, 'settings.env');
    writeFileSync(path, edit(readFileSync(path, 'utf8')));
  }

  async leader(): Promise<LeaderStatus> {
    return JSON.parse(await this.sexton('status', '-o', 'json')) as LeaderStatus;
  }

  host(number: number): Host {
    return this.site.hosts[number - 1]!;
  }
}
