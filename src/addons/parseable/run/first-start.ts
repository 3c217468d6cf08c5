/** What `sexton parseable run` does only once. A later start must not undo what an operator has changed. */
import type { PeerCertificate } from 'node:tls';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { SextonClient } from '../../../client/index.js';
import { delay, systemClock } from '../../../shared/clock.js';
import { invalidArgument, SextonError } from '../../../shared/errors.js';
import { FatalError } from '../../../shared/fatal.js';
import { DAY_MS, SECOND_MS } from '../../../shared/time-units.js';
import { HttpCaller, HttpFailure } from '../http-call.js';
import { NodeProblem, ParseableNode } from '../parseable-node.js';
import type { Deployment } from './settings.js';

const RECOMMENDED_POLICY = {
  defaultGracePeriodMs: 7 * DAY_MS,
  minGracePeriodMs: DAY_MS,
  purgesPerHourMax: 20,
};
const CONTINUE_ADVICE =
  'To continue an earlier installation, use its --data-dir and check that its volume is mounted, or else restore its backup.';
const BUCKET_TRIES_MAX = 5;
const CALL_TIMEOUT_MS = 10 * SECOND_MS;

export interface Store {
  /** Why the settings describe no usable store. */
  readonly problem?: SextonError;
  /** The location of the store, in the syntax of `--object-store`. */
  readonly location: string;
  /** A description of the store that contains no credentials. */
  readonly description: string;
  /** The directory of a local store, or undefined for a bucket. */
  readonly directory: string | undefined;
  /** Why `location` may be wrong, with the remedy. */
  readonly doubt?: string | undefined;
  /** Writes nothing. Undefined: there is no such object. */
  readonly read: (key: string, signal: AbortSignal) => Promise<Uint8Array | undefined>;
  /** The cluster that the ownership marker names, if any. */
  readonly readOwner: (signal: AbortSignal) => Promise<string | undefined>;
}

export interface Voice {
  readonly say: (text: string) => void;
  readonly warn: (text: string) => void;
}

/**
 * Waits until Parseable answers, and has therefore initialised its store. The member binds itself to the first store that it sees,
 * so this must be the right one. Throws INVALID_ARGUMENT for a wrong login, node or store.
 */
export async function awaitParseable(
  { url, ingest, credentials, isDiscovered }: Deployment,
  store: Store,
  ca: string | undefined,
  { say, warn }: Voice,
  signal: AbortSignal,
): Promise<void> {
  const node = new ParseableNode(
    url,
    ingest.length === 0 ? 'standalone' : 'query',
    { credentials, callTimeoutMs: CALL_TIMEOUT_MS, deploymentId: undefined },
    new HttpCaller({ clock: systemClock, ca }),
  );
  try {
    const deploymentId = await awaitNode(node, store, say, signal);
    const { deployment } = WRITER_LAYOUT;
    const file = await store.read(deployment.key, signal);
    if (file === undefined || deployment.idOf(file) !== deploymentId)
      throw invalidArgument(
        store.description,
        `is not the store of the Parseable at ${url}: its ${deployment.key} ${file === undefined ? 'is missing' : 'names another deployment'}. ` +
          (store.doubt ?? "Give Parseable's settings with --parseable-env, or its store with --object-store"),
      );
    const listed = ingest.length === 0 ? [] : await node.listNodes(signal);
    const listedIngest = listed.filter(({ type }) => type === 'ingestor').map(({ address }) => address);
    if (listedIngest.length > ingest.length && isDiscovered !== true)
      warn(
        `a node is missing from --ingest, and purges will not wait for that node; Parseable lists ${listedIngest.join(', ')}`,
      );
  } finally {
    node.close();
  }
}

/** The cluster that owns the store, if a new catalog must not replace it: the holds and deletes of that cluster would be lost. */
export async function ownerToContinue(
  store: Store,
  given: { readonly clusterId: string | undefined; readonly takeOverFrom: string | undefined },
  signal: AbortSignal,
): Promise<string | undefined> {
  const owner = await store.readOwner(signal);
  // Under the owner's name, a new catalog would take the marker for its own.
  return owner === given.takeOverFrom && owner !== given.clusterId ? undefined : owner;
}

/** Returns the id of its deployment. */
async function awaitNode(
  node: ParseableNode,
  { directory }: Store,
  say: Voice['say'],
  signal: AbortSignal,
): Promise<string> {
  let said = '';
  for (;;) {
    try {
      return (await node.identify(signal)).deploymentId;
    } catch (error) {
      if (!(error instanceof NodeProblem)) throw error;
      const { problem } = error;
      const flag = node.kind === 'query' ? '--query' : '--node';
      const advice = certificateAdvice(error.cause, node.url, flag);
      if (advice !== undefined) throw invalidArgument(node.url, `${problem}. ${advice}`);
      if (!error.isTemporary)
        throw invalidArgument(
          node.url,
          `${problem}. Give Parseable's settings (P_USERNAME, P_PASSWORD, P_ADDR, P_MODE) with --parseable-env, or its nodes with --node, --query and --ingest`,
        );
      if (problem !== said) say(`Waiting for Parseable at ${node.url}: ${problem}`);
      if (said === '') say(`If Parseable has another address, give its URL with ${flag}.`);
      // Parseable does not start beside residue, and only a running Parseable lets this command remove it.
      if (said === '' && directory !== undefined)
        say(
          `If Parseable refuses to start because of "stale data", do not empty ${directory}. ` +
            "Move out only the folders that 'sexton inspect' shows as RESIDUE, UNCLEAR or FOREIGN.",
        );
      said = problem;
    }
    await delay(systemClock, SECOND_MS, signal);
  }
}

/** Waiting does not help if Parseable's certificate is refused. Undefined: the call failed for another reason. */
function certificateAdvice(failure: unknown, url: string, flag: string): string | undefined {
  if (!(failure instanceof HttpFailure) || !(failure.cause instanceof Error)) return undefined;
  const { code = '', cert } = failure.cause as NodeJS.ErrnoException & { cert?: PeerCertificate };
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    // The name is only suggested, because it may lead to a load balancer or to the gateway.
    const name = /DNS:([\w.-]+)(,|$)/.exec(cert?.subjectaltname ?? '')?.[1] ?? 'NAME';
    return `Use a name that is in Parseable's certificate and leads directly to that node: ${flag} https://${name}:${new URL(url).port || 443}`;
  }
  if (/^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/.test(code))
    return "Renew Parseable's certificate, or correct the clock";
  if (!/CERT|LEAF_SIGNATURE/.test(code)) return undefined;
  return `Give the certificate of the authority that signed Parseable's with --ca-file, and a name that is in the certificate with ${flag} https://NAME:PORT`;
}

/** Throws FatalError OBJECT_STORE_UNUSABLE. It tries again, because a leader needs a moment to take a bucket over. */
export async function adoptStreams(client: SextonClient, voice: Voice, signal: AbortSignal): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      await adoptFindings(client, voice, signal);
      return;
    } catch (error) {
      if (!(error instanceof SextonError) || error.reason !== 'STORAGE_NOT_READY') throw error;
      if (tries === BUCKET_TRIES_MAX)
        throw new FatalError(
          'OBJECT_STORE_UNUSABLE',
          `${error.rawMessage}. ${CONTINUE_ADVICE} ` +
            'To replace it and lose its holds and deletes, set SEXTON_TAKE_OVER_BUCKET_FROM to the name of its cluster',
        );
    }
    await delay(systemClock, SECOND_MS, signal);
  }
}

/** Adopts the complete streams, and nothing else. It deletes nothing: residue is only counted. */
async function adoptFindings(client: SextonClient, { say, warn }: Voice, signal: AbortSignal): Promise<void> {
  const problems = new Map<string, string>();
  let residue = 0;
  for await (const item of client.auditStorage({}, { signal })) {
    if (item.kind === 'summary' && !item.complete)
      warn(`streams may be missing (${item.incompleteReason}); 'sexton adopt --all --yes' adopts them`);
    if (item.kind !== 'finding') continue;
    if (item.finding === 'RESIDUE') residue++;
    if (item.finding !== 'UNKNOWN_STREAM') continue;
    const { tenant, name, prefix } = item;
    if (WRITER_LAYOUT.deployment.isInternalStream(name)) continue;
    if (!item.adoptable) {
      problems.set(prefix, item.note);
      continue;
    }
    try {
      await client.adoptStream({ tenant, name, prefix, as: 'ACTIVE', execute: true }, { signal });
    } catch (error) {
      const isOfStream =
        error instanceof SextonError && (error.advice === 'never' || error.reason === 'STORAGE_NOT_READY');
      if (!isOfStream || signal.aborted) throw error;
      problems.set(prefix, error.message);
    }
  }
  // The helper and the gateway adopt streams at the same time, so only the catalog knows the result.
  let adopted = 0;
  for await (const { prefix } of client.listStreams(
    { states: ['ACTIVE', 'DELETED', 'PURGING'] },
    { signal },
  )) {
    adopted++;
    problems.delete(prefix);
  }
  for (const [prefix, problem] of problems) warn(`${prefix} is not adopted: ${problem}`);
  say(`Adopted ${adopted === 1 ? '1 stream' : `${adopted} streams`}.`);
  if (residue > 0)
    say(
      `Found residue in ${residue === 1 ? '1 folder' : `${residue} folders`}, and left it there: 'sexton audit' shows it.`,
    );
}

/** A new catalog that has taken a bucket over counts as outdated. The adoption of all streams has done what an operator would do. */
export async function finishTakeOver(
  client: SextonClient,
  { warn }: Voice,
  signal: AbortSignal,
): Promise<void> {
  const { purges } = await client.leaderStatus({ signal });
  if (purges.pauseReason !== 'RESTORED') return;
  await client.resumePurges('cluster', { signal });
  const { outdated } = await client.finishRecovery({ signal });
  if (outdated) warn("the new catalog may lack something; 'sexton purge finish-recovery' says what");
}

/** `configuredMs`: the member's default grace period, if the operator has set one. The policy must not override it. */
export async function setPolicyIfNone(
  client: SextonClient,
  configuredMs: number | undefined,
  { say }: Voice,
  signal: AbortSignal,
): Promise<void> {
  if ((await client.guards.getPolicy({ signal })).policy !== undefined) return;
  const configured = configuredMs !== undefined && {
    defaultGracePeriodMs: undefined,
    minGracePeriodMs: Math.min(configuredMs, RECOMMENDED_POLICY.minGracePeriodMs),
  };
  await client.guards.setPolicy({ ...RECOMMENDED_POLICY, ...configured }, { signal });
  const period = configured ? 'as long as SEXTON_DEFAULT_GRACE_PERIOD says' : '7 days (at least 1)';
  say(`Set the policy: a delete can be undone for ${period}, and at most 20 purges begin in an hour.`);
}

/** The variable may have been set after the first start. */
export async function warnOfOverriddenDefault(
  client: SextonClient,
  configuredMs: number | undefined,
  { warn }: Voice,
  signal: AbortSignal,
): Promise<void> {
  if (configuredMs === undefined) return;
  try {
    const { policy } = await client.guards.getPolicy({ signal });
    if ((policy?.defaultGracePeriodMs ?? configuredMs) !== configuredMs)
      warn(
        "SEXTON_DEFAULT_GRACE_PERIOD has no effect, because the policy has another default. To use the variable, run 'sexton policy set --default-grace-period off'",
      );
  } catch (error) {
    // The gateway must keep running.
    if (!(error instanceof SextonError) || signal.aborted) throw error;
    warn(`could not check whether the policy overrides SEXTON_DEFAULT_GRACE_PERIOD: ${error.message}`);
  }
}
