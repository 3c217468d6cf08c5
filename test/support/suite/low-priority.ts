/** Leaves the processor to tests that have real timeouts. Threads and processes that start later inherit the priority. */
import { constants, getPriority, setPriority } from 'node:os';

const { PRIORITY_BELOW_NORMAL, PRIORITY_LOW } = constants.priority;

// Relative, because a suite that runs under `nice` may not raise its priority.
setPriority(Math.min(getPriority() + PRIORITY_BELOW_NORMAL, PRIORITY_LOW));
