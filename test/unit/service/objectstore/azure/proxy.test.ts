/** The advice when Azure's SDK uses a proxy from the environment. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { resolveAzureConfig } from '../../../../../src/service/objectstore/azure/config.js';
import { azureError } from '../../../../../src/service/objectstore/azure/errors.js';
import { proxyRemedy } from '../../../../../src/service/objectstore/azure/proxy.js';
import { AzureStore } from '../../../../../src/service/objectstore/azure/store.js';
import { systemClock } from '../../../../../src/shared/clock.js';

it.each([
  [{}, undefined],
  [{ http_proxy: 'p', HTTPS_PROXY: '' }, 'http_proxy'],
  [{ HTTP_PROXY: 'p', all_proxy: 'p' }, 'all_proxy'],
  [{ http_proxy: 'p', no_proxy: 'a, logs.invalid' }, undefined],
  [{ http_proxy: 'p', no_proxy: '.invalid' }, undefined],
  [{ http_proxy: 'p', NO_PROXY: '*,invalid', no_proxy: '.invalid' }, 'http_proxy'],
])('with %j, the proxy comes from %s', (env, variable) => {
  expect(proxyRemedy('https://logs.invalid', env)?.match(/proxy in (\w+)/)?.[1]).toBe(variable);
});

it.each(['', '<html><body>Denied<hr></body></html>'])(
  'blames a proxy that refuses with the page %j',
  async (page) => {
    const proxy = createServer((_, res) => res.writeHead(403, { 'content-type': 'text/html' }).end(page));
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => {
      vi.unstubAllEnvs();
      proxy.close();
    });
    vi.stubEnv('HTTPS_PROXY', `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    const env = {
      P_AZR_URL: 'http://logs.invalid',
      P_AZR_ACCOUNT: 'logs',
      P_AZR_CONTAINER: 'logs',
      P_AZR_ACCESS_KEY: btoa('key'),
    };
    const store = await AzureStore.open(resolveAzureConfig({}, env), { clock: systemClock });
    await expect(store.probe({ signal: new AbortController().signal })).rejects.toMatchObject({
      kind: 'ACCESS_DENIED',
      remedy: expect.stringContaining('the proxy in HTTPS_PROXY') as string,
    });
  },
);

it('still advises a role when Azure refuses through a proxy', () => {
  const refusal = { statusCode: 403, code: 'AuthorizationPermissionMismatch' };
  expect(azureError(refusal, 'listing', 'check the proxy').remedy).toContain('the role');
});
