/** Finds out what is wrong from the members' processes, files and ports. It does not ask for Sexton's opinion. */
import { existsSync, readFileSync, readlinkSync } from 'node:fs';
import type { Cluster, Member } from './cluster.js';
import { HOME, type Machine } from './machine.js';

export interface Fault {
  readonly text: string;
  /** What `sexton status` must print. */
  readonly shownAs: RegExp;
}

/** Files on the desk: what every member should trust, and the token that none should accept. */
export const INTENDED = 'intended';
export const WITHDRAWN_TOKEN = 'withdrawn.token';

export async function findFaults(cluster: Cluster): Promise<Fault[]> {
  return (await Promise.all(cluster.members.map((member) => faultsOf(member, cluster)))).flat();
}

async function faultsOf({ id, machine }: Member, cluster: Cluster): Promise<Fault[]> {
  const { site, desk } = cluster;
  const faults: Fault[] = [];
  const add = (text: string, ...patterns: string[]): void => {
    faults.push({ text: `member ${id} ${text}`, shownAs: new RegExp(patterns.join('|'), 'm') });
  };
  const alarm = (kinds: string): string => `^ALARM  (${kinds})  .*member ${id}\\b`;

  const pid = contents(machine, '/run/sexton.pid');
  if (pid === undefined) {
    add('does not run', alarm('MEMBER_UNREACHABLE'), '^ALARM  (NO_LEADER|no node answers)');
    return faults;
  }

  const variables = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
  const has = (start: string): boolean => variables.some((variable) => variable.startsWith(start));
  // The leader's alarm names no member.
  const storeAlarms = [alarm('SETTINGS_DIFFER|MEMBER_WITHOUT_STORE'), '^ALARM  STORAGE_NOT_READY'];
  if (!has(`SEXTON_OBJECT_STORE=s3://${cluster.bucket.name}?`)) add('has the old bucket', ...storeAlarms);
  if (!has(`AWS_ACCESS_KEY_ID=${site.store.credentials.accessKeyId}`)) add('has the old key', ...storeAlarms);
  if (!has('SEXTON_BACKUP_TO='))
    add('has another backup location', `${alarm('SETTINGS_DIFFER')}.*--backup-to`);
  if (!readlinkSync(`/proc/${pid}/cwd`).endsWith(site.programs[cluster.version]))
    add('runs the old program', `different versions.*member ${id} has \\S+previous`);

  const served = await desk.run(
    `openssl s_client -connect ${machine.host}:7411 </dev/null 2>/dev/null | openssl x509`,
  );
  if (served.trim() !== contents(desk, `${HOME}/certificates/${machine.host}.crt`))
    add(
      'serves its old certificate',
      alarm('CERTIFICATE_\\w+|FILE_REFUSED'),
      `${alarm('MEMBER_UNREACHABLE')}.*certificate`,
    );
  else if (await acceptsWithdrawnToken(desk, machine))
    add('accepts the withdrawn token', alarm('ACCESS_FILES_DIFFER'));
  for (const file of ['ca.crt', 'secret']) {
    const intended = contents(desk, `${HOME}/${INTENDED}/${file}`);
    if (intended !== undefined && intended !== contents(machine, `/etc/sexton/${file}`))
      add(`has an outdated ${file}`, alarm('ACCESS_FILES_DIFFER'));
  }
  return faults;
}

async function acceptsWithdrawnToken(desk: Machine, { host }: Machine): Promise<boolean> {
  if (contents(desk, `${HOME}/${WITHDRAWN_TOKEN}`) === undefined) return false;
  const flags = `--cacert certificates/ca.crt -H "authorization: Bearer $(cat ${WITHDRAWN_TOKEN})"`;
  return (
    (await desk.run(`curl -sS -o /dev/null -w '%{http_code}' ${flags} https://${host}:7411/metrics`)) !==
    '401'
  );
}

function contents(machine: Machine, file: string): string | undefined {
  return existsSync(machine.path(file)) ? machine.read(file).trim() : undefined;
}
