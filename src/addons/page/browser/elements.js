/**
 * Describes elements, and changes the document to match. What did not change stays as it is, so that a new status every second
 * disturbs neither the focus nor a selection. Text is only ever set as text.
 */
import { duration, exactTime, qualified, sentence } from './format.js';

/**
 * @typedef {{ tag: string, props: Props, children: Child[] }} Described
 * @typedef {Described | string | number | null | undefined | false | Child[]} Child
 * @typedef {Readonly<Record<string, unknown>>} Props
 */

const SVG = 'http://www.w3.org/2000/svg';

/** @type {WeakMap<Node, Props>} */
const propsOf = new WeakMap();

/**
 * `key` keeps an element with its thing when others come and go. `on…` are listeners, `style` sets custom properties.
 *
 * @param {string} tag
 * @param {Props} [props]
 * @param {...Child} children
 * @returns {Described}
 */
export function h(tag, props = {}, ...children) {
  return { tag, props, children };
}

/** @param {Element} parent @param {...Child} children */
export function update(parent, ...children) {
  /** @type {Map<string, ChildNode[]>} */
  const unused = new Map();
  for (const node of parent.childNodes) {
    const kind = kindOf(node.nodeName.toLowerCase(), propsOf.get(node));
    unused.set(kind, [...(unused.get(kind) ?? []), node]);
  }
  const pairs = flat(children).map((child) => {
    const kind = typeof child === 'string' ? kindOf('#text') : kindOf(child.tag, child.props);
    return { child, node: unused.get(kind)?.shift() ?? create(child, parent) };
  });
  for (const node of [...unused.values()].flat()) node.remove();
  let next = parent.firstChild;
  for (const { child, node } of pairs) {
    // An element that is moved loses the focus, so the others move around it.
    if (node === next || node.contains(document.activeElement)) next = node.nextSibling;
    else parent.insertBefore(node, next);
    if (typeof child === 'string') {
      if (node.nodeValue !== child) node.nodeValue = child;
    } else {
      const element = /** @type {Element} */ (node);
      setProps(element, child.props);
      update(element, ...child.children);
    }
  }
}

/** Brings a part of the page to the top of the window, and lets the keyboard continue there. @param {string} id */
export function goTo(id) {
  document.getElementById(id)?.focus({ preventScroll: true });
  document.getElementById(id)?.scrollIntoView();
}

/** Nodes of one kind can stand for each other. @param {string} tag @param {Props} [props] */
function kindOf(tag, props) {
  return `${tag} ${String(props?.['key'])}`;
}

/** @param {readonly Child[]} children @returns {(Described | string)[]} */
function flat(children) {
  return children.flatMap((child) => {
    if (Array.isArray(child)) return flat(child);
    if (child === null || child === undefined || child === false || child === '') return [];
    return [typeof child === 'number' ? String(child) : child];
  });
}

/** @param {Described | string} child @param {Element} parent @returns {Node} */
function create(child, parent) {
  if (typeof child === 'string') return document.createTextNode(child);
  const isSvg = child.tag === 'svg' || parent.namespaceURI === SVG;
  return isSvg ? document.createElementNS(SVG, child.tag) : document.createElement(child.tag);
}

/** @param {Element} element @param {Props} props */
function setProps(element, props) {
  const before = propsOf.get(element) ?? {};
  propsOf.set(element, props);
  for (const name of new Set([...Object.keys(before), ...Object.keys(props)])) {
    const value = props[name];
    if (name === 'key' || value === before[name]) continue;
    if (name.startsWith('on')) {
      Object.assign(element, { [name]: value ?? null });
    } else if (name === 'value') {
      // The attribute has no effect once somebody has typed.
      const input = /** @type {HTMLInputElement} */ (element);
      if (input.value !== value) input.value = String(value);
    } else if (name === 'style') {
      const { style } = /** @type {HTMLElement} */ (element);
      for (const [property, text] of Object.entries(value ?? {})) style.setProperty(property, String(text));
    } else if (value === undefined || value === null || value === false) {
      element.removeAttribute(name);
    } else {
      element.setAttribute(name, value === true ? '' : String(value));
    }
  }
}

/**
 * A table that becomes a list of cards on a phone. The roles keep it a table for screen readers in both forms.
 *
 * @param {string} label
 * @param {readonly (string | { title: string, class: string })[]} columns
 * @param {readonly { key: string | number, class?: string | undefined, cells: readonly Child[] }[]} rows
 */
export function table(label, columns, rows) {
  const all = columns.map((column) => (typeof column === 'string' ? { title: column, class: '' } : column));
  return h(
    'table',
    { role: 'table', 'aria-label': label },
    h(
      'thead',
      { role: 'rowgroup' },
      h(
        'tr',
        { role: 'row' },
        all.map((column) =>
          h('th', { role: 'columnheader', scope: 'col', class: column.class }, column.title),
        ),
      ),
    ),
    h(
      'tbody',
      { role: 'rowgroup' },
      rows.map((row) =>
        h(
          'tr',
          { role: 'row', key: row.key, class: row.class },
          row.cells.map((cell, at) =>
            h(
              'td',
              {
                role: 'cell',
                class: `${all[at]?.class ?? ''}${cell === '-' ? ' unknown' : ''}`,
                'data-title': all[at]?.title,
              },
              cell,
            ),
          ),
        ),
      ),
    ),
  );
}

/** @param {string} id @param {string} title @param {Child} aside @param {...Child} content */
export function section(id, title, aside, ...content) {
  return h(
    'section',
    { key: id, id, tabindex: '-1', 'aria-labelledby': `${id}-title` },
    h('header', {}, h('h2', { id: `${id}-title` }, title), h('p', { class: 'aside' }, aside)),
    content,
  );
}

/** The parts that are present, with `separator` between them. @param {readonly Child[]} parts @param {string} separator */
export function joined(parts, separator) {
  return parts.filter(Boolean).map((part, at) => [at > 0 && separator, part]);
}

/** Titles with their values. @param {readonly (readonly [string, Child] | false)[]} all */
export function facts(all) {
  return h(
    'dl',
    { class: 'facts' },
    all.map((fact) => fact && h('div', { key: fact[0] }, h('dt', {}, fact[0]), h('dd', {}, fact[1]))),
  );
}

/** A node's message as sentences: with capitals, a full stop, readable times, and its commands as code. @param {string} message */
export function prose(message) {
  const text = message.replaceAll(
    /[:;] (see|check|free|keep|stop|undelete)(?= )/g,
    (_, verb) => `. ${sentence(verb)}`,
  );
  return clause(text.endsWith('.') ? text : `${text}.`);
}

/** The same for a message that may quote a person, whose punctuation must stay. @param {string} message */
export function clause(message) {
  const text = message
    .replace(/^[a-z]+[ ,]/, (word) => word.charAt(0).toUpperCase() + word.slice(1))
    .replace(/^[A-Z]+(_[A-Z]+)+(?=: )/, sentence)
    .replaceAll(/(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.\d+)?Z(?=[ ,:;.]|$)/g, '$1 $2 UTC');
  return withCommands(text);
}

/** Shows the commands that a message quotes as code, and its flags too. @param {string} text */
function withCommands(text) {
  return text
    .split(/(`sexton [^`]+`|'sexton [^'`]+'|(?<= )--[a-z][a-z-]*)/)
    .map((part, at) => (at % 2 === 0 ? part : command(part.startsWith('--') ? part : part.slice(1, -1))));
}

/** A line breaks between the words of a command, and not at a hyphen of a flag or a name. @param {string} text */
export function command(text, look = '') {
  const words = text.split(' ').map((word, at) => [at > 0 && ' ', h('span', {}, word)]);
  return h('code', { class: look }, words);
}

/** `3 h ago`, with the exact time as its tip. @param {number | undefined} thenMs @param {number} nowMs */
export function timeAgo(thenMs, nowMs) {
  return thenMs === undefined
    ? '-'
    : h('span', { title: exactTime(thenMs) }, `${duration(nowMs - thenMs)} ago`);
}

/** The name of a stream, as a link to its view. @param {{ tenant: string, name: string, incarnation: number }} stream */
export function streamLink(stream) {
  const { incarnation } = stream;
  const name = qualified(stream);
  const href = `#stream=${encodeURIComponent(name).replace('%2F', '/')}&incarnation=${incarnation}`;
  return h('a', { class: 'name', href, title: `incarnation ${incarnation}` }, name);
}
