/** Holds the page for authors of clients to the scenarios that check them. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../../src/addons/conformance/scenarios.js';
import {
  PATIENCE_MS,
  REACTION_MS,
  TTL_MS,
  UPLOAD_DEADLINE_MS,
} from '../../../../src/addons/conformance/timing.js';

const page = readFileSync('proto/INGEST_CLIENT.md', 'utf8');

it('the page lists every scenario with its rule', () => {
  const rows = [...page.matchAll(/^\| `([\w-]+)` \| (\d+) \|/gm)].map(([, name, rule]) => [
    name,
    Number(rule),
  ]);
  expect(rows).toEqual(SCENARIOS.map(({ name, rule }) => [name, rule]));
});

it('the page states the times', () => {
  const stated = [...page.matchAll(/(\d[\d.]*)\ss\b/g)].map(([, seconds]) => Number(seconds) * 1000);
  expect(stated).toEqual(expect.arrayContaining([TTL_MS, UPLOAD_DEADLINE_MS, REACTION_MS, PATIENCE_MS]));
});
