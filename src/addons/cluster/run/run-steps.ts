/** Carries out the steps of a plan. Each can be repeated, so the command can be interrupted anywhere. */
import { createReadStream, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { encodeBackup } from '../../../service/backup/backup-file.js';
import { BackupDirectory } from '../../../service/backup/backup-place.js';
import { BackupVerifier } from '../../../service/backup/backup-verifier.js';
import { allInOrder } from '../../../shared/all-in-order.js';
import { assert } from '../../../shared/assert.js';
import { SextonError } from '../../../shared/errors.js';
import { DAY_MS, MINUTE_MS } from '../../../shared/time-units.js';
import { appliedText, readApplied, writeInDirectory } from '../directory/cluster-directory.js';
import { APPLIED_FILE, BACKUPS_FOLDER, SETTINGS_FILE } from '../directory/location.js';
import { withHosts } from '../directory/settings.js';
import { ClusterFailure } from '../failure.js';
import { addressOf } from '../host.js';
import { INSTALL_PROGRAM, STOP_MEMBER, WRITE_FILES } from '../hosts/scripts.js';
import type { SentFile } from '../layout.js';
import { placeIn } from '../plan/members.js';
import { stepText } from '../plan/step-text.js';
import type { Step } from '../plan/types.js';
import { archiveFor, type Context } from './context.js';
import { check, leaderNow, restart, startTogether, updateMemberList, withCluster } from './member-steps.js';
import { restore, verifyNamed } from './restore-steps.js';

const FIRST_POLICY = { defaultGracePeriodMs: 7 * DAY_MS, minGracePeriodMs: DAY_MS, purgesPerHourMax: 20 };
const PROMOTION_MS_MAX = 10 * MINUTE_MS;
/** Neighbours of these kinds run at the same time. None of them takes a member away from a majority that serves. */
const SIDE_BY_SIDE: readonly Step['kind'][] = [
  'sendFiles',
  'installProgram',
  'check',
  'startTogether',
  'updateMemberList',
  'stop',
];

export function describeStep(context: Pick<Context, 'facts' | 'programs'>, step: Step): string {
  const archive = step.kind === 'installProgram' ? archiveFor(context, step.host) : undefined;
  return stepText(step, `Sexton ${archive?.version} (${archive?.id})`);
}

/** `onDone`: gets each group of steps that has succeeded. Throws ClusterFailure. */
export async function runSteps(
  context: Context,
  steps: readonly Step[],
  onDone: (group: readonly Step[]) => Promise<void>,
): Promise<void> {
  for (const group of grouped(steps)) {
    for (const step of group) context.say(describeStep(context, step));
    const places = new Map(
      group.flatMap((step) => (step.kind === 'startTogether' ? [[step.host, step.place]] : [])),
    );
    if (places.size > 0) await startTogether(context, places);
    else await allInOrder(group.map((step) => runNamingHost(context, step)));
    await onDone(group);
  }
}

function grouped(steps: readonly Step[]): readonly (readonly Step[])[] {
  const groups: Step[][] = [];
  for (const step of steps) {
    const last = groups.at(-1);
    if (last?.[0]?.kind === step.kind && SIDE_BY_SIDE.includes(step.kind)) last.push(step);
    else groups.push([step]);
  }
  return groups;
}

async function runNamingHost(context: Context, step: Step): Promise<void> {
  try {
    await run(context, step);
  } catch (error) {
    if (!(error instanceof SextonError)) throw error;
    throw new ClusterFailure(`${describeStep(context, step)}: ${error.message}`);
  }
}

async function run(context: Context, step: Step): Promise<unknown> {
  const { ssh, directory, signal } = context;
  switch (step.kind) {
    case 'sendFiles':
      return sendFiles(context, step);
    case 'installProgram': {
      const { id, path } = archiveFor(context, step.host);
      return ssh.run(step.host, { text: INSTALL_PROGRAM, argument: id, input: createReadStream(path) });
    }
    case 'check':
      return check(context, step);
    case 'startTogether':
      return startTogether(context, new Map([[step.host, step.place]]));
    case 'restart':
      return restart(context, step);
    case 'updateMemberList':
      return updateMemberList(context, step);
    case 'addMember':
      return withCluster(context, (client) =>
        client.addMember({ address: addressOf(step.host) }, { signal }),
      );
    case 'promote': {
      const { memberId } = placeIn(context.facts, await leaderNow(context), step.host, undefined);
      return withCluster(context, (client) =>
        client.promoteMember(memberId, { signal, timeoutMs: PROMOTION_MS_MAX }),
      );
    }
    case 'removeMember':
      return withCluster(context, (client) => client.removeMember(step.memberId, { signal }));
    case 'writeHosts':
      writeInDirectory(directory.path, SETTINGS_FILE, withHosts(directory.path, step.hosts));
      return undefined;
    case 'stop':
      return ssh.run(step.host, { text: STOP_MEMBER });
    case 'saveBackup':
      return saveBackup(context);
    case 'verifyBackup':
      return verifyNamed(context, step.host, step.backup);
    case 'restore':
      return restore(context, step.backup);
    case 'setFirstPolicy':
      return setFirstPolicy(context);
  }
}

async function sendFiles(
  { ssh, directory, facts }: Context,
  { host, files, tokens }: Extract<Step, { kind: 'sendFiles' }>,
): Promise<void> {
  const { signer, authority, access } = directory;
  const pair =
    files.includes('tls.crt') && signer !== undefined
      ? await (await import('../directory/certificates.js')).newHostPair(host, signer, facts.nowMs)
      : undefined;
  const texts: Readonly<Record<SentFile, string | undefined>> = {
    'ca.crt': authority,
    'tls.key': pair?.key,
    'tls.crt': pair?.certificate,
    'tokens.json': `${JSON.stringify(tokens)}\n`,
    'access.json': access,
  };
  const lines = files.map((name) => {
    const text = texts[name];
    assert(text !== undefined, 'the planner asks for a certificate only if the directory can sign');
    return `${name} ${Buffer.from(text).toString('base64')}\n`;
  });
  await ssh.run(host, { text: WRITE_FILES, input: `${lines.join('')}end\n` });
}

async function saveBackup(context: Context): Promise<void> {
  const { directory, facts, say, signal } = context;
  const name = `before-upgrade-${new Date(facts.nowMs).toISOString().replace(/[-:]|\.\d+/g, '')}.backup`;
  const folder = join(directory.path, BACKUPS_FOLDER);
  mkdirSync(folder, { recursive: true });
  await withCluster(context, (client) => {
    const bytes = encodeBackup(client.backup({ signal }), new BackupVerifier({ mayBeNewer: true }));
    return new BackupDirectory(folder).save(name, bytes, signal);
  });
  say(`the backup is ${join(folder, name)}`);
}

/** A cluster that was restored into a new directory keeps the policy of its backup. */
async function setFirstPolicy(context: Context): Promise<void> {
  const { directory, signal } = context;
  await withCluster(context, async ({ guards }) => {
    if ((await guards.getPolicy({ signal })).policy === undefined)
      await guards.setPolicy(FIRST_POLICY, { signal });
  });
  writeInDirectory(
    directory.path,
    APPLIED_FILE,
    appliedText({ ...readApplied(directory.path), hasRun: true }),
  );
}
