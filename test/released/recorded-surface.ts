/** The part of the last release's surface that its user pages show. A program that follows those pages must keep working. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { REPOSITORY } from './build.js';
import type { Release } from './releases.js';

const FILE = new URL('recordings/surface.txt', import.meta.url);
const USER_PAGES = ['README.md', 'proto/INGEST_CLIENT.md', 'deploy', 'docs', ':!docs/internals'];

/** What has been removed on purpose since that release. The changelog has the step for each. */
const WITHDRAWN: ReadonlySet<string> = new Set();

export function recordedSurface(): string[] {
  const lines = readFileSync(FILE, 'utf8').trimEnd().split('\n');
  return lines.filter((line) => !WITHDRAWN.has(line));
}

/** Replaces the recording with those of the release's `lines` that its user pages show. */
export function recordSurface({ commit }: Release, lines: readonly string[]): void {
  const pages = execFileSync('git', ['grep', '-hI', '', commit, '--', ...USER_PAGES], {
    cwd: REPOSITORY,
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
  });
  const words = new Set([...(pages.match(/[\w-]+/g) ?? []), ...(pages.match(/\w+/g) ?? [])]);
  const shown = [...new Set(lines)].filter((line) => spellingsOf(line).some((name) => words.has(name)));
  writeFileSync(FILE, `${shown.sort().join('\n')}\n`);
}

/** The words by which a page may show the last name in a line of `surface.ts`. */
function spellingsOf(line: string): string[] {
  const [kind, subject = '', ...rest] = line.replace(/ VALUE$/, '').split(' ');
  const lastNameIn = (text: string): string =>
    text
      .replace('<never>', '')
      .match(/[\w-]+/g)
      ?.at(-1) ?? 'sexton';
  const name = lastNameIn(subject);
  switch (kind) {
    case 'flag': {
      // Most flags of `serve` are shown only by their variables, in deploy/sexton.env.example.
      const flag = lastNameIn(rest.at(-1) ?? subject);
      return [flag, flag.replace('--', 'SEXTON_').replaceAll('-', '_').toUpperCase()];
    }
    case 'command':
    case 'json':
    case 'exit':
      return [lastNameIn(rest.at(-1) ?? subject)];
    case 'variable':
      // The manual gives the rule by which a flag has a variable.
      return [name, name.replace('SEXTON_', '--').replaceAll('_', '-').toLowerCase()];
    case 'field':
      return [name, name.replaceAll(/_(\w)/g, (_, letter: string) => letter.toUpperCase())];
    case 'enum': {
      // The pages leave out the prefix, which has one word for each word of the enum's name.
      const prefixWords = subject.split('.').at(-2)?.match(/[A-Z]/g)?.length;
      return [name, name.split('_').slice(prefixWords).join('_')];
    }
    case 'metric':
      return [name, `${name}_bucket`];
    default:
      return [name];
  }
}
