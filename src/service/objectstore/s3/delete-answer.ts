/**
 * Reads the outcome of each requested key from a DeleteObjects response (P6). Pure.
 *
 * Servers return different fields: some omit the version of an unversioned object, some omit the `Deleted` entries. A key is
 * matched by key and version first, then by key alone if that is unambiguous. A key without an entry is `unaccounted`.
 */
import { ObjectStoreError, type DeleteOutcome, type DeleteTarget } from '../object-store.js';
import { isGone, readErrorElement, s3Error } from './errors.js';
import { permissionToDelete } from './permissions.js';
import { childText, parseXml, XmlError, type XmlElement } from './xml.js';

interface Entry {
  readonly key: string;
  readonly versionId: string | undefined;
  readonly outcome: DeleteOutcome;
}

/**
 * Throws TRANSIENT when the response is not a complete `DeleteResult`; the state of every key is then unknown. An empty
 * response mentions no key: some servers delete and return nothing.
 */
export function parseDeleteAnswer(
  body: string,
  asked: readonly DeleteTarget[],
  doing: string,
  where: string,
): readonly DeleteOutcome[] {
  if (body.trim() === '') return asked.map(() => ({ kind: 'unaccounted' }));
  const entries: Entry[] = [];
  const permission = permissionToDelete(asked);
  for (const element of parseRoot(body, doing, where).children) {
    if (element.name !== 'Deleted' && element.name !== 'Error') continue;
    const key = childText(element, 'Key');
    if (key === undefined) continue;
    entries.push({
      key,
      versionId: childText(element, 'VersionId'),
      outcome: outcomeOf(element, key, where, permission),
    });
  }
  const isInOrder = entries.every(
    ({ key, versionId }, at) => key === asked[at]?.key && versionId === asked[at].versionId,
  );
  if (isInOrder && entries.length === asked.length) return entries.map(({ outcome }) => outcome);
  return matched(entries, asked);
}

/** The response mentions other keys than the request, or in another order. */
function matched(entries: readonly Entry[], asked: readonly DeleteTarget[]): readonly DeleteOutcome[] {
  const answers = new Map<string, Entry[]>();
  for (const entry of entries) {
    const found = answers.get(entry.key);
    if (found === undefined) answers.set(entry.key, [entry]);
    else found.push(entry);
  }
  return asked.map(({ key, versionId: wanted }) => {
    const about = answers.get(key) ?? [];
    const exact = about.find(({ versionId }) => versionId === wanted);
    const loose =
      wanted === undefined || wanted === 'null'
        ? about.find(({ versionId }) => versionId === undefined || versionId === '' || about.length === 1)
        : undefined;
    return (exact ?? loose)?.outcome ?? { kind: 'unaccounted' };
  });
}

function outcomeOf(element: XmlElement, key: string, where: string, permission: string): DeleteOutcome {
  if (element.name === 'Deleted') return { kind: 'deleted' };
  const said = readErrorElement(element);
  if (isGone(said.code)) return { kind: 'deleted' };
  return {
    kind: 'failed',
    error: s3Error({ status: 0, ...said, permission }, `deleting ${JSON.stringify(key)}`, where),
  };
}

function parseRoot(body: string, doing: string, where: string): XmlElement {
  const malformed = (what: string): ObjectStoreError =>
    new ObjectStoreError(
      'TRANSIENT',
      'MalformedAnswer',
      `${doing} at ${where}: ${what}; the keys may or may not be deleted`,
    );
  try {
    const root = parseXml(body);
    // S3 and older radosgw return a DeleteResult, some gateways a DeleteObjectsResult.
    if (
      root.name !== 'DeleteResult' &&
      root.name !== 'DeleteObjectsResult' &&
      root.name !== 'DeleteObjectsOutput'
    ) {
      throw malformed(`the response is a <${root.name}>`);
    }
    return root;
  } catch (error) {
    if (error instanceof XmlError) throw malformed(`the response is not complete XML (${error.message})`);
    throw error;
  }
}
