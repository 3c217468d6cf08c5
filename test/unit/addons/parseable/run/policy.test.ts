import { expect, it, onTestFinished } from 'vitest';
import { SextonClient } from '../../../../../src/client/index.js';
import {
  setPolicyIfNone,
  warnOfOverriddenDefault,
} from '../../../../../src/addons/parseable/run/first-start.js';
import { DAY_MS, HOUR_MS } from '../../../../../src/shared/time-units.js';
import { startGrpc } from '../../../../support/grpc-fixture.js';
import { World } from '../../../service/audit/world.js';

it.each([undefined, HOUR_MS, 30 * DAY_MS])(
  'the first policy keeps a configured grace period of %s ms',
  async (configuredMs) => {
    const { node } = new World();
    node.raiseFeatureLevel();
    const server = await startGrpc(node, { defaultGracePeriodMs: configuredMs ?? DAY_MS });
    onTestFinished(() => server.close());
    const client = new SextonClient({ endpoints: [server.address] });
    onTestFinished(() => client.close());
    const warnings: string[] = [];
    const voice = { say: () => undefined, warn: (text: string) => void warnings.push(text) };
    const { signal } = new AbortController();
    await setPolicyIfNone(client, configuredMs, voice, signal);
    await client.createStream({ name: 'web' });
    const deleted = (await client.deleteStream({ name: 'web' }))!;
    expect(deleted.purgeAfterMs! - deleted.deleteTimeMs!).toBe(configuredMs ?? 7 * DAY_MS);
    // A later start with another value.
    await warnOfOverriddenDefault(client, 60 * DAY_MS, voice, signal);
    expect(warnings).toHaveLength(configuredMs === undefined ? 1 : 0);
  },
);
