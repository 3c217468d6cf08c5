/** What the seed determines in a world about absences: the deployment, and who is away when. */
import { MINUTE_MS } from '../../../src/shared/time-units.js';
import { Prng } from '../prng.js';

/** The steps of a purge, in their order. A standalone node goes from `drained` to `purged`. */
const STEPS = [
  'in use',
  'deleted',
  'draining',
  'a writer gets a delete',
  'drained',
  'emptied',
  'a query node gets a delete',
  'an ingest node gets another delete',
  'purged',
  'in use again',
] as const;
export type Step = (typeof STEPS)[number];

/** A writer is an ingest node or a standalone node. */
export type Part = 'helper' | 'query node' | 'writer' | 'leader';

export interface Absence {
  readonly part: Part;
  readonly how: 'killed' | 'frozen' | 'cut off';
  readonly step: Step;
  /** From the step to the beginning of the absence. */
  readonly afterMs: number;
  readonly forMs: number;
}

/**
 * - `slow delete`: a node executes one delete up to an upload deadline late, often after its caller has given up.
 * - `late write`: an object of the deleted stream reappears in the emptied folder.
 * - `put back`: a person copies the stream into the emptied folder. It must stay until an operator discards it.
 * - `release`: a node dies and is released, and then the helper restarts. The purge must finish without the node.
 *   The node returns while the helper is away, and must get events only when the helper has found it.
 * - `newer stream`: a client bypasses the gateway, and creates the name again while the purge waits for the query node.
 */
type Twist = 'none' | 'slow delete' | 'late write' | 'put back' | 'release' | 'newer stream';

export interface AbsencePlan {
  /** 0: a standalone node. */
  readonly ingestNodes: number;
  readonly queryNodes: number;
  readonly discovers: boolean;
  /** The longest one outlasts the fence, as the default does. */
  readonly uploadDeadlineMs: number;
  readonly gracePeriodMs: number;
  readonly sweepAfterMs: number;
  /** Clients send and query through the whole purge. */
  readonly isStubborn: boolean;
  readonly secondHelperAt: Step | undefined;
  readonly twist: Twist;
  readonly absences: readonly Absence[];
}

/** Moments that chance seldom hits. */
const AIMED: readonly Absence[] = [
  { part: 'helper', how: 'killed', step: 'a query node gets a delete', afterMs: 0, forMs: 1_000 },
  {
    part: 'writer',
    how: 'frozen',
    step: 'an ingest node gets another delete',
    afterMs: 0,
    forMs: 3 * MINUTE_MS,
  },
  { part: 'helper', how: 'frozen', step: 'deleted', afterMs: 0, forMs: 3 * MINUTE_MS },
];

/** The helper wakes up with an old answer of a node that is still away. */
const FROZEN_TOGETHER: readonly Absence[] = [
  { part: 'writer', how: 'frozen', step: 'deleted', afterMs: 0, forMs: 3 * MINUTE_MS },
  { part: 'helper', how: 'frozen', step: 'deleted', afterMs: 0, forMs: 2 * MINUTE_MS },
];

/** Share of the default seeds. */
const ABSENCE_SHARE = 0.15;

export function isAbsenceSeed(seed: number): boolean {
  return new Prng(seed).fork('absences').chance(ABSENCE_SHARE);
}

export function absencePlanOf(seed: number): AbsencePlan {
  const random = new Prng(seed).fork('absence plan');
  const ingestNodes = random.pick([0, 1, 1, 2]);
  const isAlone = ingestNodes === 0;
  const steps = STEPS.filter(
    (_, at) => !isAlone || at < STEPS.indexOf('emptied') || at >= STEPS.indexOf('purged'),
  );
  const parts: Part[] = ['helper', 'helper', 'writer', 'writer', 'leader'];
  const twists: Twist[] = ['none', 'none', 'slow delete', 'slow delete'];
  if (!isAlone) {
    parts.push('query node', 'query node');
    twists.push('late write', 'release', 'newer stream');
  }
  const twist = random.pick(twists);
  // A slow delete is most dangerous if something else happens while it runs.
  const mainStep = random.pick(steps.filter((step) => twist !== 'slow delete' || step.endsWith(' delete')));
  const absence = (): Absence => ({
    part: random.pick(parts),
    how: random.pick(['killed', 'frozen', 'cut off']),
    step: random.chance(0.6) ? mainStep : random.pick(steps),
    afterMs: random.between(0, random.pick([0, 0, 100, 10_000])),
    forMs: lengthOf(random),
  });
  const aim = random.fork('aim');
  const aimed = twist === 'slow delete' && aim.chance(0.6) ? [aim.pick(AIMED)] : [];
  if (twist === 'none' && aim.chance(0.2)) aimed.push(...FROZEN_TOGETHER);
  return {
    ingestNodes,
    queryNodes: random.pick([1, 1, 1, 2]),
    // A helper that starts with `--discover` needs the query node, which that twist keeps away until the folder is empty.
    discovers: random.chance(0.4) && twist !== 'newer stream',
    uploadDeadlineMs: random.pick([8_000, 20_000, 20_000, 100_000]),
    gracePeriodMs: random.pick([0, 5_000, 70_000]),
    sweepAfterMs: random.pick([10_000, 100_000, 60 * MINUTE_MS]),
    isStubborn: random.chance(0.5),
    secondHelperAt: random.chance(0.25) ? random.pick(['in use', ...steps]) : undefined,
    twist: twist === 'none' && !isAlone && random.fork('put back').chance(0.3) ? 'put back' : twist,
    absences: [
      ...aimed,
      ...Array.from({ length: random.between(1, 3) - (twist === 'none' ? 0 : 1) }, absence),
    ],
  };
}

/** Minutes outlast the TTL, the upload deadline and the fence together. An hour costs as much as ten other worlds. */
function lengthOf(random: Prng): number {
  if (random.chance(0.01)) return 65 * MINUTE_MS;
  const longestMs = random.pick([2_000, 40_000, 6 * MINUTE_MS, 6 * MINUTE_MS]);
  return random.between(longestMs / 2, longestMs);
}
