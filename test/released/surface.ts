/**
 * What programs can rely on, as lines of text: commands, flags, variables, exit statuses, RPCs, the client library, JSON fields,
 * metrics and routes. `recorded-surface.ts` says which lines of the last release this version must still have.
 */
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { loadSync } from '@grpc/proto-loader';
import { freePorts, type MemberProcess } from '../../src/addons/demo/local-cluster.js';
import type { SextonError } from '../../src/shared/errors.js';
import { checkoutFiles } from '../support/checkout-files.js';
import { startProcess } from '../support/run-process.js';
import { command, isServed, load, programOf, until } from './program.js';

/** Everything that needs no running member, except the client's types. */
export async function staticSurface(checkout: string): Promise<string[]> {
  const exported = Object.keys(await load<object>(checkout, 'client/index.js'));
  const commands = await commandsBelow(checkout, []);
  return [
    ...commands,
    ...(commands.includes('command sexton parseable gateway') ? await gatewayMetrics(checkout) : []),
    ...(await exitStatuses(checkout)),
    ...(await protocol(checkout)),
    ...exported.map((name) => `export ${name}`),
  ];
}

async function commandsBelow(checkout: string, path: readonly string[]): Promise<string[]> {
  const help = await command(checkout, [...path, '--help']);
  const section = (title: string): string =>
    new RegExp(`^${title}:\\n(( .*\\n)*)`, 'm').exec(help)?.[1] ?? '';
  const name = ['sexton', ...path].join(' ');
  const lines = [`command ${name}`];
  for (const [, short, long, value = ''] of section('Options').matchAll(
    /^ {2}(?:(-[\w-]+), )?(--[\w-]+)( <)?/gm,
  )) {
    lines.push(
      ...[short, long].flatMap((flag) =>
        flag === undefined ? [] : `flag ${name} ${flag}${value && ' VALUE'}`,
      ),
    );
  }
  for (const [, names = ''] of help.matchAll(/\[(SEXTON_[\w,\s]+)\]/g))
    lines.push(...names.split(/,\s+/).map((variable) => `variable ${variable}`));
  for (const [, child = ''] of section('Commands').matchAll(/^ {2}([\w-]+)/gm)) {
    if (child !== 'help') lines.push(...(await commandsBelow(checkout, [...path, child])));
  }
  return lines;
}

/** A gateway serves its metrics without a cluster and without a Parseable. */
async function gatewayMetrics(checkout: string): Promise<string[]> {
  const [port = 0] = await freePorts('127.0.0.1', 1);
  const flags = [`--listen=127.0.0.1:${port}`, '--node=http://127.0.0.1:1', '--endpoints=127.0.0.1:1'];
  const args = [programOf(checkout), 'parseable', 'gateway', ...flags];
  const { child, ran } = startProcess(process.execPath, args, undefined, {});
  const url = `http://127.0.0.1:${port}/sexton/metrics`;
  try {
    await until('the gateway serves its metrics', async () => {
      if (child.exitCode !== null) throw new Error(`the gateway has ended: ${(await ran).stderr}`);
      return isServed(url);
    });
    return metricsIn(await (await fetch(url)).text());
  } finally {
    child.kill('SIGKILL');
    await ran;
  }
}

async function exitStatuses(checkout: string): Promise<string[]> {
  const { EXIT_STATUS } = await load<{ EXIT_STATUS: Record<string, number> }>(checkout, 'shared/fatal.js');
  const { exitStatusOf } = await load<{ exitStatusOf: (error: unknown) => number }>(
    checkout,
    'cli/exit-status.js',
  );
  const errors = await load<{ REASONS: SextonError['reason'][]; SextonError: typeof SextonError }>(
    checkout,
    'shared/errors.js',
  );
  return [
    ...Object.entries(EXIT_STATUS).map(([name, status]) => `exit ${name} ${status}`),
    ...errors.REASONS.map(
      (reason) => `reason ${reason} exits ${exitStatusOf(new errors.SextonError(reason, ''))}`,
    ),
  ];
}

interface Descriptor {
  readonly field?: readonly { name: string; number: number; label: string; type: string; typeName: string }[];
  readonly value?: readonly { name: string; number: number }[];
}

async function protocol(checkout: string): Promise<string[]> {
  const root = join(checkout, 'proto');
  const files = checkoutFiles(join(root, 'sexton', 'v1')).map((file) => `sexton/v1/${file}`);
  const definitions = Object.entries(loadSync(files, { includeDirs: [root], keepCase: true }));
  return definitions.flatMap(([fullName, definition]) => {
    if (!fullName.startsWith('sexton.v1.')) return [];
    if (!('format' in definition)) {
      return Object.values(definition).map(
        ({ path, requestStream, responseStream }) =>
          `rpc ${path} ${requestStream ? 'stream' : 'one'} ${responseStream ? 'stream' : 'one'}`,
      );
    }
    const owner = fullName.slice('sexton.v1.'.length);
    const { field = [], value = [] } = definition.type as Descriptor;
    return [
      ...field.map(
        ({ name, number, label, type, typeName }) =>
          `field ${owner}.${name} ${number} ${typeName || type}${label === 'LABEL_REPEATED' ? '[]' : ''}`,
      ),
      ...value.map(({ name, number }) => `enum ${owner}.${name} ${number}`),
    ];
  });
}

/**
 * The types that the client library exports, with their own members. The compiler checks these lines ({@link typeChecks}), so that a
 * member may move to a base type.
 */
export async function clientTypes(checkout: string): Promise<string[]> {
  return exportedTypes(join(checkout, 'dist', 'client', 'index.d.ts'), undefined);
}

async function exportedTypes(file: string, wanted: readonly string[] | undefined): Promise<string[]> {
  const text = (await readFile(file, 'utf8')).replaceAll(/\/\*[^]*?\*\//g, '');
  const isWanted = (name: string): boolean => wanted?.includes(name) ?? true;
  const lines: string[] = [];
  for (const [, names, path = ''] of text.matchAll(/^export (?:type )?(?:\*|\{(.*)\}) from '(.*)\.js'/gm)) {
    const listed = names?.match(/\w+/g)?.filter(isWanted) ?? wanted;
    lines.push(...(await exportedTypes(join(dirname(file), `${path}.d.ts`), listed)));
  }
  const declarations = /^export (?:type|(?:interface|declare class)(?=.*\{\n([^]*?)^\}|)) (\w+)(<)?/gm;
  for (const [, body = '', name = '', generic] of text.matchAll(declarations)) {
    if (!isWanted(name)) continue;
    const type = generic === undefined ? name : `${name}<never>`;
    const members = [...body.matchAll(/^ {4}(?:readonly |get )?(\w+)[?:(<]/gm)].map(([, member]) => member);
    lines.push(
      `type ${type}`,
      ...members.filter((each) => each !== 'constructor').map((each) => `type ${type}['${each}']`),
    );
  }
  return lines;
}

/** A TypeScript module that compiles only if the client library at `library` has these types and members. */
export function typeChecks(library: string, lines: readonly string[]): string {
  const checks = lines.map((line, at) => `export type Check${at} = Api.${line.slice('type '.length)};`);
  return [`import type * as Api from ${JSON.stringify(library)};`, ...checks].join('\n');
}

const READING_COMMANDS = [
  'status',
  'health',
  'doctor',
  'member list',
  'stream list --state=ACTIVE,DELETED,PURGING,PURGED',
  'stream get web',
  'purge list',
  'session list',
  'audit',
  'policy get',
  'purge history',
  'usage',
  'usage web',
];
/** A leader that has started with paused purges does not have it. Its field in the protocol is recorded. */
const FIELD_OF_RUNNING_PURGES = '.oldestPendingAgeMs';
const ROUTES = ['/', '/livez', '/readyz', '/metrics', '/status/streams', '/status/events'];

/** Whether the version with this surface has the command. The second word is an argument if the first has no subcommands. */
function hasCommand(surface: readonly string[], [first, second]: readonly string[]): boolean {
  const name = `command sexton ${first}`;
  const isGroup = surface.some((line) => line.startsWith(`${name} `));
  return surface.includes(isGroup ? `${name} ${second}` : name);
}

/** What a member with the contents of a recording answers. `known`: the static surface, for the commands that this version has. */
export async function runningSurface(
  checkout: string,
  member: MemberProcess,
  known: readonly string[],
): Promise<string[]> {
  const lines: string[] = [];
  for (const text of READING_COMMANDS) {
    const args = text.split(' ');
    if (!hasCommand(known, args)) continue;
    // `doctor` ends with 1 or 2 if it has findings.
    const output = await command(
      checkout,
      [...args, `--endpoints=${member.endpoint}`, '--output=json'],
      [0, 1, 2],
    );
    lines.push(
      ...fieldsOf(documentsIn(output), '')
        .filter((path) => !path.endsWith(FIELD_OF_RUNNING_PURGES))
        .map((path) => `json ${args.slice(0, 2).join(' ')} ${path}`),
    );
  }
  for (const route of ROUTES) {
    const response = await fetch(member.httpUrl + route);
    if (response.ok) lines.push(`route ${route}`);
    if (route === '/metrics') lines.push(...metricsIn(await response.text()));
    else await response.body?.cancel();
  }
  return lines;
}

/** One document, or one on each line. */
export function documentsIn(output: string): unknown[] {
  const texts = /^\{.*\}$/m.test(output) ? output.trim().split('\n') : [output];
  return texts.map((text) => JSON.parse(text) as unknown);
}

function fieldsOf(value: unknown, path: string): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldsOf(item, `${path}[]`));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, item]) => [
    `${path}.${key}`,
    ...fieldsOf(item, `${path}.${key}`),
  ]);
}

function metricsIn(text: string): string[] {
  return [...text.matchAll(/^# TYPE (sexton_\w+ \w+)$/gm)].map(([, metric]) => `metric ${metric}`);
}
