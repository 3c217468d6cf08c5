/** Where the rig keeps its files. Git ignores all of them. */
import { join } from 'node:path';

export const ROOT = join(import.meta.dirname, '..', '..', '..');
/** What later runs use again. */
export const CACHE = join(ROOT, '.tmp', 'hosts');
export const RUN = join(CACHE, 'run');
