/**
 * Parseable 3 keeps a checkpoint of its statistics for each stream, also after the stream's delete. It has the paths of the latest files,
 * and with them the values of custom partitions. A sweep removes it, because no node is still about to write it by then.
 *
 * The delete needs no fence (P11). If it hits the checkpoint of the next stream, Parseable only reads a few minutes of that stream again.
 */
import { layoutOf } from '../../bucket-layout/layouts.js';
import { DELETE_EXPIRY_MS } from '../../objectstore/limits.js';
import { clearCheckpoint, type Clearance, type Denial } from '../../gate/destruction-gate.js';
import type { Knowledge } from '../../gate/history-knowledge.js';
import { confirmLeadership } from '../environment.js';
import { PurgeFailure } from '../failure.js';
import { prepareDelete } from '../pass/cleared-requests.js';
import { hasObject } from '../pass/listing.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';
import { retried } from '../pass/request-retry.js';

/** Call it when the prefix is empty. A refusal of the store is logged, and left to the next sweep. Throws PurgeStopped. */
export async function removeCheckpoint(deletion: PrefixDeletion): Promise<void> {
  const { env, stream, stopSignal } = deletion;
  if (env.cluster.receiptOf(stream)?.mayRemain.includes('PARSEABLE_FIELD_STATS') !== true) return;
  const layout = layoutOf(stream);
  const { deployment } = layout;
  const statistics = deployment && layout.defaultPrefix(stream.tenant, deployment.fieldStatsStream);
  if (deployment === undefined || statistics === undefined) return;
  const key = deployment.checkpointKey(stream);
  const decide = (knowledge: Knowledge): Clearance<'sweep'> | Denial =>
    clearCheckpoint(deletion.clearance(knowledge), key, env.cluster.ownerOf(statistics));
  try {
    if (!(await hasObject(deletion, key))) return;
    await retried(deletion, 'deleteObjects', key, () =>
      env.requests.run('delete', stopSignal, () => deleteIfCleared(deletion, key, decide)),
    );
  } catch (error) {
    if (!(error instanceof PurgeFailure)) throw error;
    const facts = { incarnation: stream.incarnation, key, err: error.message };
    env.logger.warn(facts, "could not remove Parseable's checkpoint of a purged stream");
  }
}

/** In the order of every delete: prepare, confirm leadership (P2), ask the gate (P13), send. */
async function deleteIfCleared(
  { env }: PrefixDeletion,
  key: string,
  decide: (knowledge: Knowledge) => Clearance<'sweep'> | Denial,
): Promise<void> {
  const call = { signal: env.leading };
  const first = decide(await env.cluster.confirmHistory());
  if (typeof first === 'string') return;
  const prepared = await prepareDelete(first, env.store, [{ key }], { ...call, expiryMs: DELETE_EXPIRY_MS });
  const last = decide(await confirmLeadership(env));
  if (typeof last === 'string') return;
  const [outcome] = await prepared.send(last, call);
  if (outcome?.kind === 'failed') throw outcome.error;
}
