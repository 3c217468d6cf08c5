/** The rules of the agreement with the nodes. Breaking one seldom loses an event at once, so each is checked where it applies. */
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { Committed } from '../committed-log.js';
import type { Helper } from '../parseable/helper.js';
import { prefixOf } from '../parseable/layout.js';
import type { ParseableNode } from '../parseable/node.js';
import { NAME, type Site } from '../scenes/site.js';
import type { Stage } from '../scenes/stage.js';
import type { Absentee, Absentees } from './absentees.js';

export interface RuleOracleDeps {
  readonly stage: Stage;
  readonly site: Site;
  readonly helpers: readonly Helper[];
  readonly absentees: Absentees;
}

/** A report counts for 30 s, and the helper needs some time to miss a node. */
const NOTICED_WITHIN_MS = 60_000;
/** Far more than all restarts and takeovers of one world explain. */
const SESSIONS_PER_NODE_MAX = 20;
const ABSENCE_ALARMS: ReadonlySet<string> = new Set(['HELPER_GONE', 'INGEST_NODE_DOWN']);

export class RuleOracle {
  /** The node that the operator has asked to release. */
  released: ParseableNode | undefined;
  /** A client has created the name again during the purge. */
  hasNewerStream = false;
  readonly #deps: RuleOracleDeps;
  /** The nodes for which no purge waits, according to the committed log. */
  readonly #releasedUrls = new Set<string | undefined>();
  #sessions = 0;
  #stream: StreamRecord | undefined;

  constructor(deps: RuleOracleDeps) {
    this.#deps = deps;
  }

  committed({ command, before, after }: Committed): void {
    const { stage, site } = this.#deps;
    if (command?.envelope.command.kind === 'expireSession' && command.result.ok) {
      const nodeId = command.result.session?.nodeId;
      const isHeld = site.nodes.some((node) => node.url === nodeId && node !== this.released);
      stage.demand(!isHeld, "a helper's session never expires", `the session of ${nodeId} expires`);
      this.#releasedUrls.add(nodeId);
    }
    if (command?.envelope.command.kind === 'openSession' && command.result.ok)
      this.#releasedUrls.delete(command.result.session?.nodeId);
    if (command?.envelope.command.kind === 'openSession')
      stage.demand(
        ++this.#sessions <= SESSIONS_PER_NODE_MAX * site.nodes.length,
        'a second helper stands by',
        `${this.#sessions} sessions were opened`,
      );
    if (after === undefined) return;
    this.#stream = after;
    if (before?.state === 'DELETED' && after.state === 'PURGING') this.#checkNoReturn();
    if (before?.state === 'PURGING' && after.state === 'PURGED' && !this.hasNewerStream) this.#checkPurged();
  }

  eventAccepted({ url, host }: ParseableNode): void {
    this.#deps.stage.demand(
      !this.#releasedUrls.has(url),
      'a released node gets no events',
      `${host} accepts an event, although no purge waits for it`,
    );
  }

  deleteBegins({ host }: ParseableNode): void {
    const state = this.#stream?.state;
    this.#deps.stage.demand(
      state === 'PURGING',
      'a node executes a delete only during the purge',
      `${host} deletes a name that is ${state}`,
    );
  }

  /** Call it before a machine comes back. */
  async checkAlarm(who: Absentee): Promise<void> {
    const { stage, site, helpers, absentees } = this.#deps;
    const isMissed =
      helpers.every((each) => this.#isLongAway(each)) ||
      (site.nodes.some((node) => node === who) && this.#isLongAway(who));
    if (!isMissed || absentees.all.some((other) => !this.#isLongAway(other))) return;
    // Only a leader raises these alarms, and this wait would keep the members away that could elect one.
    const membersAway = stage.members.filter((member) => absentees.has(member));
    if (2 * membersAway.length > stage.members.length) return;
    await stage.until(async () => (await this.alarms()).length > 0, `an alarm about ${who.host}`);
  }

  /** Call it when all parts are back. A second helper must stand by. */
  async hasOneSessionForEachNode(): Promise<boolean> {
    const { stage, site } = this.#deps;
    const { sessions } = await stage.client.sessions.listPage({});
    return site.nodes.every(({ url }) => sessions.filter(({ nodeId }) => nodeId === url).length === 1);
  }

  /** The messages of the alarms about a helper or a node. */
  async alarms(): Promise<readonly string[]> {
    const { alarms } = await this.#deps.stage.client.leaderStatus();
    return alarms.filter(({ kind }) => ABSENCE_ALARMS.has(kind)).map(({ message }) => message);
  }

  #isLongAway(who: Absentee): boolean {
    return who !== this.released && this.#deps.absentees.awayMs(who) > NOTICED_WITHIN_MS;
  }

  #checkNoReturn(): void {
    const { stage, site, helpers } = this.#deps;
    const missing = helpers.every((each) => this.#isLongAway(each))
      ? helpers[0]
      : site.writers.find((each) => this.#isLongAway(each));
    stage.demand(
      missing === undefined,
      'a stream stays DELETED without a fresh report',
      `the drain begins without ${missing?.host}`,
    );
  }

  #checkPurged(): void {
    const { stage, site } = this.#deps;
    const holder = site.nodes.find((node) => (node.entryOf(NAME) ?? node.incarnationOf(NAME)) !== undefined);
    stage.demand(holder === undefined, 'no node keeps a purged stream', `${holder?.host} has it in memory`);
    const [left] = stage.bucket.versions(prefixOf(NAME));
    stage.demand(left === undefined, 'nothing is left behind', `${left?.key} is there at PURGED`);
  }
}
