/**
 * A minimal XML parser for the responses of S3 servers: elements and their text, nothing else.
 *
 * It is strict where a wrong reading would be dangerous: a body that ends early, or that is not one closed element, throws,
 * because half a listing must not be read as a short one. It is tolerant elsewhere: namespaces and attributes are dropped,
 * unknown entities stay as they are, and white space is kept, because it may be part of a key. No DTD is ever expanded.
 */

export interface XmlElement {
  /** Without its namespace prefix. */
  readonly name: string;
  readonly children: readonly XmlElement[];
  /** The character data directly inside the element, joined. */
  readonly text: string;
}

export class XmlError extends Error {
  override readonly name = 'XmlError';
}

interface OpenElement {
  readonly name: string;
  readonly tag: string;
  readonly children: XmlElement[];
  text: string;
}

const DEPTH_MAX = 32;
const NONE: readonly XmlElement[] = [];

/** The root element. Throws {@link XmlError}. */
export function parseXml(source: string): XmlElement {
  const open: OpenElement[] = [];
  let root: XmlElement | undefined;
  let at = 0;
  /** The tag that followed each tag last. The rows of a listing repeat their tags, and to compare is faster than to cut out. */
  const following = new Map<string, string>();
  let previous = '';
  const skipPast = (mark: string, from: number): number => {
    const end = source.indexOf(mark, from);
    if (end < 0) throw new XmlError(`ends inside markup at ${from}`);
    return end + mark.length;
  };
  while (at < source.length) {
    const tagAt = source.indexOf('<', at);
    const top = open.at(-1);
    if (tagAt !== at) {
      const text = source.slice(at, tagAt < 0 ? source.length : tagAt);
      if (top !== undefined) top.text += unescapeXml(text);
      else if (/[^\s\ufeff]/.test(text)) throw new XmlError(`text outside the root element at ${at}`);
    }
    if (tagAt < 0) break;
    const second = source[tagAt + 1];
    if (second === '?') {
      at = skipPast('?>', tagAt);
    } else if (second === '!' && source.startsWith('<!--', tagAt)) {
      at = skipPast('-->', tagAt);
    } else if (second === '!' && source.startsWith('<![CDATA[', tagAt)) {
      at = skipPast(']]>', tagAt);
      if (top !== undefined) top.text += source.slice(tagAt + 9, at - 3);
    } else if (second === '!') {
      at = skipPast('>', tagAt);
    } else {
      if (second === '/') {
        at = endOfTag(source, tagAt);
        const tag = source.slice(tagAt + 2, at - 1).trimEnd();
        const closed = open.pop();
        if (closed?.tag !== tag) throw new XmlError(`unexpected </${tag}> at ${tagAt}`);
        root = attach(open, closed) ?? root;
        continue;
      }
      if (root !== undefined) throw new XmlError(`a second root element at ${tagAt}`);
      if (open.length >= DEPTH_MAX) throw new XmlError(`nested deeper than ${DEPTH_MAX} at ${tagAt}`);
      let tag = following.get(previous) ?? '';
      if (isTag(source, tagAt + 1, tag)) {
        at = tagAt + tag.length + 2;
      } else {
        at = endOfTag(source, tagAt);
        tag = source.slice(tagAt + 1, endOfName(source, tagAt + 1));
        if (tag === '') throw new XmlError(`a tag without a name at ${tagAt}`);
        following.set(previous, tag);
      }
      previous = tag;
      const name = tag.slice(tag.indexOf(':') + 1);
      const textEnd = source.indexOf('<', at);
      if (source.charCodeAt(at - 2) === 0x2f) {
        root = attach(open, { name, children: NONE, text: '' }) ?? root;
      } else if (source.charCodeAt(textEnd + 1) === 0x2f && isTag(source, textEnd + 2, tag)) {
        // Most elements of a listing contain only text.
        root = attach(open, { name, children: NONE, text: unescapeXml(source.slice(at, textEnd)) }) ?? root;
        at = textEnd + tag.length + 3;
      } else {
        open.push({ name, tag, children: [], text: '' });
      }
    }
  }
  if (root === undefined)
    throw new XmlError(open.length > 0 ? 'ends before its elements are closed' : 'no element');
  return root;
}

/** Adds the element to its parent. Returns it if it is the root. */
function attach(open: readonly OpenElement[], element: XmlElement): XmlElement | undefined {
  const parent = open.at(-1);
  if (parent === undefined) return element;
  parent.children.push(element);
  return undefined;
}

/** The position after the `>` that ends the tag at `from`. A `>` inside a quoted attribute does not count. */
function endOfTag(source: string, from: number): number {
  let quote = 0;
  for (let at = from + 1; at < source.length; at++) {
    const unit = source.charCodeAt(at);
    if (quote !== 0) quote = unit === quote ? 0 : quote;
    else if (unit === 0x3e) return at + 1;
    else if (unit === 0x22 || unit === 0x27) quote = unit;
  }
  throw new XmlError(`ends inside a tag at ${from}`);
}

/** The position after the name in a start tag, which ends with white space, a slash or the tag. */
function endOfName(source: string, from: number): number {
  let at = from;
  for (; at < source.length; at++) {
    const unit = source.charCodeAt(at);
    if (unit <= 0x20 || unit === 0x2f || unit === 0x3e) break;
  }
  return at;
}

/** Whether exactly this tag and a `>` are at the position. */
function isTag(source: string, at: number, tag: string): boolean {
  if (tag === '' || source.charCodeAt(at + tag.length) !== 0x3e) return false;
  for (let offset = 0; offset < tag.length; offset++)
    if (source.charCodeAt(at + offset) !== tag.charCodeAt(offset)) return false;
  return true;
}

const ENTITIES: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" };

function unescapeXml(text: string): string {
  if (!text.includes('&')) return text;
  // The etags of a listing. Servers that are written in Go use the number.
  const quote = text[1] === '#' ? '&#34;' : '&quot;';
  const isQuoted = text.startsWith(quote) && text.endsWith(quote);
  if (isQuoted && text.indexOf('&', 1) === text.length - quote.length)
    return `"${text.slice(quote.length, -quote.length)}"`;
  return text.replace(
    /&(?:#(\d{1,7})|#[xX]([0-9a-fA-F]{1,6})|([a-z]{2,4}));/g,
    (whole, decimal, hex, name) => {
      if (name !== undefined) return ENTITIES[name as string] ?? whole;
      const code = decimal === undefined ? parseInt(hex as string, 16) : parseInt(decimal as string, 10);
      return code <= 0x10ffff ? String.fromCodePoint(code) : whole;
    },
  );
}

/** The first child of that name, or undefined. */
export function childOf(element: XmlElement, name: string): XmlElement | undefined {
  for (const child of element.children) if (child.name === name) return child;
  return undefined;
}

/** The text of the first child of that name, or undefined. */
export function childText(element: XmlElement, name: string): string | undefined {
  return childOf(element, name)?.text;
}

/** Text for an element's content. White space is written as references, because a parser may normalise it. */
export function escapeXml(text: string): string {
  // A replacement takes long, even if it replaces nothing.
  if (!/[&<>"'\t\n\r]/.test(text)) return text;
  // The etags of a batch.
  if (/^"[\w-]*"$/.test(text)) return `&#34;${text.slice(1, -1)}&#34;`;
  return text.replace(/[&<>"'\t\n\r]/g, (char) => {
    switch (char) {
      case '&':
        return '&amp;';
      case '<':
        return '&lt;';
      case '>':
        return '&gt;';
      default:
        return `&#${char.charCodeAt(0)};`;
    }
  });
}

/** Whether XML 1.0 can carry the text. It cannot carry some control characters, not even as references. */
export function isXmlText(text: string): boolean {
  // oxlint-disable-next-line no-control-regex -- exactly the characters that XML 1.0 leaves out
  return !/[\0-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]/.test(text);
}

export function textOf({ body }: { readonly body: Uint8Array }): string {
  return Buffer.from(body.buffer, body.byteOffset, body.byteLength).toString('utf8');
}
