/** After a hold: warns of a retention, with which Parseable deletes old days whatever Sexton holds. */
import type { SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { printable } from '../../shared/printable.js';
import type { CliIo } from '../io.js';
import { qualifiedName } from '../render/cluster.js';

/** The hold is already in force, and its command must not wait long for a store that is down. */
const PATIENCE_MS = 10_000;

export async function warnOfRetention(
  io: CliIo,
  client: SextonClient,
  { tenant, name }: { readonly tenant: string; readonly name: string },
): Promise<void> {
  const stream = qualifiedName({ tenant, name });
  const warn = (text: string): void => io.stderr(`warning: ${printable(text)}\n`);
  const notChecked = (cause: string): void =>
    warn(
      `could not check whether ${stream} has a retention, which a hold does not stop (${cause}); see Parseable's console`,
    );
  const timeLimit = AbortSignal.timeout(PATIENCE_MS);
  try {
    const input = { streams: [{ tenant, name }], retentionOnly: true };
    for await (const item of client.storage.check(input, { signal: timeLimit })) {
      if (item.kind === 'summary' && !item.complete) notChecked(item.incompleteReasons.join('; '));
      if (item.kind !== 'stream') continue;
      const retention = item.findings.find(({ kind }) => kind === 'RETENTION_ON_HOLD');
      if (retention !== undefined) warn(`${stream}: ${retention.effect} ${retention.remedy}`);
    }
  } catch (error) {
    if (timeLimit.aborted) notChecked(`no answer within ${PATIENCE_MS / 1_000} s`);
    else if (error instanceof SextonError) notChecked(error.message);
    else throw error;
  }
}
