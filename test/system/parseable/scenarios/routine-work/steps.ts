/** The routine work, step by step. Each step deletes one stream at the worst moment, and follows the advice of its alarm. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Stage } from '../../stage.js';
import { Wrong } from '../../waiting.js';
import type { Site } from './site.js';
import { GIVES_UP_AFTER_MS } from './trickle.js';

export interface StepTools {
  readonly stage: Stage;
  readonly site: Site;
  readonly deleteStream: () => Promise<void>;
  /** Waits until `status` has an alarm with all these words. The stream must not be purged by then. */
  readonly untilAlarm: (...words: readonly string[]) => Promise<void>;
  /** Events that are sent around now may fail. */
  readonly nodeIsFrozen: () => void;
}

export interface Step {
  readonly name: string;
  /** How many ingest nodes it stops while the gateways send to them. */
  readonly stops: number;
  /** An alarm is true if its message has one of these. */
  readonly causes: readonly string[];
  readonly run: (tools: StepTools) => Promise<void>;
}

export function stepsOf({ deployment: { queryUrl, ingestUrls }, gatewayUrls, spareUrl }: Site): Step[] {
  const last = ingestUrls.at(-1) ?? '';
  return [
    ...gatewayUrls.map((_url, at) => restartGateway(at)),
    ...ingestUrls.map(restartIngestNode),
    freeze(last),
    replace(last, spareUrl),
    changePassword(queryUrl, [...ingestUrls.slice(0, -1), spareUrl]),
  ];
}

function restartGateway(at: number): Step {
  return {
    name: `restart gateway ${at + 1}`,
    stops: 0,
    causes: [],
    run: async ({ site, deleteStream }) => {
      await Promise.all([deleteStream(), site.restartGateway(at)]);
    },
  };
}

function restartIngestNode(url: string, at: number): Step {
  return {
    name: `restart ingest node ${at + 1}`,
    stops: 1,
    causes: [url],
    run: async ({ site, deleteStream }) => {
      await Promise.all([deleteStream(), site.restartNode(url)]);
    },
  };
}

function freeze(url: string): Step {
  return {
    name: 'freeze a node',
    stops: 0,
    causes: [url],
    run: async ({ stage, deleteStream, untilAlarm, nodeIsFrozen }) => {
      stage.world.machine(url).freeze();
      nodeIsFrozen();
      try {
        await deleteStream();
        await Promise.all([untilAlarm('INGEST_NODE_DOWN', url), sleep(GIVES_UP_AFTER_MS)]);
      } finally {
        await stage.world.machine(url).thaw();
      }
    },
  };
}

function replace(old: string, spare: string): Step {
  // The new node runs before the helper has it. Those alarms end only when the restarted helper has counted the nodes again.
  const unknownNode = 'reaches 1 more ingest node than the helper has';
  const unlistedNode = "belongs to the deployment, but is not in the helper's flags";
  return {
    name: 'replace a node',
    stops: 0,
    causes: [old, unknownNode, unlistedNode],
    run: async ({ stage, site, deleteStream, untilAlarm }) => {
      await site.startNode(spare);
      const ingestUrls = site.deployment.ingestUrls.map((url) => (url === old ? spare : url));
      site.deployment = { ...site.deployment, ingestUrls };
      for (const at of site.gatewayUrls.keys()) await site.restartGateway(at);
      await untilAlarm('INGEST_NODE_DOWN', unknownNode);
      await site.restartHelper();
      await Promise.all([deleteStream(), stage.world.machine(old).stop()]);
      await untilAlarm(old, 'sexton parseable release');
      const { code, stderr } = await stage.world.program('parseable', 'release', old);
      if (code !== 0) throw new Wrong(`the command that the alarm advises ended with ${code}: ${stderr}`);
    },
  };
}

function changePassword(queryUrl: string, ingestUrls: readonly string[]): Step {
  return {
    name: 'change the password',
    stops: ingestUrls.length,
    causes: [queryUrl, ...ingestUrls],
    run: async ({ site, deleteStream, untilAlarm }) => {
      const { username, password } = site.deployment.credentials;
      site.deployment = { ...site.deployment, credentials: { username, password: `${password}2` } };
      await site.forgetOldPassword();
      for (const url of [queryUrl, ...ingestUrls]) await site.restartNode(url);
      await deleteStream();
      await untilAlarm('INGEST_NODE_DOWN', 'P_PASSWORD');
      await site.restartHelper();
    },
  };
}
