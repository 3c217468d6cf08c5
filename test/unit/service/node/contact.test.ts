import { expect, it } from 'vitest';
import { type ContactFacts, contactOf } from '../../../../src/service/node/status/contact.js';

const peer = { reachable: false, lastContactMs: 8_000, trailingEntries: 15_000 };
/** Heartbeats wait behind a large message, and the member's reports arrive. */
const THIN_LINK: ContactFacts = {
  peer,
  link: { state: 'heard', lastHeardMs: 900 },
  standstillMs: 8_000,
  electionTimeoutMs: 1_000,
};

it.each<[string, Partial<ContactFacts>, string]>([
  ['catches up over a thin link', {}, 'catchingUp'],
  ['has missed one election timeout', { peer: { ...peer, lastContactMs: 1_500 } }, 'answers'],
  [
    'receives a large snapshot',
    { peer: { ...peer, snapshot: { sentBytes: 1, approximateBytes: 9 } }, standstillMs: 90_000 },
    'catchingUp',
  ],
  ['has applied nothing for long', { standstillMs: 30_000 }, 'stuck'],
  ['lacks nothing, and gets no heartbeat', { peer: { ...peer, trailingEntries: 0 } }, 'stuck'],
  ['sends nothing', { link: { state: 'silent', lastHeardMs: 4_000 } }, 'silent'],
  ['has never been heard', { link: undefined, standstillMs: undefined }, 'silent'],
  [
    'has just died',
    { peer: { ...peer, lastContactMs: 2_100 }, link: { state: 'heard', lastHeardMs: 2_000 } },
    'silent',
  ],
])('a member that %s', (_what, change, expected) => {
  expect(contactOf({ ...THIN_LINK, ...change })).toBe(expected);
});
