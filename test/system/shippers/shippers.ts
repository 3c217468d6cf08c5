/** The shippers, and their settings as the files in deploy/shippers have them. */
import { parse, stringify } from 'yaml';
import { readText } from '../../tooling/deploy/deploy-files.js';
import type { Credentials } from '../parseable/parseable-node.js';
import { adapt } from '../runbooks/page.js';

/** `default` lacks the lines that end with a comment. */
export type Tuning = 'default' | 'manual';

export interface Target {
  readonly url: URL;
  readonly credentials: Credentials;
  /** The file that the shipper reads. */
  readonly file: string;
  /** For the shipper's own files. */
  readonly directory: string;
  /** Each gets every line of the file. */
  readonly streams: readonly string[];
}

export interface Shipper {
  readonly name: string;
  /** The heading of its column in the manual's table of answers. */
  readonly heading: string;
  /** It has the path of the program. */
  readonly variable: string;
  readonly protocol: 'json' | 'otlp-json';
  /** Where Parseable puts the line. */
  readonly column: string;
  /** With default settings, it loses nothing in an outage up to this long. */
  readonly retriesForMs: number;
  /** Undefined: by default it cannot reload its settings. */
  readonly reloadSignal?: NodeJS.Signals;
  readonly settingsFile: string;
  readonly settings: (tuning: Tuning, target: Target) => string;
  readonly args: (settingsFile: string, directory: string) => readonly string[];
}

export const PAGE = 'docs/parseable/shippers.md';
/** A line with a comment. If it opens a section, also the indented lines and the bracket or tag that closes it. */
const PROTECTION = /^( *)\S.* # .*\n(?:(?:\1 .*\n)+(?:\1(?:\)|<\/).*\n)?)?/gm;

/** The comment that opens a file. */
const INTRODUCTION = /^(?:#.*\n)+\n/;

/** The settings of that file, once for each stream. */
function blocksOf(name: string, tuning: Tuning, target: Target): string[] {
  const { url, credentials, file, directory, streams } = target;
  const { username, password } = credentials;
  const block = readText(`deploy/shippers/${name}`).replace(INTRODUCTION, '');
  const text = tuning === 'manual' ? block : block.replaceAll(PROTECTION, '');
  const examples = {
    '/var/log/web.log': file,
    '/var/lib/shipper': directory,
    'gateway-1': url.hostname,
    8080: url.port,
    USER: username,
    PASSWORD: password,
    LOGIN: btoa(`${username}:${password}`),
  };
  const used = Object.fromEntries(Object.entries(examples).filter(([example]) => text.includes(example)));
  return streams.map((stream) => adapt(text, { ...used, web: stream }));
}

/** Joins lists without repeating a name, and maps by their keys. */
function merged(one: unknown, other: unknown): unknown {
  if (Array.isArray(one) && Array.isArray(other)) return [...new Set([...one, ...other])];
  if (typeof one !== 'object' || typeof other !== 'object') return other ?? one;
  const both: Record<string, unknown> = { ...one };
  for (const [key, value] of Object.entries(other ?? {})) both[key] = merged(both[key], value);
  return both;
}

const yamlOf = (name: string, tuning: Tuning, target: Target): unknown =>
  blocksOf(name, tuning, target)
    .map((block): unknown => parse(block))
    .reduce(merged);

export const SHIPPERS: readonly Shipper[] = [
  {
    name: 'syslog-ng',
    heading: 'syslog-ng',
    variable: 'SEXTON_TEST_SYSLOG_NG',
    protocol: 'json',
    column: 'message',
    retriesForMs: Infinity,
    reloadSignal: 'SIGHUP',
    settingsFile: 'syslog-ng.conf',
    // The streams share their source, so that one could stall the other.
    settings: (tuning, target) =>
      blocksOf('syslog-ng.conf', tuning, target).reduce(
        (text, block, at) => text + (at === 0 ? block : block.replace(/^source .*\n/m, '')),
        '@version: 3.38\n',
      ),
    args: (settingsFile, directory) => [
      ...['--foreground', '--stderr', '--no-caps', `--cfgfile=${settingsFile}`],
      ...['persist-file', 'pidfile', 'control'].map((flag) => `--${flag}=${directory}/${flag}`),
    ],
  },
  {
    name: 'fluentd',
    heading: 'Fluentd',
    variable: 'SEXTON_TEST_FLUENTD',
    protocol: 'json',
    column: 'message',
    retriesForMs: Infinity,
    reloadSignal: 'SIGUSR2',
    settingsFile: 'fluent.conf',
    settings: (tuning, target) =>
      `<system>\nroot_dir ${target.directory}\n</system>\n${blocksOf('fluentd.conf', tuning, target).join('')}`,
    args: (settingsFile) => ['--no-supervisor', '--config', settingsFile],
  },
  {
    name: 'otelcol',
    heading: 'Collector',
    variable: 'SEXTON_TEST_OTELCOL',
    protocol: 'otlp-json',
    column: 'body',
    retriesForMs: 240_000,
    reloadSignal: 'SIGHUP',
    settingsFile: 'otelcol.yaml',
    settings: (tuning, target) => {
      // All Collectors would open the same port for their own metrics.
      const quiet = { service: { telemetry: { metrics: { level: 'none' } } } };
      return stringify(merged(yamlOf('otelcol.yaml', tuning, target), quiet));
    },
    args: (settingsFile) => [`--config=${settingsFile}`],
  },
  {
    name: 'fluent-bit',
    heading: 'Fluent Bit',
    variable: 'SEXTON_TEST_FLUENT_BIT',
    protocol: 'json',
    column: 'log',
    retriesForMs: 5_000,
    settingsFile: 'fluent-bit.yaml',
    settings: (tuning, target) => stringify(yamlOf('fluent-bit.yaml', tuning, target)),
    args: (settingsFile) => ['--config', settingsFile],
  },
];
