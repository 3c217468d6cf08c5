/** Makes a release store what feature level 44 adds: creates that say what is in the bucket, and a paused delete of a new stream. */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { clientOf, memberRunner } from './program.js';
import { listStreams, type Stored } from './recording.js';
import type { Release } from './releases.js';

export const hasLevel44 = ({ featureLevel = 0 }: Release): boolean => featureLevel >= 44;
/** The log has more entries than this only after the create of `skipping` has been refused several times. */
export const OCCUPIED_FOLDERS = 30;

/** The member of `directory` must be in a recovery that was resumed. Returns all its streams. */
export async function fillLevel44(checkout: string, directory: string): Promise<Stored['streams']> {
  async function put(key: string, text: string): Promise<void> {
    const path = join(directory, 'bucket', key);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, text);
  }

  await put('.parseable/.parseable.json', '{"deployment_id":"01JRELEASED","server_mode":"All"}');
  for (let folder = 1; folder <= OCCUPIED_FOLDERS; folder++) await put(`skipping/${folder}/data`, 'rows');
  const withMember = memberRunner(checkout, directory);
  return withMember([], async (run, member) => {
    const client = await clientOf(checkout, [member.endpoint]);
    try {
      await client.createStream({ name: 'derived' });
      await client.createStream({ name: 'skipping', prefixPerLife: true });
    } finally {
      client.close();
    }
    await run('stream delete skipping --grace-period=3650d --yes');
    return listStreams(checkout, member);
  });
}
