/** Where the rig keeps its files. Git ignores all of them. */
import { join } from 'node:path';

export const ROOT = join(import.meta.dirname, '..', '..', '..');
/** What later runs use again. */
export const CACHE = join(ROOT, '.tmp', 'hosts');
/** Each run has its own folder. main.ts passes it on to the tests. */
export const RUN = process.env['SEXTON_TEST_RUN'] ?? join(CACHE, `run-${process.pid}`);
