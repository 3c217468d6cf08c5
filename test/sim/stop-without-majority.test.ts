import { expect, it } from 'vitest';
import { Trio } from './trio.js';

// After 1.2 s, no follower counts as a successor any more, but the leader has not stepped down yet.
it.each([500, 1_200])('a leader stops %i ms after it has lost its majority', async (silenceMs) => {
  await Trio.play(1, async (trio) => {
    const [leader, ...followers] = await trio.led();
    await trio.loop.advance(10_000);
    await trio.propose(leader, {
      kind: 'openSession',
      nodeId: 'gone',
      ttlMs: 5_000,
      uploadDeadlineMs: 5_000,
      coversEarlier: false,
    });
    await trio.until(() => leader.node?.pendingProposals === 1, 'the proposal that expires the session');
    for (const follower of followers) follower.pause();
    await trio.loop.advance(silenceMs);
    expect(leader.node?.pendingProposals).toBeGreaterThan(0);

    await trio.loop.done(leader.stop(), 3_000, 'the end of the process');
    expect(leader.isUp).toBe(false);
  });
});
