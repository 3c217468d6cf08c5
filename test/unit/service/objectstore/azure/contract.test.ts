/** The contract and backups on the account that SEXTON_TEST_AZURE_URL names, with P_AZR_ACCOUNT and P_AZR_ACCESS_KEY. */
import { randomBytes, randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { resolveAzureConfig } from '../../../../../src/service/objectstore/azure/config.js';
import {
  openLargeObjects,
  openObjectStore,
} from '../../../../../src/service/objectstore/open-object-store.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { SkewedClock } from '../../../../support/clocks.js';
import { objectStoreContract, ODD_KEYS } from '../contract.js';

const endpoint = process.env['SEXTON_TEST_AZURE_URL'] ?? '';

async function createContainer() {
  const { AzureConnection } = await import('../../../../../src/service/objectstore/azure/connection.js');
  const config = resolveAzureConfig({ endpoint, container: `sexton-test-${randomUUID()}` }, process.env);
  const { service } = await AzureConnection.open(config, {}, systemClock);
  const { containerClient } = await service.createContainer(config.container);
  return { config, containerClient, close: () => containerClient.delete().then(() => undefined) };
}

if (endpoint === '') {
  describe('object store contract: Azurite', () => {
    it.skip('SKIPPED: `npm run test:stores` runs it, see docs/internals/testing.md', () => undefined);
  });
} else {
  objectStoreContract('Azure', async () => {
    const { config, containerClient, close } = await createContainer();
    const clock = new SkewedClock();
    return {
      store: await openObjectStore(config, { clock, logger: silentLogger }),
      clock,
      capabilities: {
        versioning: 'never',
        conditionalDelete: true,
        conditionalCreate: true,
        requestExpiry: true,
        deleteBatchMax: 256,
        multipartUploads: false,
      },
      nests: true,
      pagesVersions: true,
      // Azure allows no control characters in names, and turns a backslash into a slash.
      oddKeys: ODD_KEYS.filter((key) => !/[\p{Cc}\\]/u.test(key)),
      putLarge: (key, body) => containerClient.getBlockBlobClient(key).uploadData(body),
      close,
    };
  });

  it('writes a large object whole or not at all', async () => {
    const { config, close } = await createContainer();
    onTestFinished(close);
    const objects = await openLargeObjects(config);
    const bytes = randomBytes(9 * 1024 * 1024);
    await objects.put('backups/a', Readable.from([bytes]));
    const failure = new Error('the source failed');
    async function* broken() {
      yield await Promise.resolve(Buffer.alloc(bytes.length));
      throw failure;
    }
    for (const key of ['backups/a', 'backups/b'])
      await expect(objects.put(key, broken())).rejects.toBe(failure);
    await expect(buffer(objects.read('backups/b'))).rejects.toMatchObject({ code: 'NoSuchKey' });
    expect((await buffer(objects.read('backups/a'))).equals(bytes)).toBe(true);
    for (let time = 0; time < 2; time++) await objects.delete('backups/a');
    await expect(buffer(objects.read('backups/a'))).rejects.toMatchObject({
      code: 'NoSuchKey',
      command: `az storage blob list --account-name ${config.account} --container-name ${config.container} --prefix 'backups/'`,
    });
  });
}
