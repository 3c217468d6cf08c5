/** The rounds of one build in one scene. They share a cluster if the scene allows it, because a fleet takes long to start. */
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { REPOSITORY } from '../../released/build.js';
import type { Contestant, Context } from '../suite/bench.js';
import { hasFailed } from '../suite/results.js';
import { formatRound } from '../suite/table.js';
import type { Build } from '../systems/builds.js';
import { startCluster } from './cluster.js';
import { Fleet } from './fleet.js';
import { MEASURES, type SceneFigures } from './measures.js';
import { Round, type Site } from './round.js';
import type { Scene } from './scenes.js';
import { Stage } from './stage.js';

const STREAMS = 1_000;
const SCENE_LIMIT_MIN_MS = 90_000;
const SCENE_LIMIT_MS_PER_NODE = 36;
/** The ramp spreads the nodes' renewals over most of their interval. */
const RAMP_MIN_MS = 8_000;
const RAMP_MS_PER_NODE = 4;
const RAMP_OVERRUN_MAX_MS = 90_000;
/** Every watch receives the latest event in this time. */
const SETTLE_MS = 1_500;
const KEPT_LOGS = join(REPOSITORY, '.tmp', 'bench');

export interface ScenePlan {
  readonly scene: Scene;
  readonly nodes: number;
  readonly goProgram: string;
  readonly build: Build;
  /** The cluster starts with this build, and the fleet uses its library. */
  readonly firstBuild: Build;
}

export class SceneContestant implements Contestant {
  readonly name: string;
  readonly #context: Context;
  readonly #plan: ScenePlan;
  #stage: Stage | undefined;
  #site: Site | undefined;
  #rounds = 0;

  constructor(context: Context, plan: ScenePlan) {
    this.name = plan.build.name;
    this.#context = context;
    this.#plan = plan;
  }

  async round(): Promise<SceneFigures> {
    const { scene } = this.#plan;
    if (scene.needsNewCluster) await this.close();
    this.#rounds += 1;
    let figures: SceneFigures | undefined;
    try {
      figures = await this.#play();
      this.#context.say(
        `${scene.name}, ${this.name}, round ${this.#rounds}: ${formatRound(MEASURES, figures)}`,
      );
      return figures;
    } finally {
      if (figures === undefined || hasFailed(MEASURES, figures)) await this.#keepLogs();
    }
  }

  async close(): Promise<void> {
    await this.#stage?.close();
    this.#stage = undefined;
    this.#site = undefined;
  }

  async #play(): Promise<SceneFigures> {
    const { scene } = this.#plan;
    const needsRamp = this.#site === undefined && !scene.startsFleet;
    const site = (this.#site ??= await this.#openSite());
    const spareStream = `spare-${this.#rounds}`;
    await site.cluster.admin.createStream({ name: spareStream });
    if (needsRamp) {
      const figures = await this.#ramp(new Round(site, spareStream), site);
      if (hasFailed(MEASURES, figures)) {
        site.stage.say(
          'THE SCENE WAS NOT PLAYED: the figures are those of the gradual start, which has failed',
        );
        return figures;
      }
    }
    await site.stage.sleep(SETTLE_MS);
    const round = new Round(site, spareStream);
    const limitMs = Math.max(SCENE_LIMIT_MIN_MS, this.#plan.nodes * SCENE_LIMIT_MS_PER_NODE);
    return round.measure(() => scene.play(round, site), limitMs);
  }

  async #openSite(): Promise<Site> {
    const { directory, cleanup, say, scaled, form } = this.#context;
    const { nodes, goProgram, build, firstBuild } = this.#plan;
    const stage = new Stage(await mkdtemp(join(directory, 'cluster-')), (text) => say(`  ${text}`));
    this.#stage = stage;
    cleanup.add(() => stage.close());
    const cluster = await startCluster(stage, firstBuild, scaled(STREAMS));
    const fleet = new Fleet(stage, cluster, { nodes, form, goProgram, libraryUrl: firstBuild.libraryUrl });
    return { stage, cluster, fleet, build };
  }

  #ramp(round: Round, { stage, fleet }: Site): Promise<SceneFigures> {
    const rampMs = Math.max(RAMP_MIN_MS, this.#plan.nodes * RAMP_MS_PER_NODE);
    stage.say(`starting the fleet over ${rampMs / 1_000} s`);
    fleet.start(rampMs);
    return round.measure(() => round.served(), rampMs + RAMP_OVERRUN_MAX_MS);
  }

  async #keepLogs(): Promise<void> {
    if (this.#stage === undefined) return;
    const { directory, say } = this.#stage;
    const kept = join(KEPT_LOGS, `${this.#plan.scene.name}-${this.name}`);
    const filter = (path: string): boolean => path === directory || /^node-\d+\.log$/.test(basename(path));
    await rm(kept, { recursive: true, force: true });
    await cp(directory, kept, { recursive: true, filter });
    say(`the logs of the members are kept in ${kept}`);
  }
}
