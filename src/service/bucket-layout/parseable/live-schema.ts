/**
 * Parses a `.schema`, which is an Arrow schema as JSON. Pure.
 *
 * Parseable merges all schemas of a stream by the rule of Arrow's Rust library, for each query and at each start. `Null` fits every type.
 * Structs merge by the names of their fields, and lists by their items. All other types must be equal, even integers and floats.
 */
import { corrupt, isObject, JsonPieces, type JsonObject } from '../json-pieces.js';
import type { Column, FileParser } from '../live-format.js';

/** `{"fields": [{"name": "level", "data_type": "Utf8", …}, …]}` */
export function schemaParser(): FileParser<readonly Column[]> {
  const json = new JsonPieces(3, (field) => {
    const name = typeof field['name'] === 'string' ? field['name'] : '';
    return columnsOf(nameOf(field), field).map((column) => ({ name, ...column }));
  });
  return {
    push: (piece) => json.push(piece),
    end() {
      // The first versions stored a map of schemas, which is not compared.
      const fields = json.itemsOf(json.end()['fields'] ?? []);
      if (fields === undefined) throw corrupt('has no valid list of fields');
      return fields.flat();
    },
  };
}

function columnsOf(path: string, { data_type: type }: JsonObject): Omit<Column, 'name'>[] {
  if (typeof type === 'string') return type === 'Null' ? [] : [{ path, type }];
  if (!isObject(type)) return [];
  const [kind, inner] = Object.entries(type)[0] ?? [];
  if ((kind === 'List' || kind === 'LargeList') && isObject(inner))
    return [{ path, type: kind }, ...columnsOf(`${path}[]`, inner)];
  if (kind === 'Struct' && Array.isArray(inner))
    return [
      { path, type: kind },
      ...inner.filter(isObject).flatMap((field) => columnsOf(`${path}.${nameOf(field)}`, field)),
    ];
  // Unions with different variants may merge.
  return [{ path, type: kind === 'Union' ? kind : JSON.stringify(type) }];
}

/** In quotes, so that a name with a dot differs from a nested field. */
function nameOf({ name }: JsonObject): string {
  return JSON.stringify(name ?? '');
}
