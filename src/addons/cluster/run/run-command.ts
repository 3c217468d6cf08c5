/** Runs `apply`, `replace` or `restore`: looks at all hosts, plans, asks if it must, and carries the plan out. */
import { setTimeout as sleep } from 'node:timers/promises';
import { allInOrder } from '../../../shared/all-in-order.js';
import { SextonError } from '../../../shared/errors.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import { READ_EVERY_MS } from '../../../shared/watched-files.js';
import {
  appliedText,
  type ClusterDirectory,
  readClusterDirectory,
  writeInDirectory,
} from '../directory/cluster-directory.js';
import { APPLIED_FILE, MEMBERS_FILE } from '../directory/location.js';
import { unusedFileNotes } from '../directory/settings.js';
import { ClusterFailure, refusal } from '../failure.js';
import type { Host } from '../host.js';
import { readHostFacts, tokenIdsOf } from '../hosts/facts.js';
import { Ssh, type SshOptions } from '../hosts/ssh.js';
import type { Variables } from '../member-env.js';
import { unusedDirectories } from '../plan/members.js';
import { planApply } from '../plan/plan-apply.js';
import { hostsAfter, planReplace, type ReplaceRequest } from '../plan/plan-replace.js';
import { planRestore } from '../plan/plan-restore.js';
import { needsConsent } from '../plan/step-text.js';
import type { Facts, Plan, Step, Wanted } from '../plan/types.js';
import type { Context } from './context.js';
import { askMembers, callFailure } from './leader-view.js';
import { withCluster } from './member-steps.js';
import { Programs } from './programs.js';
import { describeStep, runSteps } from './run-steps.js';

/** Files, then a start of all members, then the rest. */
const ROUNDS_MAX = 3;
const FILES_READ_MS = READ_EVERY_MS + SECOND_MS;
/** How long the alarms of a restart may take to end. */
const SETTLE_MS_MAX = 15 * SECOND_MS;
const ASK_EVERY_MS = 500;

export type Job =
  | { readonly kind: 'apply' }
  | ({ readonly kind: 'replace' } & ReplaceRequest)
  | { readonly kind: 'restore'; readonly backup: string | undefined };

export interface CommandOptions extends SshOptions {
  readonly directory: string;
  readonly archives: readonly string[];
  readonly renews: boolean;
  readonly downgrades: boolean;
  readonly isDryRun: boolean;
  /** Throws INVALID_ARGUMENT if a member would refuse these settings. */
  readonly validate: (variables: Variables) => void;
  readonly show: (steps: readonly string[], notes: readonly string[]) => void;
  readonly say: (line: string) => void;
  /** Undefined: the operator has agreed in advance. Rejects if the operator does not agree. */
  readonly confirm: (() => Promise<void>) | undefined;
}

export interface CommandOutcome {
  readonly hasChanged: boolean;
  /** The catalog is outdated, and a person must continue its recovery. */
  readonly needsRecovery: boolean;
  /** `host:path` of data directories that no member uses. */
  readonly oldDirectories: readonly string[];
}

/** Throws ClusterFailure and INVALID_ARGUMENT. */
export async function runClusterCommand(job: Job, options: CommandOptions): Promise<CommandOutcome> {
  using ssh = new Ssh(options);
  const programs = new Programs(options.directory, options.archives, options.say);
  const look = (asked: Job, renews: boolean): Promise<Look> =>
    lookAndPlan(asked, { ...options, renews }, ssh, programs);
  const done: Step[] = [];
  let { context, plan } = await look(job, options.renews);
  for (let round = 1; ; round++) {
    const texts = plan.steps.map((step) => describeStep(context, step));
    const later = plan.looksAgain ? ['look at the cluster again, and do what is left'] : [];
    const firstNotes = [...programs.notes, ...unusedFileNotes(options.directory, context.wanted.hosts)];
    const notes = [...(round === 1 ? firstNotes : []), ...plan.notes];
    const isAsked = plan.steps.some(needsConsent);
    // The progress shows the steps of a later round.
    options.show(round === 1 || isAsked ? [...texts, ...later] : [], notes);
    if (options.isDryRun) break;
    if (options.confirm !== undefined && isAsked) {
      await options.confirm();
      // The answer may have taken long.
      ({ context, plan } = await look(job, options.renews && round === 1));
      if (plan.steps.map((step) => describeStep(context, step)).join() !== texts.join())
        throw refusal('the cluster has changed since the plan was made');
    }
    if (round === 1) programs.keepGiven();
    try {
      await carryOut(context, plan, done);
    } catch (error) {
      throw error instanceof ClusterFailure ? withProblems(error, plan) : error;
    }
    if (!plan.looksAgain) break;
    if (round === ROUNDS_MAX)
      throw new ClusterFailure('the members have started, but no leader answers this machine', {
        next: 'sexton doctor',
      });
    ({ context, plan } = await look(
      done.some(({ kind }) => kind === 'restore') ? { kind: 'apply' } : job,
      false,
    ).catch(afterChange));
  }
  const [first, ...others] = plan.problems;
  if (first !== undefined)
    throw withProblems(new ClusterFailure(first.message, { next: first.next }), { problems: others });
  const { facts, wanted } = context;
  if (!options.isDryRun)
    writeInDirectory(options.directory, MEMBERS_FILE, wanted.hosts.map(({ name }) => `${name}\n`).join(''));
  const isRestored = done.some(({ kind }) => kind === 'restore');
  if (done.length > 0 && !isRestored) await untilAlarmsEnd(context);
  return {
    hasChanged: done.length > 0,
    needsRecovery: isRestored || (job.kind === 'restore' && facts.leader?.isOutdated === true),
    oldDirectories: job.kind === 'apply' ? [] : unusedDirectories(facts, done),
  };
}

function afterChange(error: unknown): never {
  throw error instanceof ClusterFailure && error.isRefusal
    ? new ClusterFailure(error.message, { ...(error.next !== undefined && { next: error.next }) })
    : error;
}

/** A host that was not reached must be named, even if something else fails. */
function withProblems(
  { message, next }: ClusterFailure,
  { problems }: Pick<Plan, 'problems'>,
): ClusterFailure {
  const others = problems.map((each) =>
    each.next === next ? each.message : `${each.message} ('${each.next}')`,
  );
  return new ClusterFailure([message, ...others].join('\n'), { ...(next !== undefined && { next }) });
}

interface Look {
  readonly context: Context;
  readonly plan: Plan;
}

async function lookAndPlan(job: Job, options: CommandOptions, ssh: Ssh, programs: Programs): Promise<Look> {
  const { signal, say, renews, downgrades } = options;
  const directory = readClusterDirectory(options.directory);
  const { settings, authority, signer, access, applied } = directory;
  const hosts = job.kind === 'replace' ? hostsAfter(settings.hosts, job) : settings.hosts;
  const chosen = new Map(hosts.map(({ name }) => [name, settings.chosenFor(name)]));
  for (const variables of chosen.values()) options.validate(variables);
  const old = job.kind === 'replace' && job.successor !== undefined ? oldHost(directory, job) : undefined;
  say(`look at ${hosts.map(({ name }) => name).join(', ')}`);
  await ssh.connect(old === undefined ? hosts : [...hosts, old]);
  const facts = await readFacts(directory, hosts, ssh, signal);
  const wanted: Wanted = {
    ...settings,
    hosts,
    // A file that somebody edits during the run must not change its later steps.
    chosenFor: (host) => chosen.get(host) ?? settings.chosenFor(host),
    authority,
    canSign: signer !== undefined,
    access,
    tokenIds: tokenIdsOf(access),
    applied,
    programs: await programs.find(facts.hosts.map(({ arch }) => arch)),
    renews,
    downgrades,
  };
  const context = { directory, ssh, programs, facts, wanted, say, signal };
  switch (job.kind) {
    case 'apply':
      return { context, plan: planApply(facts, wanted) };
    case 'restore':
      return { context, plan: planRestore(facts, wanted, job.backup) };
    case 'replace': {
      const isThere = old !== undefined && ssh.failureOf(old.name) === undefined;
      const leaving = isThere ? await readHostFacts(ssh, old.name, directory.authorities) : undefined;
      return { context, plan: planReplace(facts, wanted, job, leaving) };
    }
  }
}

/** A repeated command no longer finds the old host's user in HOSTS. */
function oldHost({ settings: { hosts } }: ClusterDirectory, { old, successor }: ReplaceRequest): Host {
  const user = (hosts.find(({ name }) => name === old) ?? hosts.find(({ name }) => name === successor?.name))
    ?.user;
  return { name: old, user };
}

async function readFacts(
  directory: ClusterDirectory,
  names: readonly Host[],
  ssh: Ssh,
  signal: AbortSignal,
): Promise<Facts> {
  const unreachable = names.flatMap(({ name }) => {
    const cause = ssh.failureOf(name);
    return cause === undefined ? [] : [{ name, cause }];
  });
  const reached = names.filter(({ name }) => ssh.failureOf(name) === undefined);
  const hosts = await allInOrder(reached.map(({ name }) => readHostFacts(ssh, name, directory.authorities)));
  const members = await askMembers(
    directory.path,
    hosts,
    unreachable.map(({ name }) => name),
    signal,
  );
  return { nowMs: Date.now(), hosts, unreachable, ...members };
}

async function carryOut(context: Context, { steps, applied }: Plan, done: Step[]): Promise<void> {
  const { directory, facts, say, signal } = context;
  writeInDirectory(directory.path, APPLIED_FILE, appliedText(applied));
  await runSteps(context, steps, async (group) => {
    done.push(...group);
    // A revoked token works until then, and a new one does not.
    const isRead = (step: Step): boolean =>
      step.kind === 'sendFiles' &&
      facts.hosts.some(({ name, process }) => name === step.host && process !== undefined);
    if (!group.some(isRead)) return;
    say('wait until the members have read their new files');
    await sleep(FILES_READ_MS, undefined, { signal });
  });
}

/** `doctor` follows, and should report only what lasts. */
async function untilAlarmsEnd(context: Context): Promise<void> {
  const { signal } = context;
  const endMs = performance.now() + SETTLE_MS_MAX;
  await withCluster(context, async (client) => {
    while (performance.now() < endMs) {
      const status = await client.leaderStatus({ signal }).catch(callFailure);
      const isWell =
        !(status instanceof SextonError) &&
        status.alarms.length === 0 &&
        status.objectStore.ready &&
        status.members.every(({ alarmsReported }) => alarmsReported);
      if (isWell) return;
      await sleep(ASK_EVERY_MS, undefined, { signal });
    }
  });
}
