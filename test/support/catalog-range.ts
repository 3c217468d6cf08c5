import type { CatalogRange } from '../../src/service/catalog/keys.js';

/** All keys of the catalog, present and future. */
export const CATALOG_RANGE: CatalogRange = { gte: Uint8Array.of(0x01), lt: Uint8Array.of(0x20) };
