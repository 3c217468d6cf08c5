/**
 * Makes V8 wait about ten times longer before it optimises a function. This is for processes and threads that end before
 * optimised code pays off: they spend a quarter of their processor time on compiling it. Long runs get slower.
 */
import { setFlagsFromString } from 'node:v8';

/** By the major version of V8: 11 in Node 20, 12 in Node 22. V8 complains about a flag that it does not know. */
const FLAGS = { 11: '--interrupt-budget=700000', 12: '--invocation-count-for-turbofan=30000' };

const flag = FLAGS[Number.parseInt(process.versions.v8, 10)];
if (flag !== undefined) setFlagsFromString(flag);
