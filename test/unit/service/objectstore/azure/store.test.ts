/** The Azure store on an imitation of the service: versions, expiry, refusals. `contract.test.ts` needs Azurite. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { resolveAzureConfig } from '../../../../../src/service/objectstore/azure/config.js';
import { AzureStore } from '../../../../../src/service/objectstore/azure/store.js';
import { azureError } from '../../../../../src/service/objectstore/azure/errors.js';
import { mayHaveVersions, type DeleteTarget } from '../../../../../src/service/objectstore/object-store.js';
import { failureOf } from '../../../../../src/service/purge/failure.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { AzureEndpoint, refusal } from '../../../../support/azure-endpoint.js';

const call = { signal: new AbortController().signal };
let endpoint: AzureEndpoint;
let env: Record<string, string>;
let store: AzureStore;
const open = (more = {}) =>
  AzureStore.open(resolveAzureConfig({}, { ...env, ...more }), { clock: systemClock });

beforeEach(async () => {
  endpoint = new AzureEndpoint();
  env = await endpoint.start();
  store = await open();
});
afterEach(() => endpoint.close());

const versions = async (prefix: string) => (await store.listVersions({ prefix }, call)).items;
async function remove(targets: readonly DeleteTarget[]) {
  const outcomes = await (await store.prepareDelete(targets, call)).send(call);
  return outcomes.map((outcome) => (outcome.kind === 'failed' ? outcome.error.kind : outcome.kind));
}

it('deletes current versions, previous ones and snapshots in one go, but no later version', async () => {
  endpoint.isVersioned = true;
  expect(await store.probe(call)).toMatchObject({
    versioning: 'enabled',
    requestExpiry: true,
    conditionalDelete: true,
  });
  expect(endpoint.blobs).toEqual([]);
  endpoint.put('web/a');
  const current = endpoint.put('web/a');
  endpoint.blobs.push({ ...current, isCurrent: false, version: undefined, snapshot: '2026-01-02T00:00:00Z' });
  endpoint.put('web/b');
  const listed = await versions('web/');
  expect(listed.map(({ isLatest }) => isLatest)).toEqual([false, true, false, true]);
  const later = endpoint.put('web/b', 'the next incarnation');
  expect(await remove(listed)).toEqual(['deleted', 'deleted', 'deleted', 'deleted']);
  expect(endpoint.blobs).toEqual([later]);
  endpoint.isVersioned = false;
  expect(await store.probe(call)).toMatchObject({ versioning: 'suspended' });
});

it("signs by the store's clock, and reports the store's refusal of a late request as its expiry", async () => {
  endpoint.aheadMs = -600_000;
  await store.probe(call);
  endpoint.put('web/a');
  const late = await store.prepareDelete([{ key: 'web/a' }], call);
  endpoint.aheadMs += 61_000;
  await expect(late.send(call)).rejects.toMatchObject({ kind: 'EXPIRED' });
  expect(await versions('web/')).toHaveLength(1);
});

it('claims no expiry with a SAS from the settings, and does without batches if they are refused', async () => {
  store = await open({ P_AZR_ACCESS_KEY: '', AZURE_STORAGE_SAS_TOKEN: '?sv=2020-12-06&sig=hidden' });
  endpoint.intercept = (method) =>
    method === 'POST' ? refusal(403, 'AuthorizationPermissionMismatch') : undefined;
  const capabilities = await store.probe(call);
  expect(capabilities).toMatchObject({ requestExpiry: false, conditionalDelete: true });
  expect(capabilities.limits?.join()).toMatch(/no expiry.*refuses batches/);
  expect(store.description).not.toContain('hidden');
  const { etag } = endpoint.put('web/a');
  endpoint.put('web/b');
  const targets = ['web/a', 'web/b'].map((key) => ({ key, ifMatch: etag }));
  expect(await remove(targets)).toEqual(['deleted', 'PRECONDITION_FAILED']);
});

it.each([
  [409, 'BlobImmutableDueToPolicy', 'OBJECT_LOCKED'],
  [412, 'LeaseIdMissing', 'OBJECT_LOCKED'],
  [403, 'AuthorizationPermissionMismatch', 'ACCESS_DENIED'],
  [404, 'ContainerNotFound', 'NO_SUCH_BUCKET'],
  [503, 'ServerBusy', 'THROTTLED'],
  [500, 'OperationTimedOut', 'TRANSIENT'],
])('reports %i %s of a current version as %s, and deletes its neighbour', async (status, code, kind) => {
  endpoint.isVersioned = true;
  for (const key of ['web/a', 'web/b']) endpoint.put(key);
  endpoint.intercept = (_, url) =>
    url.pathname.endsWith('/a') && !url.searchParams.has('versionid') ? refusal(status, code) : undefined;
  expect(await remove(await versions('web/'))).toEqual([kind, 'deleted']);
});

it('passes the probe without writes, but only in a container with a marker', async () => {
  endpoint.intercept = (method) =>
    method === 'PUT' ? refusal(403, 'AuthorizationPermissionMismatch') : undefined;
  await expect(store.probe(call)).rejects.toMatchObject({ kind: 'ACCESS_DENIED' });
  endpoint.put('.sexton/owner.json');
  expect(await store.probe(call)).toMatchObject({
    writeProblem: expect.stringContaining('AuthorizationPermissionMismatch') as string,
    conditionalDelete: false,
    requestExpiry: true,
  });
});

it('names the role when deletes are refused', async () => {
  endpoint.intercept = (method) =>
    method === 'DELETE' ? refusal(403, 'AuthorizationPermissionMismatch') : undefined;
  await expect(store.probe(call)).rejects.toMatchObject({
    kind: 'ACCESS_DENIED',
    remedy: expect.stringContaining('Data Contributor'),
  });
});

it('refuses a hierarchical account, also if it may not ask for the kind of the account', async () => {
  endpoint.isHierarchical = true;
  await expect(store.probe(call)).rejects.toMatchObject({
    kind: 'UNSUPPORTED',
    code: 'HierarchicalNamespace',
  });
  expect(endpoint.blobs).toEqual([]);
  endpoint.intercept = (_, url) =>
    url.search.includes('restype=account') ? refusal(403, 'AuthorizationFailure') : undefined;
  endpoint.put('.sexton/probe', '');
  await expect(store.probe(call)).rejects.toMatchObject({ code: 'HierarchicalNamespace' });
});

it('never takes a missing container or a foreign page for an empty prefix', async () => {
  const missing = await open({ P_AZR_CONTAINER: 'other' });
  await expect(missing.getObject('a', call)).rejects.toMatchObject({ kind: 'NO_SUCH_BUCKET' });
  await expect(missing.listObjects({ prefix: '' }, call)).rejects.toMatchObject({ kind: 'NO_SUCH_BUCKET' });
  for (const body of ['', '<html><Blobs/></html>', '<EnumerationResults ContainerName="logs"><Blobs>']) {
    endpoint.intercept = () => ({ status: 200, headers: { 'content-type': 'application/xml' }, body });
    await expect(store.listObjects({ prefix: '' }, call), body).rejects.toMatchObject({ kind: 'TRANSIENT' });
  }
});

describe('a damaged listing does not pass for a short one', () => {
  const PROPERTIES = '<Properties><Last-Modified>Thu, 01 Jan 2026 00:00:00 GMT</Last-Modified></Properties>';
  const BLOB = `<Blob><Name>a</Name>${PROPERTIES}</Blob>`;
  const MARKER = '<NextMarker>m&amp;</NextMarker>';
  const answer = (content: string) =>
    `<EnumerationResults ContainerName="logs">${content}</EnumerationResults>`;
  const WHOLE = answer(`<Blobs>${BLOB}</Blobs>${MARKER}`);
  const list = (body: string, delimiter?: '/') => {
    endpoint.intercept = () => ({ status: 200, headers: { 'content-type': 'application/xml' }, body });
    return store.listVersions({ prefix: '', ...(delimiter && { delimiter }) }, call);
  };

  it('while a whole one is read, with a declaration and line breaks too', async () => {
    const body = `\ufeff<?xml version="1.0" encoding="utf-8"?>${WHOLE.replaceAll('><', '>\n<')}\n`;
    expect(await list(body)).toMatchObject({ items: [{ key: 'a' }], next: '["m&",""]' });
    for (const empty of ['<Blobs/><NextMarker/>', '<Blobs></Blobs>'])
      expect(await list(answer(empty))).toMatchObject({ items: [], next: undefined });
  });

  it('and the error names the listing, also if the SDK trips over it', async () => {
    await expect(list(answer('<Blobs><Blob><Name>a</Name></Blob></Blobs>'))).rejects.toThrow(
      'cannot read the answer as a listing',
    );
  });

  it('wherever it is cut', async () => {
    for (const { index } of WHOLE.matchAll(/(?<=>).|.>/g))
      await expect(list(WHOLE.slice(0, index)), `${index}`).rejects.toMatchObject({ kind: 'TRANSIENT' });
  });

  it.each([
    '',
    MARKER,
    '<Error><Code>InternalError</Code></Error>',
    '<Blobs><Error/></Blobs>',
    `<Blobs/><Blobs>${BLOB}</Blobs>`,
    `<Blobs><Blob><Name>a</Name>${MARKER}`,
    `<Blobs>${BLOB}${MARKER}`,
    `<Blobs/><!--${MARKER}`,
    `<Blobs/><NextMarker/>${MARKER}`,
    `<Blobs/></EnumerationResults>${MARKER}<EnumerationResults>`,
  ])('with the content %j', async (content) => {
    for (const delimiter of [undefined, '/'] as const)
      await expect(list(answer(content), delimiter)).rejects.toMatchObject({ kind: 'TRANSIENT' });
  });
});

it('refuses a key that a URL would turn into another one', async () => {
  endpoint.put('other/a');
  await versions('');
  for (const key of ['web/../other/a', 'other\\a'])
    await expect(remove([{ key }])).rejects.toMatchObject({ kind: 'INVALID' });
  expect(endpoint.blobs).toHaveLength(1);
});

it('says whether soft delete is on, or that it may not ask', async () => {
  expect(await store.retainedCopies(call)).toMatchObject({ softDelete: 'never' });
  endpoint.hasSoftDelete = true;
  expect(await store.retainedCopies(call)).toMatchObject({ softDelete: 'enabled' });
  endpoint.intercept = () => refusal(403, 'AuthorizationPermissionMismatch');
  expect(await store.retainedCopies(call)).toMatchObject({ softDelete: 'unknown' });
});

it('may have snapshots without versioning', async () => {
  const capabilities = await store.probe(call);
  expect([capabilities.versioning, mayHaveVersions(capabilities)]).toEqual(['never', true]);
});

it('blocks a purge with the remedy for a lease, which may never end', () => {
  const error = azureError({ statusCode: 412, code: 'LeaseIdMissing' }, 'deleting');
  const work = {
    env: { store: { description: 'azure' } },
    stream: { tenant: '', name: 'web', incarnation: 7 },
  };
  expect(failureOf(error, 'deleteObjects', 'web/a', work).message).toMatch(/^object lock: break the lease/);
});

it.each([
  ['AuthenticationRequiredError', 'network_error: Network request failed', 'TRANSIENT'],
  ['AuthenticationRequiredError', 'temporarily_unavailable: AADSTS90033', 'TRANSIENT'],
  ['CredentialUnavailableError', 'endpoints_resolution_error', 'TRANSIENT'],
  ['AggregateAuthenticationError', 'ChainedTokenCredential authentication failed.', 'TRANSIENT'],
  ['AuthenticationRequiredError', 'invalid_client: Error(s): 7000215', 'BAD_CREDENTIALS'],
  ['AuthenticationRequiredError', 'unauthorized_client: Error(s): 700016', 'BAD_CREDENTIALS'],
])('takes only a refusal of a token as final: %s, %s', (name, message, kind) => {
  expect(azureError(Object.assign(new Error(message), { name }), 'listing').kind).toBe(kind);
});

it('finds every feature and cleans up if each listing begins with an empty page', async () => {
  endpoint.isVersioned = true;
  endpoint.distortListing = (text, query) =>
    query.has('marker') ? text : '<Blobs/><NextMarker>0</NextMarker>';
  expect(await store.probe(call)).toMatchObject({ requestExpiry: true, conditionalDelete: true });
  expect(endpoint.blobs).toEqual([]);
});

it('does not take the lifecycle rules for absent, and says how to see them', async () => {
  await expect(store.expiryRules()).rejects.toMatchObject({
    kind: 'UNSUPPORTED',
    command: expect.stringContaining('management-policy show') as string,
  });
});
