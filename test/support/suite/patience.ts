/**
 * For all configurations. Only a failing `expect.poll` waits this long. Tests need a longer timeout, or their failure would not show
 * the last value.
 */
export const EXPECT = { poll: { timeout: 90_000 } };
