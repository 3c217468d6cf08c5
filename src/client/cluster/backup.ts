/** A backup, as a stream from one node: another node would send a different state. */
import type { BackupResponse__Output } from '../../generated/sexton/v1/BackupResponse.js';
import type { CallRunnerDeps } from '../calls/call-runner.js';
import { fromOneNode } from '../streaming/from-one-node.js';
import type { ClientTransport } from '../transport/transport.js';

/** Which state to back up. */
export interface BackupOptions {
  /** Copy the state of a node without asking the leader, for a cluster without a majority. The backup may lack changes. */
  readonly allowLocal?: boolean;
  readonly signal?: AbortSignal;
}

export function backup(
  deps: CallRunnerDeps & { readonly transport: ClientTransport },
  { allowLocal = false, signal }: BackupOptions,
): AsyncGenerator<BackupResponse__Output, void, undefined> {
  const open = deps.transport.backup?.bind(deps.transport);
  return fromOneNode(deps, {
    what: 'backup',
    route: allowLocal ? 'any' : 'leader',
    open: open && ((endpoint, until) => open(endpoint, { allowLocal }, until)),
    signal,
  });
}
