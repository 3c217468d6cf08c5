/** The text for a prefix whose keys an object hides from listings (`ObjectStore.isHiddenByObject`). */

export function hiddenPrefixText(prefix: string): string {
  return (
    `the object ${JSON.stringify(prefix.slice(0, -1))} hides the keys below ${JSON.stringify(prefix)} from the listings of this store. ` +
    'It belongs to no stream: move it or delete it, with all its versions and delete markers'
  );
}
