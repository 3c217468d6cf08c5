/** What a fleet of ingest nodes feels while something happens to its cluster. `sessions/scenes.ts` lists the scenes. */
import { buildGoProgram } from '../load/go-load.js';
import { SceneContestant } from '../sessions/contestant.js';
import { MEASURES } from '../sessions/measures.js';
import { SCENES, type Scene } from '../sessions/scenes.js';
import type { Bench, Context } from '../suite/bench.js';
import { comparedBuilds, earlierBuild } from '../systems/builds.js';

function benchOf(scene: Scene): Bench {
  const nodesIn = ({ nodes, scaled }: Context): number => nodes ?? scaled(scene.nodes);
  const summaryWith = (nodes: number): string =>
    `${scene.summary}; ${nodes.toLocaleString('en-US')} ingest nodes`;
  return {
    name: scene.name,
    summary: summaryWith(scene.nodes),
    summaryOfRun: (context) => `${summaryWith(nodesIn(context))} of the ${context.form} form`,
    measures: MEASURES.map((measure) =>
      'quantile' in measure ? { ...measure, label: `${measure.label} (worst round)` } : measure,
    ),
    rounds: 3,
    usesEtcd: false,
    isSequential: true,
    open: async (context) => {
      const shared = { scene, nodes: nodesIn(context), goProgram: await buildGoProgram(context, '.') };
      const release = scene.beginsWithRelease ? await earlierBuild() : undefined;
      return (await comparedBuilds(context.against)).map(
        (build) => new SceneContestant(context, { ...shared, build, firstBuild: release ?? build }),
      );
    },
  };
}

export const SESSION_BENCHES: readonly Bench[] = SCENES.map(benchOf);
