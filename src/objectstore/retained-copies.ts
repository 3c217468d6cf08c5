/** What a store may keep of an object after it has deleted the object and every version of it. */
export interface RetainedCopies {
  /** The prefixes of the enabled replication rules; '' is the whole bucket. Undefined: the store does not say. */
  readonly replicatedPrefixes: readonly string[] | undefined;
  /** `default`: this provider enables it for new buckets, and the store cannot be asked. `never`: it is off, or does not exist. */
  readonly softDelete: 'never' | 'enabled' | 'default' | 'unknown';
  /** The store's listing may omit unfinished uploads. */
  readonly hidesUploads: boolean;
}
