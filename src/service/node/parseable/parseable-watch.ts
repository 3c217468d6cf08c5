/** The `NodeWatch` for Parseable's nodes, their helper and the gateways. It is the only entrance to this folder. */
import { readSummary } from '../../catalog/queries.js';
import { readAbsences } from '../../catalog/sessions/absences.js';
import type { SessionId } from '../../catalog/types.js';
import { SextonError } from '../../../shared/errors.js';
import { holderOf } from '../../../shared/vocabulary/session-holders.js';
import type { NodeWatch, NodeWatchDeps, WatchNodes } from '../leader/node-watch.js';
import { Confirmations } from './confirmations.js';
import { HoldConfirmations } from './hold-confirmations.js';
import { HotTierAlarm } from './hot-tier-alarm.js';
import { HotTierSettings } from './hot-tier-settings.js';
import { NodeRoster } from './node-roster.js';
import { ReportedEvents } from './reported-events.js';
import { sessionAlarms } from './session-alarms.js';
import { SessionHealth } from './session-health.js';

/** Call it once for a member: the receipts that the alarm about hot tiers has read stay valid in later terms. */
export function watchParseable(): WatchNodes {
  const hotTier = new HotTierAlarm();
  return (deps) => watchForOneTerm(deps, hotTier);
}

function watchForOneTerm(deps: NodeWatchDeps, hotTier: HotTierAlarm): NodeWatch {
  const { clock, storage, logger, isAwaited } = deps;
  const health = new SessionHealth();
  const confirmations = new Confirmations();
  const holds = new HoldConfirmations(storage, clock);
  const events = new ReportedEvents(deps);
  const hotTiers = new HotTierSettings((nodeId) => health.helperSessionsOf(nodeId).length > 0);
  const roster = new NodeRoster({ ...deps, health, hotTiers });
  const nowMs = (): number => clock.monotonicMs();
  const changeHealth = (id: SessionId, change: () => void): void => {
    const objected = health.objects(id, nowMs());
    change();
    if (objected && !health.objects(id, nowMs())) deps.onObjectionEnded();
  };
  return {
    releases: roster,
    retentions: holds,
    streamChanged: (stream) => holds.streamChanged(stream),
    learn: (id, record) => {
      changeHealth(id, () => health.learn(id, record, nowMs()));
      confirmations.learn(id, record);
      events.learn(id, record);
      holds.learn(id, record);
    },
    loaded: () => {
      const absences = readAbsences(storage.catalog);
      health.inherit(absences, nowMs());
      hotTiers.inherit(absences);
    },
    heard: (record, report) => {
      events.heard(record, report);
      changeHealth(record.id, () => health.heard(record, report, nowMs()));
      // The gateway may have heard of a delete.
      if (holderOf(record) === 'gateway') deps.onObjectionEnded();
      hotTiers.heard(record, report);
      holds.heard(report);
      const revisions = confirmations.heard(report);
      if (revisions.length > 0) deps.onConfirmed(new Set(revisions));
    },
    replaceOthers: (record, { by }) => roster.replaceOthers(record, by),
    tick: async () => {
      await holds.loadIfNeeded();
      if (readSummary(storage.catalog).pausedByRestore) health.excuseGateways(nowMs());
      try {
        await roster.recordAbsences();
        await events.record();
      } catch (error) {
        if (!(error instanceof SextonError)) throw error;
        logger.debug(
          { err: error },
          'the missing parts or the late events are not recorded yet; trying again',
        );
      }
    },
    objectionTo: (stream) => events.objectionTo(stream) ?? health.objectionTo(stream, nowMs()),
    unconfirmed: (stream) => confirmations.missing(stream),
    verdict: (stream) => confirmations.verdict(stream),
    conditionOf: (session, stream) => health.conditionOf(session, stream, nowMs()),
    alarms: () => [
      ...hotTier.alarms(storage.catalog, clock.wallMs()),
      ...sessionAlarms(health.troubles(nowMs(), isAwaited)),
      ...events.alarms(),
      ...holds.alarms(),
    ],
    servesParseable: () => health.knowsHelperOrGateway(),
    explainsWaits: () => {
      const { unusableNodes, unreportedNodeIds } = health.troubles(nowMs(), isAwaited);
      return unusableNodes.some(({ isGateway }) => !isGateway) || unreportedNodeIds.length > 0;
    },
  };
}
