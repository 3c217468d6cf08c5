/** What the steps of one plan share. */
import { assert } from '../../../shared/assert.js';
import type { ProgramArchive } from '../archive/program.js';
import type { ClusterDirectory } from '../directory/cluster-directory.js';
import type { Ssh } from '../hosts/ssh.js';
import type { Facts, Wanted } from '../plan/types.js';
import type { Programs } from './programs.js';

export interface Context {
  readonly directory: ClusterDirectory;
  readonly ssh: Ssh;
  readonly programs: Programs;
  readonly facts: Facts;
  readonly wanted: Wanted;
  /** Reports progress, before the work that it names. */
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

export function archiveFor(
  { facts, programs }: Pick<Context, 'facts' | 'programs'>,
  host: string,
): ProgramArchive {
  const archive = programs.get(facts.hosts.find(({ name }) => name === host)?.arch ?? '');
  assert(archive !== undefined, 'the planner refuses a host without an archive');
  return archive;
}
