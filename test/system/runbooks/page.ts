/** Reads commands from the manual. Callers say how many they expect, so that a new step cannot stay untested. */
import assert from 'node:assert/strict';
import { readText } from '../../tooling/deploy/deploy-files.js';

/** What to write in place of the page's examples, such as another host for `sexton-3`. */
export type Replacements = Readonly<Record<string, string>>;

/** The text from the heading that begins with `title` to the next heading. */
export function section(page: string, title: string): string {
  const found = readText(page)
    .split(/^##+ /m)
    .find((text) => text.startsWith(title));
  assert(found !== undefined, `${page} has no heading "${title}"`);
  return found;
}

/** A section of the page that has the steps without `sexton cluster`. */
export function byHand(title: string): string {
  return section('docs/operating/by-hand.md', title);
}

/** Replaces all examples in one pass, and prefers the longest. Each must occur. */
export function adapt(text: string, replacements: Replacements): string {
  const examples = Object.keys(replacements).sort((a, b) => b.length - a.length);
  for (const example of examples) assert(text.includes(example), `"${example}" is not in:\n${text}`);
  const pattern = examples.map((example) => example.replaceAll(/\W/g, '\\$&')).join('|');
  return text.replaceAll(new RegExp(pattern, 'g'), (example) => replacements[example] ?? example);
}

/** The `sh` blocks, under the given names. */
export function blocks<Name extends string>(text: string, ...names: Name[]): Record<Name, string> {
  return named(text, /(?<=^```sh\n)[^]*?(?=\n```$)/gm, names);
}

/** The lines of a block, under the given names. */
export function lines<Name extends string>(block: string, ...names: Name[]): Record<Name, string> {
  return named(block, /^.+$/gm, names);
}

/** The items of a numbered list, under the given names. Each becomes a script of the commands and settings in its text. */
export function steps<Name extends string>(text: string, ...names: Name[]): Record<Name, string> {
  return named(text, /^\d\. .*(?:\n {3}.*)*/gm, names, inlineScript);
}

/** The commands and settings between backticks. A single word without a value is only a name, and so is a command that "prints". */
export function inlineScript(text: string): string {
  return [...text.replaceAll(/^```[^]*?^```/gm, '').matchAll(/`([^`]+)`( prints)?/g)]
    .filter(([, , prints]) => prints === undefined)
    .map(([, code = '']) => (/^SEXTON_\w+=/.test(code) ? settingScript(code) : code))
    .filter((code) => code.includes(' '))
    .join('\n');
}

/** Does what a person does with an editor when the page says "set NAME=VALUE". */
export function settingScript(setting: string): string {
  return `sed -i -e '$a${setting}' -e '/^${setting.replace(/=.*/, '')}=/d' /etc/sexton/sexton.env`;
}

function named<Name extends string>(
  text: string,
  pattern: RegExp,
  names: readonly Name[],
  convert: (part: string) => string = (part) => part,
): Record<Name, string> {
  const parts = [...(text.match(pattern) ?? [])];
  assert.equal(parts.length, names.length, `expected the parts ${names.join(', ')} in:\n${text}`);
  return Object.fromEntries(parts.map((part, at) => [names[at], convert(part)])) as Record<Name, string>;
}
