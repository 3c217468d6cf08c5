/** One bucket and the Parseable nodes that write to it. */
import type { Credentials } from '../parseable-node.js';
import type { Group } from '../plan.js';
import { Machine, type MachineOptions } from './machine.js';
import type { Network } from './network.js';

export interface Deployment {
  /** Also that of its bucket. */
  readonly name: string;
  readonly kind: 'distributed' | 'standalone';
  /** Where SQL is asked: the query node, or the standalone one. */
  readonly queryUrl: string;
  /** Where events go: the ingest nodes, or the standalone one. */
  readonly ingestUrls: readonly string[];
  /** An ingest node that runs only when a scenario starts it. */
  readonly spareIngestUrl?: string;
  readonly credentials: Credentials;
  readonly machines: readonly Machine[];
}

/** Nothing is started yet. */
export async function createDeployment(
  { name, kind, settings: { collectsStatistics } }: Group,
  network: Network,
  parseable: string,
  directory: string,
): Promise<Deployment> {
  const credentials = { username: 'admin', password: 'for-this-test' };
  const machines: Machine[] = [];
  const add = async (role: string, mode: MachineOptions['mode']): Promise<string> => {
    const host = `${name}-${role}`;
    await network.add(host);
    const machine = new Machine({
      parseable,
      network,
      host,
      mode,
      bucket: name,
      credentials,
      collectsStatistics,
      directory,
    });
    machines.push(machine);
    return machine.url;
  };
  const common = { name, kind, credentials, machines };
  if (kind === 'standalone') {
    const url = await add('node', 'all');
    return { ...common, queryUrl: url, ingestUrls: [url] };
  }
  return {
    ...common,
    queryUrl: await add('query', 'query'),
    ingestUrls: [await add('ingest-1', 'ingest'), await add('ingest-2', 'ingest')],
    spareIngestUrl: await add('ingest-3', 'ingest'),
  };
}
