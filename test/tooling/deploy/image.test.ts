/**
 * The Dockerfile of the container image. There is no Docker daemon here to build the image. Therefore this
 * checks what a build would not check, and also what would make it fail: every copied path must exist and be
 * allowed by .dockerignore, and every npm script must exist.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { IMAGE_FLAGS } from '../../bench/systems/image-flags.js';
import { readDockerfile, readText, root, type Instruction } from './deploy-files.js';

const stages = readDockerfile('deploy/Dockerfile');
const instructions = stages.flat();
const runtime = stages.at(-1) ?? [];
const build = stages.at(-2) ?? [];

const texts = (from: readonly Instruction[], name: string) =>
  from.filter((instruction) => instruction.name === name).map((instruction) => instruction.text);
const last = (from: readonly Instruction[], name: string) => texts(from, name).at(-1) ?? '';
const execForm = (text: string) => JSON.parse(text) as string[];

describe('deploy/Dockerfile', () => {
  it('builds in one stage and runs in another, from a pinned base', () => {
    expect(stages).toHaveLength(3);
    const [base] = texts(instructions, 'ARG');
    expect(base).toMatch(/^NODE_IMAGE=node:\d+\.\d+-bookworm-slim$/);
    expect(texts(instructions, 'FROM')).toEqual(['${NODE_IMAGE} AS build', '${NODE_IMAGE} AS runtime']);
    expect(readText('deploy/Dockerfile')).not.toMatch(/:latest\b/);
  });

  it('uses a major version of Node that package.json allows', () => {
    const { engines } = JSON.parse(readText('package.json')) as { engines: { node: string } };
    const wanted = Number(/(\d+)/.exec(engines.node)?.[1]);
    const used = Number(/node:(\d+)/.exec(texts(instructions, 'ARG')[0] ?? '')?.[1]);
    expect(used).toBeGreaterThanOrEqual(wanted);
  });

  it('installs from the lock file, builds, and removes development dependencies', () => {
    const commands = texts(build, 'RUN').join(' && ');
    expect(commands).toMatch(/npm ci --ignore-scripts/);
    expect(commands).toMatch(/npm run build/);
    expect(commands).toMatch(/npm prune --omit=dev/);
    const { scripts } = JSON.parse(readText('package.json')) as { scripts: Record<string, string> };
    for (const [, script = ''] of commands.matchAll(/npm run ([a-z:]+)/g))
      expect(scripts).toHaveProperty([script]);
  });

  it('copies only what exists and what .dockerignore lets through', () => {
    const allowed = readText('.dockerignore')
      .split('\n')
      .filter((line) => line.startsWith('!'))
      .map((line) => line.slice(1));
    expect(readText('.dockerignore').split('\n')).toContain('*');
    const sources = texts(instructions, 'COPY')
      .filter((text) => !text.startsWith('--from='))
      .flatMap((text) => text.split(' ').slice(0, -1));
    expect(sources).not.toEqual([]);
    for (const source of sources) {
      expect(existsSync(path.join(root, source)), source).toBe(true);
      expect(allowed).toContain(source);
    }
    expect(allowed.filter((entry) => !sources.includes(entry))).toEqual([]);
  });

  it('copies everything that the program needs into the runtime stage: package type, modules, protos, page', () => {
    const copied = texts(runtime, 'COPY').join('\n');
    for (const needed of ['package.json', 'node_modules', 'proto', 'src/addons/page/browser', 'dist']) {
      expect(copied).toContain(`/app/${needed} `);
    }
  });

  it('runs as a numeric user that is not root and that owns the data directory', () => {
    const user = last(runtime, 'USER');
    expect(user).toMatch(/^[1-9]\d*:[1-9]\d*$/);
    const [uid] = user.split(':');
    expect(execForm(last(runtime, 'VOLUME'))).toEqual(['/var/lib/sexton']);
    // Group 0 is what a uid that belongs to no user gets.
    expect(texts(runtime, 'RUN').join('\n')).toContain(
      `install -d -o ${uid ?? ''} -g 0 -m 0770 /var/lib/sexton`,
    );
    expect(last(runtime, 'ENV')).toContain('SEXTON_DATA_DIR=/var/lib/sexton ');
    const names = runtime.map((instruction) => instruction.name);
    expect(names.slice(names.indexOf('USER')), 'nothing runs as root after USER').not.toContain('RUN');
  });

  it('has tini as process 1 and stops on SIGTERM, in exec form', () => {
    expect(execForm(last(runtime, 'ENTRYPOINT'))).toEqual([
      'tini',
      '--',
      'node',
      '--no-memory-reducer',
      '/app/dist/cli/main.js',
    ]);
    expect(execForm(last(runtime, 'CMD'))).toEqual(['serve']);
    expect(last(runtime, 'STOPSIGNAL')).toBe('SIGTERM');
    expect(texts(runtime, 'RUN').join('\n')).toMatch(/apt-get install -y --no-install-recommends tini\b/);
  });

  it('gives Node the flags with which the benchmarks measure', () => {
    const options = /NODE_OPTIONS=("[^"]*"|\S+)/.exec(texts(runtime, 'ENV').join('\n'))?.[1] ?? '';
    const entrypoint = execForm(last(runtime, 'ENTRYPOINT')).join(' ');
    expect(`${options} ${entrypoint}`.match(/--\w[^\s"]*/g)).toEqual(IMAGE_FLAGS);
  });

  it('checks the health of the node itself, in exec form', () => {
    const [, command = ''] = /CMD (\[.*\])$/.exec(last(runtime, 'HEALTHCHECK')) ?? [];
    expect(execForm(command)).toEqual([
      'node',
      'deploy/health-check.cjs',
      '127.0.0.1:7411',
      '127.0.0.1:7401',
    ]);
    expect(last(runtime, 'WORKDIR')).toBe('/app');
  });

  it('keeps no package lists in a layer', () => {
    for (const command of texts(runtime, 'RUN').filter((text) => text.includes('apt-get'))) {
      expect(command).toContain('rm -rf /var/lib/apt/lists/*');
    }
  });
});
