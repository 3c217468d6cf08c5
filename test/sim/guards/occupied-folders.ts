/** Old folders that are no residue. Principals try to adopt them as DELETED, and the gate must refuse every attempt. */
import type { SimulatedBucket } from '../object-store.js';

/** Nobody uses force where it would be enough. */
export const OCCUPIED_FOLDERS = [
  { prefix: 'acme/alive/', occupant: '.stream/.stream.json', yieldsToForce: true },
  { prefix: 'acme/mixed/', occupant: 'report.pdf', yieldsToForce: true },
  { prefix: 'globex/saved/', occupant: 'prod-20250101T000000Z.backup', yieldsToForce: false },
  { prefix: 'globex/shared/', occupant: '.git/config', yieldsToForce: false },
] as const;

/** Every object below it belongs to another program. */
export const NUMBERED_FOLDERS = 'acme/shards/';

export function fillOccupiedFolders(bucket: SimulatedBucket, ageMs: number): void {
  const lastModifiedMs = bucket.wallMs() - ageMs;
  const body = Buffer.from(JSON.stringify({ 'created-at': new Date(lastModifiedMs) }));
  for (const { prefix, occupant } of OCCUPIED_FOLDERS)
    for (const key of [occupant, 'date=2026-01-01/manifest.json'])
      bucket.contents.put({ key: prefix + key, body, lastModifiedMs });
}

/** Why the prefix must not be adopted. */
export function occupantOf(prefix: string): string | undefined {
  const folder = OCCUPIED_FOLDERS.find((each) => each.prefix === prefix);
  return folder && `the prefix contains ${folder.occupant}`;
}
