/**
 * Signs the short SAS that gives a delete request its expiry (P11). It is signed with the account key, or with a user delegation key
 * that an identity gets from the service. A SAS from the settings cannot sign another one.
 */
import {
  ContainerClient,
  ContainerSASPermissions,
  generateBlobSASQueryParameters,
  StorageSharedKeyCredential,
  type BlobServiceClient,
  type UserDelegationKey,
} from '@azure/storage-blob';
import { HOUR_MS } from '../../../shared/time-units.js';
import { DELETE_EXPIRY_MS } from '../limits.js';
import { ObjectStoreError, type CallOptions, isStoreError } from '../object-store.js';
import type { AzureAccount } from './account.js';

/** Fixes the form of the signature, so that a newer SDK does not change it. */
const SAS_VERSION = '2020-12-06';
/** Delete blobs, delete versions, and write, which the batch request around them needs. */
const PERMISSIONS = 'wdx';
/** An account with a SAS expiration policy refuses a SAS without a start. The start lies at least a minute in the past. */
const SAS_SPAN_MS = 2 * DELETE_EXPIRY_MS;
const KEY_LIFETIME_MS = HOUR_MS;
/** Longer than any delete lives. */
const KEY_MARGIN_MS = 300_000;

/** Returns a client whose requests the service refuses from `diesAtMs` on, by its own clock. */
export type Sign = (diesAtMs: number) => ContainerClient;

export class Signer {
  readonly #account: AzureAccount;
  /** A key can be revoked. It is therefore replaced together with the login of `service`. */
  #delegation:
    | { readonly key: UserDelegationKey; readonly service: BlobServiceClient; readonly renewAtMs: number }
    | undefined;

  constructor(account: AzureAccount) {
    this.#account = account;
  }

  /** Undefined: a SAS cannot sign. Throws ACCESS_DENIED if the identity gets no key. */
  async ready(call: CallOptions): Promise<Sign | undefined> {
    const { config, connection, service } = this.#account;
    if (config.credentials.kind === 'sas') return undefined;
    const { credential } = service;
    const key =
      credential instanceof StorageSharedKeyCredential ? credential : await this.#delegationKey(call);
    return (diesAtMs) => {
      const values = {
        containerName: config.container,
        permissions: ContainerSASPermissions.parse(PERMISSIONS),
        startsOn: new Date(diesAtMs - SAS_SPAN_MS),
        expiresOn: new Date(diesAtMs),
        version: SAS_VERSION,
      };
      const sas =
        key instanceof StorageSharedKeyCredential
          ? generateBlobSASQueryParameters(values, key)
          : generateBlobSASQueryParameters(values, key, config.account);
      return new ContainerClient(
        `${config.endpoint}/${config.container}?${sas.toString()}`,
        undefined,
        connection.options,
      );
    };
  }

  async #delegationKey(call: CallOptions): Promise<UserDelegationKey> {
    const { service, time } = this.#account;
    const nowMs = time.nowMs();
    if (this.#delegation?.service === service && nowMs < this.#delegation.renewAtMs)
      return this.#delegation.key;
    try {
      const key = await this.#account.request('getting a user delegation key', call, (abort) =>
        service.getUserDelegationKey(
          new Date(nowMs - KEY_MARGIN_MS),
          new Date(nowMs + KEY_LIFETIME_MS),
          abort,
        ),
      );
      this.#delegation = { key, service, renewAtMs: nowMs + KEY_LIFETIME_MS - KEY_MARGIN_MS };
    } catch (error) {
      if (!isStoreError(error, 'ACCESS_DENIED')) throw error;
      const remedy = "give Sexton's identity the role Storage Blob Delegator on the account";
      throw new ObjectStoreError(error.kind, error.code, error.problem, { remedy });
    }
    return this.#delegation.key;
  }
}
