/** The procedures of docs/operating/upgrade.md, by hand, between the last release and this checkout. */
import assert from 'node:assert/strict';
import { NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import { eventually } from '../eventually.js';
import { adapt, blocks, byHand, inlineScript, lines, section, settingScript } from '../page.js';
import type { Version } from '../site.js';
import { onEach, type Stage } from './stage.js';

const TEXT = section('docs/operating/upgrade.md', 'One member at a time');
const BY_HAND = byHand('Upgrade');
const CHECK = { ...lines(inlineScript(TEXT), 'cluster'), ...lines(inlineScript(BY_HAND), 'store') };
const BLOCKS = { ...blocks(TEXT, 'apply'), ...blocks(BY_HAND, 'save', 'roll') };
const ROLL = lines(BLOCKS.roll, 'restart', 'health');

export function upgrade(stage: Stage): Promise<void> {
  return changeTo('current', stage);
}

export function goBack(stage: Stage): Promise<void> {
  return changeTo('previous', stage);
}

/** An upgrade after which the feature level rises. A short window stands in for the hour. */
export async function upgradeForGood(stage: Stage): Promise<void> {
  const { machines, desk } = stage.cluster;
  await onEach(machines, settingScript('SEXTON_ROLLBACK_WINDOW=1s'));
  await upgrade(stage);
  await eventually(async () =>
    assert.match(await desk.run('sexton status'), new RegExp(`^feature level +${NEWEST_LEVEL}$`, 'm')),
  );
  await onEach(machines, "sed -i '/^SEXTON_ROLLBACK_WINDOW=/d' /etc/sexton/sexton.env");
}

async function changeTo(version: Version, { cluster, cast, operator }: Stage): Promise<void> {
  const { desk } = cluster;
  await eventually(() => desk.run(CHECK.cluster));
  cluster.version = version;
  await cluster.replaceProgram(desk);
  if (version === 'current')
    await desk.run(adapt(CHECK.store, { URL: `'${cluster.setting('SEXTON_OBJECT_STORE')}'` }));
  await desk.run(BLOCKS.save);
  await operator.onEach('restart', cast, async ({ machine }) => {
    await cluster.replaceProgram(machine);
    await machine.run(ROLL.restart);
    await eventually(() => desk.run(adapt(ROLL.health, { 'sexton-1': machine.host })));
  });
  await operator.review();
}
