/**
 * For all configurations. Only a failing `expect.poll` waits this long. Tests need a longer timeout, or their failure would not show
 * the last value.
 */
export const EXPECT = { poll: { timeout: 90_000 } };

/**
 * When a test kills a program that should have ended. This catches a hang, and does not judge speed: beside other tests on a slow
 * machine, a program takes ten times as long as alone. It is just below the timeout of those tests, so that a failure shows the output.
 */
export const PROCESS_TIMEOUT_MS = 220_000;
