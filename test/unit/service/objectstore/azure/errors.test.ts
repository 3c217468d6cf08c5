/** What Sexton says when the SDK of Azure gets no token. */
import { AggregateAuthenticationError, CredentialUnavailableError } from '@azure/identity';
import { expect, it } from 'vitest';
import { azureError } from '../../../../../src/service/objectstore/azure/errors.js';

const unconfigured = new CredentialUnavailableError('EnvironmentCredential is unavailable.');
const chain = (...errors: Error[]) => new AggregateAuthenticationError(errors, 'The chain failed.');

it.each<[string, Error]>([
  ['a service principal', new CredentialUnavailableError('network_error: Network request failed')],
  ['one source of the chain', chain(unconfigured, new Error('network_error: Network request failed'))],
])('passes on the failure of %s, and does not advise another identity', (_, error) => {
  expect(azureError(error, 'listing')).toMatchObject({
    kind: 'TRANSIENT',
    message: 'listing: no token: network_error: Network request failed',
  });
});

it('names an outage and a missing identity if no source of the chain is available', () => {
  expect(azureError(chain(unconfigured), 'listing').remedy).toMatch(/outage.*set P_AZR_ACCESS_KEY/);
});

it('takes a refusal by Microsoft Entra ID as final', () => {
  const error = chain(unconfigured, new Error('invalid_client: wrong secret'));
  expect(azureError(error, 'listing')).toMatchObject({
    kind: 'BAD_CREDENTIALS',
    problem: 'listing: no token: invalid_client: wrong secret',
  });
});
