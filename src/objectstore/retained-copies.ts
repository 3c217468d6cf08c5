/** What a store may keep of an object after it has deleted the object and every version of it. */
export interface RetainedCopies {
  /** The prefixes of the enabled replication rules; '' is the whole bucket. Undefined: the store does not say. */
  readonly replicatedPrefixes: readonly string[] | undefined;
  /** The S3 API cannot ask for it. `default`: this provider enables it for new buckets. `never`: it has no such feature. */
  readonly softDelete: 'never' | 'default' | 'unknown';
  /** The store's listing may omit unfinished uploads. */
  readonly hidesUploads: boolean;
}
