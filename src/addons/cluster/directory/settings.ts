/** Reads and writes `settings.env` and the files `HOST.env` of a cluster directory. No message quotes a value. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseVariables } from '../../../shared/env-file.js';
import { invalidArgument } from '../../../shared/errors.js';
import { decodeText, FileProblem, readUserFile } from '../../../shared/user-file.js';
import { validateWebhookSetting } from '../../webhook/webhook-url.js';
import { type Host, hostText, parseHosts } from '../host.js';
import { GRPC_PORT } from '../layout.js';
import { envFileText, isGenerated, TAKE_OVER, type Variables } from '../member-env.js';
import { SETTINGS_FILE } from './location.js';

const CLUSTER_NAME = /^[A-Za-z0-9][\w.-]{0,63}$/;
const ASSIGNMENT = /^\s*(?:export\s+)?([A-Za-z_]\w*)\s*=/;
const HOSTS_LINE = /^[^\S\n]*(?:export[^\S\n]+)?HOSTS[^\S\n]*=.*$/m;

const HEADER = `# The settings of the cluster. After a change, run 'sexton cluster apply'.
# NAME is the name that the cluster had at first. Every other line but HOSTS is a variable of the members.
# 'sexton serve --help' lists them. A file HOST.env beside this one has the settings of a single host.
`;

export interface Settings {
  readonly hosts: readonly Host[];
  readonly firstName: string;
  /** For a new cluster: the cluster that has used the bucket before, and no longer exists. */
  readonly takeOverFrom: string | undefined;
  /** The variables that a person has chosen for the member on this host. */
  readonly chosenFor: (host: string) => Variables;
}

export function hostFileOf(host: string): string {
  return `${host}.env`;
}

/** A mistyped name would lose the settings in the file without a word. */
export function unusedFileNotes(directory: string, hosts: readonly Host[]): readonly string[] {
  const used = [SETTINGS_FILE, ...hosts.map(({ name }) => hostFileOf(name))];
  return readdirSync(directory)
    .filter((name) => name.endsWith('.env') && !used.includes(name))
    .map((name) => `${name} is not used, because HOSTS has no host of that name.`);
}

/** Throws INVALID_ARGUMENT. */
export function readSettings(directory: string): Settings {
  const path = join(directory, SETTINGS_FILE);
  const { HOSTS = '', NAME = '', [TAKE_OVER]: takeOverFrom, ...common } = readVariables(path);
  for (const name of [NAME, takeOverFrom ?? NAME])
    if (!CLUSTER_NAME.test(name))
      throw invalidArgument(
        `${name === NAME ? 'NAME' : TAKE_OVER} in ${path}`,
        'must be 1 to 64 letters, digits, dots, dashes or underscores',
      );
  refuseUnusable(path, common);
  const chosenFor = (host: string): Variables => {
    const ownPath = join(directory, hostFileOf(host));
    const own = existsSync(ownPath) ? readVariables(ownPath) : {};
    refuseUnusable(ownPath, own);
    return { ...common, ...own };
  };
  return { hosts: parseHosts(`HOSTS in ${path}`, HOSTS), firstName: NAME, takeOverFrom, chosenFor };
}

export function settingsText(firstName: string, hosts: readonly Host[], common: Variables): string {
  return HEADER + envFileText({ NAME: firstName, HOSTS: hosts.map(hostText).join(','), ...common });
}

/** The text of the settings with other hosts. Comments and all other lines stay. */
export function withHosts(directory: string, hosts: readonly Host[]): string {
  const text = readUserFile({ field: '--cluster', path: join(directory, SETTINGS_FILE) }, decodeText);
  return text.replace(HOSTS_LINE, `HOSTS=${hosts.map(hostText).join(',')}`);
}

/** systemd skips a line that it does not understand, and takes the last of two values. Either would lose a setting without a word. */
function readVariables(path: string): Variables {
  return readUserFile({ field: '--cluster', path }, (bytes) => {
    const text = decodeText(bytes);
    const names: string[] = [];
    for (const [at, line] of text.split('\n').entries()) {
      if (/^\s*([#;]|$)/.test(line)) continue;
      const name = ASSIGNMENT.exec(line)?.[1];
      if (name === undefined) throw new FileProblem(`has no NAME=value in line ${at + 1}`);
      if (names.includes(name)) throw new FileProblem(`sets ${name} again in line ${at + 1}; keep one line`);
      names.push(name);
    }
    const variables = parseVariables(text, () => true);
    const broken = names.find((name) => /\p{Cc}/u.test(variables[name] ?? '\n'));
    if (broken !== undefined) throw new FileProblem(`has a line break or a control character in ${broken}`);
    return variables;
  });
}

/** Throws INVALID_ARGUMENT. `where`: the file or the host. */
export function refuseUnusable(where: string, variables: Variables): void {
  const generated = Object.keys(variables).find(isGenerated);
  if (generated !== undefined)
    throw invalidArgument(`${generated} in ${where}`, "is set by 'sexton cluster' itself; remove the line");
  if (variables['SEXTON_HTTP_LISTEN'] === 'off')
    throw invalidArgument(
      `SEXTON_HTTP_LISTEN in ${where}`,
      'must not be off, because a restart waits for /readyz',
    );
  for (const name of ['SEXTON_ALARM_WEBHOOK', 'SEXTON_NOTICE_WEBHOOK']) {
    const setting = variables[name] || 'off';
    if (setting !== 'off') validateWebhookSetting(`${name} in ${where}`, setting);
  }
  const listen = variables['SEXTON_LISTEN'] ?? '';
  if (listen !== '' && !listen.endsWith(`:${GRPC_PORT}`))
    throw invalidArgument(`SEXTON_LISTEN in ${where}`, `must have the port ${GRPC_PORT}`);
}
